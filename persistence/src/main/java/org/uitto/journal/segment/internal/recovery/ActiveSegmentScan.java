package org.uitto.journal.segment.internal.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.internal.format.RecordScanner;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.format.SyncCheckpoint;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.Segment;

/** Recovers the active segment, which was written last: finds its end and truncates the torn tail. */
final class ActiveSegmentScan {
    private static final int COPY_BYTES = 1 << 20;

    private final Directory directory;
    private final Map<String, EventStream> streams;
    private final Consumer<String> warnings;
    private SegmentScan scan;

    ActiveSegmentScan(Directory directory, Map<String, EventStream> streams, Consumer<String> warnings) {
        this.directory = directory;
        this.streams = streams;
        this.warnings = warnings;
        this.scan = new SegmentScan(new Segment(0, 0), streams);
    }

    /**
     * Scans the segment.
     *
     * @throws JournalDamagedException if acknowledged data is corrupt or missing
     */
    public Segment run(DataFile file, long number, SegmentHeader.Valid begun, Optional<SyncCheckpoint> checkpoint)
            throws IOException {
        Segment segment = new Segment(number, begun.header().sizeBytes());
        scan = new SegmentScan(segment, streams);
        RecordScanner scanner = new RecordScanner(file, number, segment.sizeBytes, begun.checksum());
        boolean checkpointReached = checkpoint.isEmpty() || checkpoint.get().segment() != number;
        do {
            checkpointReached = checkpointReached
                    || (checkpoint.get().end() == scanner.end()
                            && checkpoint.get().chain() == scanner.chain());
        } while (scan.step(scanner));
        segment.end = scanner.end();
        segment.chain = scanner.chain();
        if (!checkpointReached) {
            throw scan.corruption(
                    directory,
                    file,
                    segment.end,
                    checkpoint.get().end() > segment.end
                            ? "no complete record is there, but everything up to offset "
                                    + checkpoint.get().end() + " was acknowledged"
                            : "the records up to offset " + checkpoint.get().end()
                                    + " differ from those that were acknowledged");
        }
        try {
            new SegmentTail(directory, file, number).truncate(segment.end, scanner.group(), checkpoint, warnings);
        } catch (JournalDamagedException _) {
            throw scan.corruption(
                    directory, file, segment.end, "no complete record is there, but later groups of records exist");
        }
        return segment;
    }

    /** The sealed segments of the journal. */
    List<Segment> roster() {
        return scan.roster();
    }

    /** Adds the contents of the segment to the streams. */
    void publish() {
        scan.publish();
    }

    /**
     * Makes the recovered records durable before they become visible. Data that the last run wrote but did not sync is
     * rewritten first: after a failed fsync, the kernel may treat pages as clean that never reached the disk.
     */
    void makeDurable(DataFile file, Segment segment, Optional<SyncCheckpoint> checkpoint) throws IOException {
        int from = checkpoint.isPresent() && checkpoint.get().segment() == segment.number
                ? checkpoint.get().end()
                : 0;
        ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES);
        for (int offset = from; offset < segment.end; offset += bytes.limit()) {
            bytes.clear().limit(Math.min(COPY_BYTES, segment.end - offset));
            file.read(bytes, offset);
            file.write(bytes.flip(), offset);
        }
        file.force();
        directory.force();
    }
}
