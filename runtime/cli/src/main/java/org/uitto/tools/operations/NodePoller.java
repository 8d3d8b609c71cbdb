package org.uitto.tools.operations;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.uitto.internal.census.NodeCensus;

/**
 * Asks nodes for their status again and again, and notices soon that one has stopped. A poll waits only a few times as long as
 * the node's last reply took. The request keeps its full timeout, so a node that has become slow counts again after one reply.
 * Thread-safe.
 */
final class NodePoller {
    /** The least wait for a node that has replied to its last request. */
    static final Duration MIN_WAIT = Duration.ofSeconds(2);

    private static final int SLOWDOWN = 3;

    /**
     * A request to one node.
     *
     * @param awaited the reply, or a failure when the wait is over
     * @param latency is empty if the node has not replied
     */
    private record Request(CompletableFuture<NodeCensus> awaited, CompletableFuture<Optional<Duration>> latency) {}

    private final Function<String, CompletionStage<NodeCensus>> nodes;
    private final Map<String, Request> requests = new HashMap<>();

    /** @param nodes asks the node at an address, with a timeout */
    NodePoller(Function<String, CompletionStage<NodeCensus>> nodes) {
        this.nodes = nodes;
    }

    /** Returns the status of a node. Fails if the node does not reply in time, and at once while it is known to be down. */
    synchronized CompletionStage<NodeCensus> poll(String address) {
        Request last = requests.get(address);
        if (last != null && !last.latency().isDone()) {
            return last.awaited();
        }
        long startNanos = System.nanoTime();
        CompletableFuture<NodeCensus> reply = nodes.apply(address).toCompletableFuture();
        CompletableFuture<Optional<Duration>> latency = reply.handle((node, _) -> Optional.ofNullable(node)
                .filter(NodeCensus::isResponsive)
                .map(_ -> Duration.ofNanos(System.nanoTime() - startNanos)));
        CompletableFuture<NodeCensus> awaited = last == null
                ? reply
                : reply.copy().orTimeout(waitMillis(last.latency().join()), TimeUnit.MILLISECONDS);
        requests.put(address, new Request(awaited, latency));
        return awaited;
    }

    private static long waitMillis(Optional<Duration> lastLatency) {
        return lastLatency
                .map(latency -> Math.max(MIN_WAIT.toMillis(), SLOWDOWN * latency.toMillis()))
                .orElse(0L);
    }
}
