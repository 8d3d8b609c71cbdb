package org.uitto.journal.segment;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.journal.segment.internal.format.FileNames;

/** The first segments of a journal, which are smaller than the configured size. */
final class SegmentGrowthTest {
    private static final int MIB = 1 << 20;
    private static final int EVENT_BYTES = 300 << 10;
    private static final StoreSettings SETTINGS = new StoreSettings("", new UUID(1, 2), 6 * MIB, 2 * MIB);

    private final List<String> warnings = new ArrayList<>();
    private long acknowledged;

    @Test
    void sizesDoubleUpToTheLargestSetting() {
        StoreSettings largest = new StoreSettings("", new UUID(1, 2), StoreSettings.MOST_SEGMENT_BYTES, 0);

        assertEquals(
                List.of(1, 2, 512, 1024, 1024, 1024, 1024),
                LongStream.of(1, 2, 10, 11, 45, 65, Long.MAX_VALUE)
                        .mapToObj(number -> largest.sizeBytesOf(number) / MIB)
                        .toList());
    }

    @Test
    void segmentsGrowToTheConfiguredSizeAcrossRestarts() throws IOException {
        SimulatedDirectory disk = new SimulatedDirectory();
        open(disk).close();
        assertEquals(List.of(1, 2), sizesInMib(disk));

        for (int restart = 0; restart < 5; restart++) {
            try (SegmentStore store = open(disk)) {
                write(store, 5, EVENT_BYTES);
                assertHasAcknowledged(store);
            }
        }

        assertEquals(List.of(1, 2, 4, 6, 6), sizesInMib(disk));
        assertEquals(List.of(), warnings);
    }

    @Test
    void keepsThePreallocatedFileOfFullSizeThatAnEarlierReleaseHasLeft() throws IOException {
        SimulatedDirectory disk = new SimulatedDirectory();
        open(disk).close();
        disk.put(FileNames.segment(2), new byte[6 * MIB]);
        disk.capacity(8 * MIB);

        try (SegmentStore store = open(disk)) {
            write(store, 15, EVENT_BYTES);

            assertHasAcknowledged(store);
            assertEquals(List.of(1, 6), sizesInMib(disk));
        }
    }

    @Test
    void storesARecordThatIsLargerThanTheNextSegment() throws IOException {
        SimulatedDirectory disk = new SimulatedDirectory();
        try (SegmentStore store = open(disk)) {
            write(store, 1, 3 * MIB);
            write(store, 1, EVENT_BYTES);
        }

        try (SegmentStore store = open(disk)) {
            assertHasAcknowledged(store);
        }
    }

    @Test
    void growthStopsAtTheReserveAndResumesWithSpace() throws IOException {
        SimulatedDirectory disk = new SimulatedDirectory();
        disk.capacity(8 * MIB);
        try (SegmentStore store = open(disk)) {
            write(store, 9, EVENT_BYTES);

            assertInstanceOf(
                    JournalFullException.class, store.append(next(EVENT_BYTES)).orElseThrow());
            assertEquals(List.of(1, 2), sizesInMib(disk));

            disk.capacity(100 * MIB);
            write(store, 1, EVENT_BYTES);
            assertHasAcknowledged(store);
        }
    }

    @Test
    void aScrubLeavesNoDeletedBytesInSegmentsOfAnySize() throws IOException {
        SimulatedDirectory disk = new SimulatedDirectory();
        byte[] secret = "a deleted event".getBytes(ISO_8859_1);
        try (SegmentStore store = open(disk)) {
            for (int round = 1; round <= 3; round++) {
                store.append(new EventWrite("secret", round, round, List.of(secret)));
                write(store, 4, EVENT_BYTES);
                store.delete("secret", round);
                store.commit();
                CompletableFuture<Void> done = new CompletableFuture<>();

                store.scrub(done);
                while (!done.isDone()) {
                    store.clean();
                    store.commit();
                }

                done.join();
                for (String name : disk.list()) {
                    assertFalse(new String(disk.get(name), ISO_8859_1).contains("a deleted event"), name);
                }
                assertHasAcknowledged(store);
            }
        }
    }

    @Test
    void opensWithASettingThatIsSmallerThanItsSegments() throws IOException {
        SimulatedDirectory disk = new SimulatedDirectory();
        try (SegmentStore store = open(disk)) {
            write(store, 5, EVENT_BYTES);
        }
        StoreSettings smaller = new StoreSettings("", new UUID(1, 2), MIB / 2, 0);

        try (SegmentStore store = SegmentStore.open(disk, smaller, Runnable::run, warnings::add)) {
            write(store, 8, EVENT_BYTES);

            assertHasAcknowledged(store);
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void nothingAcknowledgedIsLostInACrashAtAnyStep(SimulatedDirectory.Survivors survivors) throws IOException {
        for (int step = 1; ; step++) {
            SimulatedDirectory disk = new SimulatedDirectory();
            disk.failAt(step, CrashableDirectory.Fault.CRASH);
            acknowledged = 0;
            try (SegmentStore store = open(disk)) {
                write(store, 4, 900 << 10);
            } catch (IOException | JournalLatchedException | JournalFullException e) {
                assertTrue(disk.hasFailed(), e::toString);
            }
            if (!disk.hasFailed()) {
                assertEquals(List.of(1, 2, 4, 6), sizesInMib(disk));
                return;
            }

            try (SegmentStore store = open(disk.afterCrash(survivors, new Random(step)))) {
                assertHasAcknowledged(store);
                acknowledged = store.highestSequenceNr("a");
                write(store, 1, 900 << 10);
            }
        }
    }

    private SegmentStore open(SimulatedDirectory disk) throws IOException {
        return SegmentStore.open(disk, SETTINGS, Runnable::run, warnings::add);
    }

    private EventWrite next(int bytes) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) (acknowledged + 1));
        return new EventWrite("a", acknowledged + 1, acknowledged + 1, List.of(payload));
    }

    private void write(SegmentStore store, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            store.append(next(bytes)).ifPresent(refusal -> {
                throw refusal;
            });
            store.commit();
            acknowledged++;
        }
    }

    private void assertHasAcknowledged(SegmentStore store) throws IOException {
        try (Replay replay = store.replay("a", 1, acknowledged)) {
            for (long sequenceNr = 1; sequenceNr <= acknowledged; sequenceNr++) {
                assertEquals(sequenceNr, replay.next().orElseThrow().payload().get());
            }
            assertEquals(Optional.empty(), replay.next());
        }
    }

    private static List<Integer> sizesInMib(SimulatedDirectory disk) throws IOException {
        return FileNames.segmentNumbers(disk.list()).stream()
                .map(number -> disk.get(FileNames.segment(number)).length / MIB)
                .toList();
    }
}
