package org.uitto.journal.segment.internal.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.folder.internal.IdentityFile;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.JournalRefusedException;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.StoreSettings;
import org.uitto.journal.segment.internal.format.FileLocation;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.RecordScanner;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.format.SyncCheckpoint;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.index.SegmentIndex;
import org.uitto.journal.segment.internal.index.SegmentSlice;
import org.uitto.journal.segment.internal.write.BackgroundTasks;
import org.uitto.journal.segment.internal.write.RecoveredJournal;
import org.uitto.journal.segment.internal.write.SyncCheckpointFile;
import org.uitto.journal.segment.internal.write.WriterConflictMarker;

/**
 * Recovers a journal when it is opened: reads the directory, refuses what must not be opened, and cleans up incomplete
 * writes of the last run.
 */
public final class Recovery {
    private final Directory directory;
    private final StoreSettings settings;
    private final BackgroundTasks background;
    private final Consumer<String> warnings;
    private final ConcurrentHashMap<String, EventStream> streams = new ConcurrentHashMap<>();
    private final TreeMap<Long, Segment> segments = new TreeMap<>();

    public Recovery(
            Directory directory, StoreSettings settings, BackgroundTasks background, Consumer<String> warnings) {
        this.directory = directory;
        this.settings = settings;
        this.background = background;
        this.warnings = warnings;
    }

    public RecoveredJournal run() throws IOException {
        List<String> names = directory.list();
        FileNames.failIfRepairInterrupted(directory, names);
        WriterConflictMarker.failIfMarked(directory, names);
        for (String name : names) {
            if (name.endsWith(FileNames.PREPARING)) {
                directory.delete(name);
            }
        }
        for (Map.Entry<String, String> name :
                FileNames.withNonAsciiDigits(names).entrySet()) {
            directory.rename(name.getKey(), name.getValue());
        }
        IdentityFile identity = new JournalInitializer(directory, settings).claimOrCreate();
        DataFile checkpointData = openCheckpoint();
        Optional<SyncCheckpoint> checkpoint = readCheckpoint(checkpointData);
        NavigableMap<Long, SegmentHeader.Valid> unread = new TreeMap<>();
        Optional<DataFile> spare = findNewest(unread, checkpoint);
        Map.Entry<Long, SegmentHeader.Valid> newest = unread.firstEntry();
        if (newest == null) {
            throw new JournalDamagedException(
                    new FileLocation(
                            directory.path() + "/"
                                    + FileNames.segment(checkpoint
                                            .map(SyncCheckpoint::segment)
                                            .orElse(1L)),
                            0),
                    "the journal has no segments");
        }
        checkNoneMissing(newest.getKey(), checkpoint);
        DataFile activeFile = openSegment(newest.getKey(), identity);
        ActiveSegmentScan scan = new ActiveSegmentScan(directory, streams, warnings);
        Segment active = scan.run(activeFile, newest.getKey(), newest.getValue(), checkpoint);
        loadSealed(scan, newest.getValue(), identity);
        segments.put(active.number, active);
        deleteLeftovers(active.number);
        scan.publish();
        computeLiveData(active);
        scan.makeDurable(activeFile, active, checkpoint);
        SyncCheckpointFile checkpointFile = new SyncCheckpointFile(checkpointData, runId());
        checkpointFile.write(new SyncCheckpoint(active.number, active.end, active.chain));
        checkpointFile.force();
        boolean isSpareReusable = spare.isPresent() && isReusable(spare.get(), active.number + 1);
        return new RecoveredJournal(
                identity,
                streams,
                segments,
                active,
                activeFile,
                checkpointFile,
                isSpareReusable ? spare : Optional.empty());
    }

    /** Returns an id that distinguishes this opening of the journal from others, in any process. */
    private int runId() {
        return Objects.hash(settings.newJournalId(), ProcessHandle.current().pid(), System.identityHashCode(this)) | 1;
    }

    private DataFile openCheckpoint() throws IOException {
        try {
            DataFile file = directory.open(FileNames.SYNCED);
            if (file.sizeBytes() >= SyncCheckpoint.BYTES) {
                return file;
            }
            file.close();
        } catch (NoSuchFileException _) {
            // Recreated below, as if it were corrupt.
        }
        DataFile file = directory.create(FileNames.SYNCED, SyncCheckpoint.BYTES);
        directory.force();
        return file;
    }

