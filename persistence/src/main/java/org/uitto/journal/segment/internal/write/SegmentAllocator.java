package org.uitto.journal.segment.internal.write;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalFullException;
import org.uitto.journal.segment.StoreSettings;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.index.Segment;

/**
 * Preallocates segment files so that the writer does not pause for one. Used by the writer thread.
 *
 * <p>The file of a removed segment is reused if there is one; otherwise a new file is filled with zeros. A writer that
 * needs the file before it is filled does not wait: if the disk has ample space, it uses the sparse file.
 *
 * <p>The fsync of a growing file would also have to write metadata, and filling every file with zeros would double the
 * bytes written. Until there are files to reuse, the filling competes with the log for the disk.
 */
public final class SegmentAllocator implements Closeable {
    /** The free space, in full segments beyond the reserve, that is required to use a sparse file. */
    private static final int AMPLE_SEGMENTS = 4;
    /** The maximum number of files that are kept for reuse; others are deleted. */
    private static final int MAX_RECYCLED = 2;

    private final Directory directory;
    private final StoreSettings settings;
    private final BackgroundTasks background;
    private final Consumer<String> warnings;
    /** The files for reuse. Accessed by background tasks, or after they have finished. */
    private final Deque<RecycledFile> recycled = new ArrayDeque<>();
    /** Whether the last segment that was needed could not be created. */
    private boolean isRefusing;

    /** The preallocated file. Set by a background task, and read only after the tasks have finished. */
    private volatile @Nullable DataFile ready;

    /** Whether the writer is waiting for a file. */
    private volatile boolean isAwaited;

    /** Whether files of removed segments are deleted instead of reused. Accessed like {@link #recycled}. */
    private boolean isReuseSuspended;

    /** A file for reuse; {@code end} is the offset up to which it was written. */
    private record RecycledFile(String name, int end) {}

    public SegmentAllocator(
            Directory directory, StoreSettings settings, BackgroundTasks background, Consumer<String> warnings) {
        this.directory = directory;
        this.settings = settings;
        this.background = background;
        this.warnings = warnings;
    }

    /** Uses a preallocated file that recovery has found. */
    public void useSpare(DataFile file) {
        ready = file;
    }

    /**
     * Preallocates the file of segment {@code number} in the background. If that fails, {@link #take} retries and
     * reports the cause.
     */
    public void preallocate(long number) {
        background.add(
                "preallocate segment " + number,
                () -> ready = create(number, settings.sizeBytesOf(number), settings.reserveBytes()));
    }

    /**
     * Returns the file of segment {@code number}, creating it now if it is not preallocated.
     *
     * @param overheadBytes the size of its header and roster; if that is large, the segment is enlarged by it
     * @param bytes the size of the records that must fit in addition
     * @param urgent whether the reserve may be used, for records that will free space
     * @throws JournalFullException if there is no space for it, or it cannot be created for another reason
     * @throws IOException if the folder is not accessible
     */
    public DataFile take(long number, int overheadBytes, int bytes, boolean urgent) throws IOException {
        int usualBytes = overheadBytes > settings.sizeBytesOf(number) / 4 ? settings.sizeBytesOf(number) : 0;
        int minBytes = Math.addExact(overheadBytes, Math.max(bytes, usualBytes));
        isAwaited = true;
        try {
            background.await();
            return takeOrCreate(number, minBytes, urgent);
        } finally {
            isAwaited = false;
        }
    }

    private DataFile takeOrCreate(long number, int minBytes, boolean urgent) throws IOException {
        DataFile file = ready;
        ready = null;
        if (file != null && file.sizeBytes() >= minBytes) {
            return file;
        }
        if (file != null) {
            file.close();
        }
        int sizeBytes = Math.max(settings.sizeBytesOf(number), minBytes);
        try {
            DataFile created = createWithRetry(number, sizeBytes, urgent ? 0 : settings.reserveBytes());
            if (isRefusing && !urgent) {
                isRefusing = false;
                warnings.accept(
                        "There is free space again for the journal in " + directory.path() + ": writes resume.");
            }
            return created;
        } catch (JournalFullException e) {
            if (!urgent && !isRefusing) {
                isRefusing = true;
                warnings.accept("The journal is full and refuses writes. " + e.getMessage());
            }
            throw e;
        }
    }

