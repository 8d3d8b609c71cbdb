package org.uitto.journal.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.journal.query.JournalSystem.TIMEOUT;
import static org.uitto.journal.query.JournalSystem.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.journal.query.javadsl.SegmentDurableStateStore;

final class SegmentDurableStateStoreTest {
    @TempDir
    Path folder = Path.of("");

    private static Source<String, ?> described(Source<DurableStateChange<Object>, ?> changes) {
        return changes.map(change -> change.persistenceId() + " "
                + (change instanceof UpdatedDurableState<Object> updated
                        ? updated.revision() + " " + updated.value()
                        : ((DeletedDurableState<Object>) change).revision() + " deleted")
                + " at " + change.offset());
    }

    private static void assertFails(Class<? extends Exception> type, CompletionStage<?> stage) {
        assertInstanceOf(
                type,
                assertThrows(CompletionException.class, () -> await(stage)).getCause());
    }

    @Test
    void acceptsOnlyTheNextRevision() {
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            SegmentDurableStateStore<Object> states = journal.states();
            states.upsertObject("a", 1, "first", "");
            states.upsertObject("a", 2, "second", "");

            assertFails(IllegalStateException.class, states.upsertObject("a", 2, "concurrent", ""));
            assertFails(IllegalStateException.class, states.upsertObject("a", 4, "gap", ""));
            assertFails(DeleteRevisionException.class, states.deleteObject("a", 2));
            assertFails(IllegalArgumentException.class, states.upsertObject("a", 3, new Object(), ""));
            assertEquals(new GetObjectResult<>(Optional.of("second"), 2), await(states.getObject("a")));
            assertEquals(new GetObjectResult<>(Optional.empty(), 0), await(states.getObject("unknown")));

            await(states.deleteObject("a", 3));

            assertEquals(new GetObjectResult<>(Optional.empty(), 3), await(states.getObject("a")));
            await(states.upsertObject("a", 4, "again", ""));
            assertEquals(new GetObjectResult<>(Optional.of("again"), 4), await(states.getObject("a")));
        }
    }

    @Test
    void changesKeepTheirOffsetsAcrossARestart() {
        List<String> latest = List.of("Box|b 1 b1 at Sequence(2)", "Box|a 3 deleted at Sequence(5)");
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            SegmentDurableStateStore<Object> states = journal.states();
            states.upsertObject("Box|a", 1, "a1", "red");
            states.upsertObject("Box|b", 1, "b1", "red");
            states.upsertObject("Bag|c", 1, "c1", "blue");
            states.upsertObject("Box|a", 2, "a2", "red");
            await(states.deleteObject("Box|a", 3));

            assertEquals(latest, journal.all(described(states.currentChanges("red", Offset.noOffset()))));
        }
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            SegmentDurableStateStore<Object> states = journal.states();
            assertEquals(
                    latest, journal.all(described(states.currentChangesBySlices("Box", 0, 1023, Offset.noOffset()))));
            assertEquals(List.of("Box|a", "Box|b"), journal.all(states.currentPersistenceIds(Optional.of("Bag|c"), 9)));
            TestKit live = journal.follow(described(states.changes("red", Offset.sequence(2))));
            live.expectMsg(TIMEOUT, latest.get(1));

            await(states.upsertObject("Box|b", 2, "b2", "red"));

            live.expectMsg(TIMEOUT, "Box|b 2 b2 at Sequence(6)");
        }
    }

    @Test
    @Tag("thorough")
    void diskUseDoesNotGrowWithUpdates() {
        int revisions = 5_000;
        try (JournalSystem journal = new JournalSystem(folder, "")) {
            SegmentDurableStateStore<Object> states = journal.states();
            TestKit last = journal.follow(described(states.changes("hot", Offset.noOffset()))
                    .filter(change -> change.startsWith("hot " + revisions)));
            CompletionStage<Done> written = CompletableFuture.completedFuture(Done.getInstance());
            for (int revision = 1; revision <= revisions; revision++) {
                written = states.upsertObject("hot", revision, "x".repeat(500), "hot");
                if (revision % 100 == 0) {
                    await(states.upsertObject("cold-" + revision, 1, "value", "cold"));
                }
            }
            await(written);

            last.expectMsgClass(TIMEOUT, String.class);
            last.awaitCond(TIMEOUT, () -> journal.sizeBytes() < 12L * JournalSystem.SEGMENT_BYTES);
            assertEquals(
                    50,
                    journal.all(states.currentChanges("cold", Offset.noOffset()))
                            .size());
            assertTrue(await(states.getObject("cold-100")).value().isPresent());
        }
    }
}