    private Optional<SyncCheckpoint> readCheckpoint(DataFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SyncCheckpoint.BYTES);
        file.read(bytes, 0);
        Optional<SyncCheckpoint> checkpoint = SyncCheckpoint.read(bytes.flip());
        if (checkpoint.isEmpty()) {
            warnings.accept(directory.path() + "/" + file.name() + " is missing or corrupt, so the end of the journal"
                    + " is determined from its records alone. The file was recreated.");
        }
        return checkpoint;
    }

    /**
     * Finds the highest segment in use and puts it into {@code newest}.
     *
     * @return the preallocated file that follows it, if any
     */
    private Optional<DataFile> findNewest(
            NavigableMap<Long, SegmentHeader.Valid> newest, Optional<SyncCheckpoint> checkpoint) throws IOException {
        List<Long> numbers = FileNames.segmentNumbers(directory.list());
        DataFile spare = null;
        for (int i = numbers.size() - 1; i >= 0 && newest.isEmpty(); i--) {
            long number = numbers.get(i);
            DataFile file = directory.open(FileNames.segment(number));
            if (readHeader(file) instanceof SegmentHeader.Valid begun && hasRoster(file, begun)) {
                file.close();
                newest.put(number, begun);
                continue;
            }
            new SegmentTail(directory, file, number).truncate(0, 0, checkpoint, warnings);
            if (spare != null) {
                spare.close();
            }
            spare = file;
        }
        return Optional.ofNullable(spare);
    }

    /** Detects a missing segment after the newest: it was created before any later one, so it must still exist. */
    private void checkNoneMissing(long newest, Optional<SyncCheckpoint> checkpoint) throws IOException {
        List<Long> numbers = FileNames.segmentNumbers(directory.list());
        boolean isStarted = checkpoint.isPresent() && checkpoint.get().segment() > newest;
        boolean isSkipped = numbers.getLast() > newest && !numbers.contains(newest + 1);
        if (isStarted || isSkipped) {
            throw new JournalDamagedException(
                    new FileLocation(directory.path() + "/" + FileNames.segment(newest + 1), 0),
                    "the segment is missing");
        }
    }

    /**
     * Returns whether the first record is valid too. A segment starts with its header and the roster, and is useless
     * without either.
     */
    private static boolean hasRoster(DataFile file, SegmentHeader.Valid begun) throws IOException {
        int sizeBytes = (int) Math.min(file.sizeBytes(), begun.header().sizeBytes());
        RecordScanner scanner = new RecordScanner(file, begun.header().number(), sizeBytes, begun.checksum());
        return scanner.next() && scanner.type() == RecordType.ROSTER;
    }

    /** Returns whether a preallocated file has a size that suits segment {@code number}. If not, it is closed, and replaced when needed. */
    private boolean isReusable(DataFile spare, long number) throws IOException {
        if (spare.sizeBytes() >= settings.sizeBytesOf(number) && spare.sizeBytes() <= settings.segmentSizeBytes()) {
            return true;
        }
        spare.close();
        return false;
    }

    private SegmentHeader.Parsed readHeader(DataFile file) throws IOException {
        if (file.sizeBytes() < SegmentHeader.BYTES) {
            throw new JournalDamagedException(
                    new FileLocation(path(file), 0), "the file is truncated within its header");
        }
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        file.read(bytes, 0);
        SegmentHeader.Parsed parsed = SegmentHeader.read(bytes.flip());
        if (parsed instanceof SegmentHeader.Newer newer) {
            throw new JournalRefusedException(
                    path(file) + " has format version " + newer.version() + ", but this version of Uitto reads up to "
                            + SegmentHeader.FORMAT_VERSION + ". Update this node.");
        }
        return parsed;
    }

    /** Opens a segment and verifies that it belongs to this journal. */
    private DataFile openSegment(long number, IdentityFile identity) throws IOException {
        DataFile file;
        try {
            file = directory.open(FileNames.segment(number));
        } catch (NoSuchFileException _) {
            throw new JournalDamagedException(
                    new FileLocation(directory.path() + "/" + FileNames.segment(number), 0),
                    "the segment is missing, and events in it were acknowledged");
        }
        if (!(readHeader(file) instanceof SegmentHeader.Valid begun)) {
            throw new JournalDamagedException(new FileLocation(path(file), 0), "the header of the segment is corrupt");
        }
        SegmentHeader header = begun.header();
        if (!header.journalId().equals(identity.id()) || header.number() != number) {
            throw new JournalDamagedException(
                    new FileLocation(path(file), 0),
                    "it is segment " + header.number() + " of journal " + header.journalId() + ", not segment " + number
                            + " of journal " + identity.id());
        }
        if (file.sizeBytes() != header.sizeBytes()) {
            throw new JournalDamagedException(
                    new FileLocation(path(file), file.sizeBytes()),
                    "the file has " + file.sizeBytes() + " bytes, but was created with " + header.sizeBytes());
        }
        return file;
    }

    private void loadSealed(ActiveSegmentScan scan, SegmentHeader.Valid newest, IdentityFile identity)
            throws IOException {
        Segment before = null;
        for (Segment sealed : scan.roster()) {
            try (DataFile file = openSegment(sealed.number, identity)) {
                if (readHeader(file) instanceof SegmentHeader.Valid begun) {
                    checkSealed(file, sealed, begun, before);
                    load(file, sealed, begun, identity);
                }
            }
            segments.put(sealed.number, sealed);
            before = sealed;
        }
        if (before != null && before.number == newest.header().number() - 1) {
            checkSeed(before, newest.header());
        }
    }

    private void checkSealed(DataFile file, Segment sealed, SegmentHeader.Valid begun, @Nullable Segment before)
            throws IOException {
        if (before != null && before.number == sealed.number - 1) {
            checkSeed(before, begun.header());
        }
        ByteBuffer chain = ByteBuffer.allocate(RecordFormat.CHAIN_BYTES);
        file.read(chain, sealed.end - RecordFormat.CHAIN_BYTES);
        if (chain.getInt(0) != sealed.chain) {
            throw new JournalDamagedException(
                    new FileLocation(path(file), sealed.end - RecordFormat.CHAIN_BYTES),
                    "the segment does not end as it did when it was sealed");
        }
    }

    private void checkSeed(Segment before, SegmentHeader header) {
        if (header.seed() != before.chain) {
            throw new JournalDamagedException(
                    new FileLocation(directory.path() + "/" + FileNames.segment(header.number()), 0),
                    "it does not continue " + FileNames.segment(before.number));
        }
    }

    private void load(DataFile file, Segment sealed, SegmentHeader.Valid begun, IdentityFile identity)
            throws IOException {
        if (SegmentIndex.readSummary(
                directory, identity.id(), sealed, name -> streams.computeIfAbsent(name, EventStream::new))) {
            sealed.slices.forEach(slice -> slice.stream.adopt(slice));
            return;
        }
        sealed.slices.clear();
        sealed.overheadBytes = 0;
        warnings.accept("The index of " + path(file) + " is missing or corrupt. It is rebuilt from the segment.");
        SegmentScan scan = new SegmentScan(sealed, streams);
        RecordScanner scanner = new RecordScanner(file, sealed.number, sealed.end, begun.checksum());
        scan.run(scanner);
        if (scanner.end() != sealed.end || scanner.chain() != sealed.chain) {
            throw scan.corruption(directory, file, scanner.end(), "the record there is corrupt");
        }
        scan.publish();
        background.add(
                "write the index of segment " + sealed.number,
                () -> SegmentIndex.write(directory, identity.id(), sealed));
    }

    /** Deletes the files that, according to the records, are no longer part of the journal. */
    private void deleteLeftovers(long active) throws IOException {
        List<String> names = directory.list();
        Set<Long> ours = segments.keySet();
        List<String> leftovers = Stream.concat(
                        FileNames.segmentNumbers(names).stream()
                                .filter(number -> number > active + 1 || (number < active && !ours.contains(number)))
                                .map(FileNames::segment),
                        FileNames.indexNumbers(names).stream()
                                .filter(number -> number >= active || !ours.contains(number))
                                .map(FileNames::index))
                .collect(Collectors.toList());
        for (String name : leftovers) {
            directory.delete(name);
        }
    }

    /** Computes the live bytes and slices, once all segments are loaded. */
    private void computeLiveData(Segment active) {
        for (Segment segment : segments.values()) {
            for (SegmentSlice slice : segment.slices) {
                EventStream stream = slice.stream;
                if (slice.stateDeletedTo > 0 && slice.stateDeletedTo == stream.deletedTo()) {
                    stream.stateSlice = slice;
                }
                if (segment == active) {
                    stream.activeSlice = slice;
                }
                segment.liveBytes += slice.liveBytes(stream.deletedTo());
            }
        }
        for (EventStream stream : streams.values()) {
            stream.dropDeadSlices();
            if (stream.stateSlice != null) {
                stream.stateSlice.segment.liveBytes += stream.stateSlice.stateBytes();
            }
        }
    }

    private String path(DataFile file) {
        return directory.path() + "/" + file.name();
    }
}
