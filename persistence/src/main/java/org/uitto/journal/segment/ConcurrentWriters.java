package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What is left of two processes that wrote to one journal at once, where one may have written over what the other had
 * acknowledged: a file that says so, since the records alone may look as if nothing had been.
 */
final class ConcurrentWriters {
    static final String FILE = "two-writers";
    static final String WHAT =
            "two processes have written to the journal at once, so acknowledged events may have been" + " written over";

    private ConcurrentWriters() {}

    /** Refuses a journal that two have written to. */
    static void refuse(Directory directory, List<String> names) {
        if (names.contains(FILE)) {
            throw new JournalDamagedException(new JournalDamagedException.Spot(directory.path() + "/" + FILE, 0), WHAT);
        }
    }

    /** Leaves the note. */
    static void note(Directory directory) throws IOException {
        byte[] text = (WHAT + "\n").getBytes(StandardCharsets.US_ASCII);
        try (DataFile file = directory.create(FILE, text.length)) {
            file.write(ByteBuffer.wrap(text), 0);
            file.force();
        }
        directory.force();
    }

    /** Whether the segment still holds all that was synced in it when the mark was written. */
    static boolean isIntact(DataFile file, long segment, SyncCheckpoint mark) throws IOException {
        if (mark.segment() != segment) {
            return false; // Nobody can tell.
        } else if (mark.end() == 0) {
            return true;
        }
        ByteBuffer header = ByteBuffer.allocate(SegmentHeader.BYTES);
        file.read(header, 0);
        if (!(SegmentHeader.read(header.flip()) instanceof SegmentHeader.Begun begun)) {
            return false;
        }
        RecordScanner scanner = new RecordScanner(file, segment, mark.end(), begun.checksum());
        boolean isMore = true;
        while (isMore) {
            isMore = scanner.next();
        }
        return scanner.end() == mark.end() && scanner.chain() == mark.chain();
    }
}