    /**
     * Retries once, since the failure may be momentary. While the folder is accessible, a lasting failure only refuses
     * writes.
     */
    private DataFile createWithRetry(long number, int sizeBytes, long reserveBytes) throws IOException {
        try {
            return create(number, sizeBytes, reserveBytes);
        } catch (IOException | OutOfMemoryError first) {
            try {
                return create(number, sizeBytes, reserveBytes);
            } catch (IOException | OutOfMemoryError second) {
                directory.force();
                throw new JournalFullException(
                        "Segment " + number + " of the journal in " + directory.path() + " cannot be created: " + second
                                + ". Nothing was written. Is it a quota, a process limit, or a"
                                + " read-only disk? Writes resume once it can be created.");
            }
        }
    }

    /** Keeps the file of a removed segment for reuse, or deletes it. Called by background tasks. */
    public void recycle(Segment segment) throws IOException {
        String name = FileNames.segment(segment.number);
        if (!isReuseSuspended
                && segment.sizeBytes == settings.segmentSizeBytes()
                && recycled.size() < MAX_RECYCLED
                && segment.releaseFile()) {
            String temporary = name + FileNames.PREPARING;
            directory.rename(name, temporary);
            recycled.add(new RecycledFile(temporary, segment.end));
        } else {
            directory.delete(name);
        }
    }

    /**
     * Gives up the files that may contain bytes of removed segments, and reuses no others until {@link #resumeReuse}.
     * The preallocated file is replaced by the next {@link #take}.
     */
    void suspendReuse() throws IOException {
        background.await();
        isReuseSuspended = true;
        close();
        ready = null;
    }

    /** Ends {@link #suspendReuse}. Called by a background task. */
    void resumeReuse() {
        isReuseSuspended = false;
    }

    private DataFile create(long number, int sizeBytes, long reserveBytes) throws IOException {
        RecycledFile old = sizeBytes == settings.segmentSizeBytes() ? recycled.poll() : null;
        if (old != null) {
            try (DataFile file = directory.open(old.name)) {
                ZeroFiller.put(file, 0, SegmentHeader.BYTES);
                // The rest may be sparse, if the writer did not wait for the preallocation.
                ZeroFiller.put(file, old.end, sizeBytes);
                file.force();
            } catch (IOException e) {
                deleteAfterFailure(e, old.name);
                throw e;
            }
            return renameAndOpen(old.name, number);
        }
        long usableBytes = directory.usableBytes();
        if (usableBytes - sizeBytes < reserveBytes) {
            throw new JournalFullException("No space in " + directory.path() + " for another segment of " + sizeBytes
                    + " bytes: " + usableBytes + " bytes are free, of which `uitto.journal.reserve` keeps "
                    + reserveBytes + ". Free some disk space, or delete events; writes then resume.");
        }
        String temporary = FileNames.segment(number) + FileNames.PREPARING;
        try {
            long ampleBytes = (long) AMPLE_SEGMENTS * Math.max(sizeBytes, settings.segmentSizeBytes());
            boolean isAmple = usableBytes - ampleBytes >= reserveBytes;
            directory.create(temporary, sizeBytes, () -> isAmple && isAwaited).close();
        } catch (IOException e) {
            deleteAfterFailure(e, temporary);
            if (directory.usableBytes() < sizeBytes) {
                throw new JournalFullException("The disk of " + directory.path() + " filled up while segment " + number
                        + " was created (" + e + "). Free some disk space; writes then resume.");
            }
            throw e;
        }
        return renameAndOpen(temporary, number);
    }

    private void deleteAfterFailure(IOException failure, String name) {
        try {
            directory.delete(name);
        } catch (IOException e) {
            failure.addSuppressed(e); // It is overwritten when the segment is created again.
        }
    }

    private DataFile renameAndOpen(String temporary, long number) throws IOException {
        String name = FileNames.segment(number);
        directory.rename(temporary, name);
        directory.force();
        return directory.open(name);
    }

    /** Must be called after the background tasks have finished. */
    @Override
    public void close() throws IOException {
        while (!recycled.isEmpty()) {
            directory.delete(recycled.element().name);
            recycled.remove();
        }
        DataFile file = ready;
        if (file != null) {
            file.close();
        }
    }
}
