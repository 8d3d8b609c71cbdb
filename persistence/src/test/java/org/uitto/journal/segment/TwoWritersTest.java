package org.uitto.journal.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.write.WriterConflictMarker;

/** Two writers use one journal because the lock was lost: acknowledged data is kept, or its loss is reported. */
final class TwoWritersTest {
    private final SimulatedDirectory disk = new SimulatedDirectory();
    private final List<String> warnings = new ArrayList<>();

    private static void write(SegmentStore store, String persistenceId, long first, long last) {
        for (long next = first; next <= last; next++) {
            store.append(Script.write(persistenceId, next, next));
            store.commit();
        }
    }

    /** Opens the journal although it is already open. */
    private SegmentStore openToo() throws IOException {
        disk.close();
        return Script.open(disk, warnings);
    }

    private JournalReport verified() throws IOException {
        disk.close();
        try (JournalInspection inspection = JournalInspection.of(disk)) {
            return inspection.verify();
        }
    }

    @Test
    void firstWriterStopsAndSecondHasAllEvents() throws IOException {
        try (SegmentStore earlier = Script.open(disk, warnings)) {
            write(earlier, "a", 1, 3);
            try (SegmentStore later = openToo()) {
                write(later, "b", 1, 3);

                JournalLatchedException latched =
                        assertThrows(JournalLatchedException.class, () -> write(earlier, "a", 4, 4));

                assertTrue(latched.getMessage().contains("another process"), latched.getMessage());
                assertFalse(earlier.isReopenable());
                write(later, "b", 4, 4);
                Script.checkEvents(later, "a", 1, 3);
                Script.checkEvents(later, "b", 1, 4);
            }
        }
        assertTrue(verified().isSound());
    }

    @Test
    void inFlightWriteFailsWhenAnotherWriterOpensTheJournal() throws IOException {
        try (SegmentStore earlier = Script.open(disk, warnings)) {
            write(earlier, "a", 1, 3);
            List<SegmentStore> later = new ArrayList<>();
            disk.beforeForce(() -> {
                later.add(openToo());
                write(later.getFirst(), "b", 1, 1);
            });

            assertThrows(JournalLatchedException.class, () -> write(earlier, "a", 4, 4));

            later.getFirst().close();
        }
    }

    @Test
    void reportsDataOverwrittenByAnEarlierVersion() throws IOException {
        byte[] segment;
        byte[] mark;
        try (SegmentStore old = Script.open(disk, warnings)) {
            write(old, "a", 1, 3);
            byte[] before = disk.get(FileNames.segment(1)).clone();
            write(old, "a", 4, 6);
            segment = disk.get(FileNames.segment(1)).clone();
            mark = disk.get(FileNames.SYNCED).clone();
            ByteBuffer.wrap(mark).putLong(mark.length - Long.BYTES, 0); // An earlier version writes no writer id.
            System.arraycopy(before, 0, disk.get(FileNames.segment(1)), 0, before.length);
        }
        SimulatedDirectory beforeAll = new SimulatedDirectory();
        disk.list().forEach(name -> beforeAll.put(name, disk.get(name)));
        beforeAll.remove(FileNames.SYNCED);

        try (SegmentStore store = Script.open(beforeAll, warnings)) {
            write(store, "b", 1, 3);
            // The earlier version continues from its own position.
            System.arraycopy(segment, 0, beforeAll.get(FileNames.segment(1)), 0, segment.length);
            System.arraycopy(mark, 0, beforeAll.get(FileNames.SYNCED), 0, mark.length);

            assertThrows(JournalLatchedException.class, () -> write(store, "b", 4, 4));
        }

        JournalDamagedException refused =
                assertThrows(JournalDamagedException.class, () -> Script.open(beforeAll, warnings));
        assertTrue(refused.getMessage().contains("two processes have written"), refused.getMessage());
        try (JournalInspection inspection = JournalInspection.of(beforeAll)) {
            JournalReport report = inspection.verify();
            assertFalse(report.isSound());
            assertEquals(WriterConflictMarker.FILE, report.findings().getFirst().file());
        }
    }
}
