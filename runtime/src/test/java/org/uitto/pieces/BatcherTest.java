package org.uitto.pieces;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests which messages share a batch, and when it is sent. */
class BatcherTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> sent = new ArrayList<>();
    private final Batcher<String, Integer> batcher =
            new Batcher<>(100, tasks::add, (to, batch) -> sent.add(to + batch));

    @Test
    void combinesTheMessagesOfSeveralGroupsForEachDestination() {
        batcher.send("one", "a", 1, 10);
        batcher.send("one", "b", 2, 10);
        batcher.send("two", "a", 3, 10);
        batcher.send("one", "a", 4, 10);
        assertEquals(List.of(), sent);

        tasks.remove().run();

        assertEquals(List.of("a[1, 3, 4]", "b[2]"), sent);
        assertEquals(0, tasks.size());
    }

    @Test
    void doesNotDelayTheOnlyGroupThatSends() {
        batcher.send("one", "a", 1, 10);
        tasks.remove().run();

        batcher.send("one", "a", 2, 10);
        batcher.send("one", "b", 3, 10);

        assertEquals(List.of("a[1]", "a[2]", "b[3]"), sent);
        assertEquals(0, tasks.size());
    }

    @Test
    void sendsAFullBatchBeforeTheMessageThatDoesNotFit() {
        batcher.send("one", "a", 1, 50);
        batcher.send("two", "a", 2, 50);
        batcher.send("one", "a", 3, 1);
        batcher.send("two", "a", 4, 101);
        batcher.send("one", "a", 5, 1);
        assertEquals(List.of("a[1, 2]", "a[3]", "a[4]"), sent);

        tasks.remove().run();

        assertEquals(List.of("a[1, 2]", "a[3]", "a[4]", "a[5]"), sent);
    }
}
