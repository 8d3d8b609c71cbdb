package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the files of segments, each ahead of need, so that no writer pauses for one. Used by the writer.
 *
 * <p>A file that the journal no longer needs is written over; only where there is none is one made of zeros. A writer that
 * comes before that is filled does not wait for it: where the disk has ample room, it takes the file as it is.
 */
final class SegmentSupply implements Closeable {
    /** What must be free besides the reserve, in segments, for one that has not all its room yet. */
    private static final int AMPLE_SEGMENTS = 4;
    /** How many files are kept to be written over; more go back to the disk. */
    private static final int MOST_KEPT = 2;

    private final Directory directory;
    private final StoreSettings settings;
    private final BackgroundTasks chores;
    private final Consumer<String> warnings;
    /** Files to be written over; for chores, or once they are done. */
    private final Deque<Kept> kept = new ArrayDeque<>();
    /** Whether the last segment that was needed could not be made. */
    private boolean isRefusing;

    /** The file made ahead; volatile since a chore sets it, and read only once the chores are done. */
    private volatile @Nullable DataFile ready;

    /** Whether the writer waits. */
    private volatile boolean isAwaited;

    /** A file that holds nothing that is needed; {@code end} is how far it was written to. */
    private record Kept(String name, int end) {}

    SegmentSupply(Directory directory, StoreSettings settings, BackgroundTasks chores, Consumer<String> warnings) {
        this.directory = directory;
        this.settings = settings;
        this.chores = chores;
        this.warnings = warnings;
    }

    /** A file of zeros was found that suits. */
    void found(DataFile file) {
        ready = file;
    }

    /** Lets the file of segment {@code number} be made; if that fails, {@link #take} tries again and says why. */
    void order(long number) {
        chores.add(
                "make segment " + number + " ahead of need",
                () -> ready = make(number, settings.segmentSizeBytes(), settings.reserveBytes()));
    }

    /**
     * Hands out the file of segment {@code number}, made now if there is none yet.
     *
     * @param overheadBytes what its header and roster take; where that is much, the segment is made larger by as much
     * @param bytes what must fit into it besides
     * @param urgent whether the reserve may be used, for what is going to make room
     * @throws JournalFullException if there is no room for it, or it can't be made for another reason
     * @throws IOException if nothing can be done with the folder
     */
    DataFile take(long number, int overheadBytes, int bytes, boolean urgent) throws IOException {
        int usualBytes = overheadBytes > settings.segmentSizeBytes() / 4 ? settings.segmentSizeBytes() : 0;
        int leastBytes = Math.addExact(overheadBytes, Math.max(bytes, usualBytes));
        isAwaited = true;
        try {
            chores.await();
            return taken(number, leastBytes, urgent);
        } finally {
            isAwaited = false;
        }
    }

    private DataFile taken(long number, int leastBytes, boolean urgent) throws IOException {
        DataFile file = ready;
        ready = null;
        if (file != null && file.sizeBytes() >= leastBytes) {
            return file;
        }
        if (file != null) {
            file.close();
        }
        int sizeBytes = Math.max(settings.segmentSizeBytes(), leastBytes);
        try {
            DataFile made = makeInTwoAttempts(number, sizeBytes, urgent ? 0 : settings.reserveBytes());
            if (isRefusing && !urgent) {
                isRefusing = false;
                warnings.accept("There is room again for the journal in " + directory.path() + ": writes go on.");
            }
            return made;
        } catch (JournalFullException e) {
            if (!urgent && !isRefusing) {
                isRefusing = true;
                warnings.accept("The journal is full and refuses writes. " + e.getMessage());
            }
            throw e;
        }
    }

    /** What keeps a segment from being made may be over at once, or last; as long as the disk is there, it only refuses writes. */
    private DataFile makeInTwoAttempts(long number, int sizeBytes, long reserveBytes) throws IOException {
        try {
            return make(number, sizeBytes, reserveBytes);
        } catch (IOException | OutOfMemoryError first) {
            try {
                return make(number, sizeBytes, reserveBytes);
            } catch (IOException | OutOfMemoryError second) {
                directory.force();
                throw new JournalFullException("Segment " + number + " of the journal in " + directory.path()
                        + " can't be made: " + second
                        + ". Nothing was written. Is it a quota, a limit of the process, or a"
                        + " disk that may only be read? Writes go on once it can be made.");
            }
        }
    }

    /** Keeps the file of a segment that is no part of the journal any more to be written over, or removes it. For chores. */
    void takeBack(Segment segment) throws IOException {
        String name = FileNames.segment(segment.number);
        if (segment.sizeBytes == settings.segmentSizeBytes() && kept.size() < MOST_KEPT && segment.giveUpFile()) {
            String aside = name + FileNames.PREPARING;
            directory.rename(name, aside);
            kept.add(new Kept(aside, segment.end));
        } else {
            directory.delete(name);
        }
    }

    private DataFile make(long number, int sizeBytes, long reserveBytes) throws IOException {
        Kept old = sizeBytes == settings.segmentSizeBytes() ? kept.poll() : null;
        if (old != null) {
            try (DataFile file = directory.open(old.name)) {
                Zeros.put(file, 0, SegmentHeader.BYTES);
                // Where a writer was in a hurry, the rest may never have been given room on the disk.
                Zeros.put(file, old.end, sizeBytes);
                file.force();
            } catch (IOException e) {
                deleteAfter(e, old.name);
                throw e;
            }
            return named(old.name, number);
        }
        long usableBytes = directory.usableBytes();
        if (usableBytes - sizeBytes < reserveBytes) {
            throw new JournalFullException("No room in " + directory.path() + " for another segment of " + sizeBytes
                    + " bytes: " + usableBytes + " bytes are free, of which `uitto.journal.reserve` keeps "
                    + reserveBytes + ". Make room on the disk, or delete events; writes go on then.");
        }
        String aside = FileNames.segment(number) + FileNames.PREPARING;
        try {
            boolean isAmple = usableBytes - (long) AMPLE_SEGMENTS * sizeBytes >= reserveBytes;
            directory.create(aside, sizeBytes, () -> isAmple && isAwaited).close();
        } catch (IOException e) {
            deleteAfter(e, aside);
            if (directory.usableBytes() < sizeBytes) {
                throw new JournalFullException("The disk of " + directory.path() + " filled up while segment " + number
                        + " was made (" + e + "). Make room on the disk; writes go on then.");
            }
            throw e;
        }
        return named(aside, number);
    }

    private void deleteAfter(IOException failure, String name) {
        try {
            directory.delete(name);
        } catch (IOException e) {
            failure.addSuppressed(e); // It is written over when the segment is made again.
        }
    }

    private DataFile named(String aside, long number) throws IOException {
        String name = FileNames.segment(number);
        directory.rename(aside, name);
        directory.force();
        return directory.open(name);
    }

    /** Once the chores are done. */
    @Override
    public void close() throws IOException {
        while (!kept.isEmpty()) {
            directory.delete(kept.remove().name);
        }
        DataFile file = ready;
        if (file != null) {
            file.close();
        }
    }
}
