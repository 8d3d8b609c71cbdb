package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.census.NodeCensus;

@Tag("thorough")
class NodePollerTest {
    private static final String ADDRESS = "127.0.0.1:1";
    private static final NodeCensus UP = NodeCensus.of(ADDRESS, List.of(), List.of());

    private final List<CompletableFuture<NodeCensus>> requests = new ArrayList<>();
    private final NodePoller poller = new NodePoller(_ -> {
        requests.add(new CompletableFuture<>());
        return requests.getLast();
    });

    private CompletableFuture<NodeCensus> poll() {
        return poller.poll(ADDRESS).toCompletableFuture();
    }

    private void assertReplyCounts() {
        CompletableFuture<NodeCensus> polled = poll();
        requests.getLast().complete(UP);
        assertEquals(UP, polled.join());
    }

    @Test
    void givesUpOnANodeBeforeItsRequestEndsAndTakesItBackAfterALateReply() {
        assertReplyCounts();

        assertInstanceOf(
                TimeoutException.class,
                assertThrows(ExecutionException.class, poll()::get).getCause());
        assertTrue(poll().isCompletedExceptionally());
        assertEquals(2, requests.size());

        requests.getLast().complete(UP);
        assertReplyCounts();
    }
}
