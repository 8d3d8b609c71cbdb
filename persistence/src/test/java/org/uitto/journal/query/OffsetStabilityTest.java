package org.uitto.journal.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.journal.query.JournalSystem.TIMEOUT;
import static org.uitto.journal.query.JournalSystem.await;
import static org.uitto.journal.query.JournalSystem.tagged;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.segment.JournalRepair;
import org.uitto.journal.segment.SegmentStore;

/** Tests that offsets and the order of events survive restarts, compaction and repairs. */
@Tag("thorough")
final class OffsetStabilityTest {
    private static final String FIRST_SEGMENT = "0000000000000001.segment";

    @TempDir
    Path folder = Path.of("");

    private static List<EventEnvelope> kept(JournalSystem journal, Offset after) {
        return journal.all(journal.queries().currentEventsByTag("kept", after));
    }

    private static JournalAccess access(JournalSystem journal) {
        return await(JournalAccess.of(journal.system, "uitto.journal"));
    }

    /** Spreads events of two entities among others that are deleted, until an early segment has been compacted. */
    private void writeAndCompact(JournalSystem journal, Runnable beforeDeletion) {
        for (int round = 0; round < 60; round++) {
            journal.persist("keeper-" + round % 2, tagged("event " + round, "kept"));
            journal.persist("filler", Collections.nCopies(200, "x".repeat(30)).toArray());
        }
        beforeDeletion.run();
        journal.delete("filler", Long.MAX_VALUE);
        new TestKit(journal.system)
                .awaitCond(TIMEOUT, () -> IntStream.rangeClosed(1, 5).anyMatch(this::isRemoved));
    }

    private boolean isRemoved(int segment) {
        return !Files.exists(folder.resolve("000000000000000" + segment + ".segment"));
    }

    @Test
    void offsetsSurviveCompactionOfEventsAndOfTheIndex() {
        List<EventEnvelope> before = new ArrayList<>();
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            writeAndCompact(journal, () -> before.addAll(kept(journal, Offset.noOffset())));
            assertEquals(60, before.size());
            assertEquals(before, kept(journal, Offset.noOffset()));
        }
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            assertEquals(before.subList(31, 60), kept(journal, before.get(30).offset()));
            SegmentStore store = await(access(journal).store());
            assertEquals(store.highestSequenceNr("uitto:index/1"), store.deletedTo("uitto:index/1"));
        }
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            journal.persist("keeper-0", tagged("later", "kept"));

            List<EventEnvelope> after = kept(journal, Offset.noOffset());

            assertEquals(before, after.subList(0, 60));
            assertEquals(Offset.sequence(60 * 201 + 1), after.get(60).offset());
        }
    }

    @Test
    void keepsEachEntityInOrderIfCompactionPrecedesTheFirstQuery() {
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            writeAndCompact(journal, () -> {});
            assertFalse(await(access(journal).store()).persistenceIds().contains("uitto:index/1"));

            List<EventEnvelope> events = kept(journal, Offset.noOffset());

            for (String id : List.of("keeper-0", "keeper-1")) {
                assertEquals(
                        LongStream.rangeClosed(1, 30).boxed().toList(),
                        events.stream()
                                .filter(envelope -> envelope.persistenceId().equals(id))
                                .map(EventEnvelope::sequenceNr)
                                .toList());
            }
        }
    }

    @Test
    void ignoresAnInterruptedCompactionOfTheIndex() {
        List<EventEnvelope> before;
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            journal.persist("keeper", tagged("1", "kept"), tagged("2", "kept"));
            before = kept(journal, Offset.noOffset());
            append(journal, "uitto:index/2", new byte[] {1});
        }
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            assertEquals(before, kept(journal, Offset.noOffset()));
        }
    }

    /** Stores the first event of a persistence id as it is, without the journal's checks and unwrapping. */
    private static void append(JournalSystem journal, String persistenceId, Object payload) {
        EncodedEvent.Content content = EncodedEvent.Content.serialize((ExtendedActorSystem) journal.system, payload);
        EncodedEvent event = new EncodedEvent(1, 1, "writer", "", "", Optional.empty(), content);
        await(access(journal).write(persistenceId, store -> store.append(event.toWrite(persistenceId, 1))));
    }

    @Test
    void findsTagsInTheWrapperThatVersion01Stored() {
        try (JournalSystem journal = new JournalSystem(folder, "pekko.actor.allow-java-serialization = on")) {
            append(journal, "old", tagged("event", "kept"));

            assertEquals(
                    List.of("event"),
                    kept(journal, Offset.noOffset()).stream()
                            .map(EventEnvelope::event)
                            .toList());
        }
    }

    @Test
    void corruptionAffectsOnlyQueriesThatNeedTheEventAndARepairKeepsOffsets() throws IOException {
        List<EventEnvelope> before;
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            journal.persist("keeper", tagged("1", "kept"));
            journal.persist("victim", tagged("to be corrupted", "lost"));
            journal.persist("keeper", tagged("2", "kept"));
            journal.persist("filler", "x".repeat(JournalSystem.SEGMENT_BYTES));
            before = kept(journal, Offset.noOffset());
        }
        byte[] bytes = Files.readAllBytes(folder.resolve(FIRST_SEGMENT));
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("to be corrupted")]++;
        Files.write(folder.resolve(FIRST_SEGMENT), bytes);

        try (JournalSystem journal = new JournalSystem(folder, "")) {
            assertEquals(
                    2,
                    journal.all(journal.queries().currentEventsByPersistenceId("keeper", 0, 9))
                            .size());
            assertEquals(before, kept(journal, Offset.noOffset()));
            CompletionException failure = assertThrows(
                    CompletionException.class,
                    () -> journal.all(journal.queries().currentEventsByTag("lost", Offset.noOffset())));
            assertTrue(failure.toString().contains("victim"), failure::toString);
        }
        repairDiscarding("victim");
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            assertEquals(before, kept(journal, Offset.noOffset()));
        }
        repairDiscarding("uitto:index/1");
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            List<EventEnvelope> again = kept(journal, before.get(1).offset());
            assertEquals(
                    List.of("1", "2"), again.stream().map(EventEnvelope::event).toList());
        }
    }

    private void repairDiscarding(String persistenceId) throws IOException {
        try (JournalRepair repair = JournalRepair.toChange(folder)) {
            repair.run(Set.of(persistenceId), "stamp" + persistenceId.length(), UUID.randomUUID());
        }
    }
}
