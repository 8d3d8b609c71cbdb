package org.uitto.samples.redis.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.SubscriberCounts;
import org.uitto.samples.redis.commands.SubscriptionRegistry;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.EncodedReplies;

/**
 * Keeps this node's entry in the leader's {@link SubscriptionRegistry} up to date, with one report in flight at a time. It is idle in
 * cluster mode, where each node counts its own subscribers, as in Redis. Confined to the {@link RedisServer}'s thread.
 */
final class SubscriptionReporter {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_REPORT_BYTES = 1024 * 1024;

    private final RedisServer server;
    private final Bytes node;
    private final Set<Bytes> changed = new LinkedHashSet<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private long number;
    private boolean isFromScratch = true;
    private boolean isReporting;
    private boolean isLeaderTooOld;
    private Future<?> renewal = new CompletableFuture<>();

    SubscriptionReporter(RedisServer server, String node) {
        this.server = server;
        this.node = Bytes.of(node);
    }

    /** Returns whether the leader counts the subscribers. A leader of release 0.3 does not. */
    boolean isCountedByLeader() {
        return !server.cluster().isCluster() && !isLeaderTooOld;
    }

    void onChanged(Bytes name) {
        if (!server.cluster().isCluster()) {
            changed.add(name);
            report();
        }
    }

    /** Reports all subscriptions, to a leader that does not have them. */
    void reportAll() {
        isFromScratch = true;
        report();
    }

    /** Runs a task once the leader has the changes so far, or cannot be reached. */
    void whenReported(Runnable task) {
        if (isReporting && server.cluster().of(0).isKnown()) {
            waiting.add(task);
        } else {
            server.execute(task);
        }
    }

    private void report() {
        if (!isReporting && !server.cluster().isCluster()) {
            isReporting = true;
            server.execute(this::send);
        }
    }

    private void send() {
        SubscriberCounts counts = server.channels().counts();
        List<Bytes> command = new ArrayList<>(
                List.of(SubscriptionRegistry.REPORT, node, Bytes.of(++number), Bytes.of(isFromScratch ? 1 : 0)));
        if (isFromScratch) {
            changed.addAll(counts.channels().keySet());
            changed.addAll(counts.patterns().keySet());
            isFromScratch = false;
        }
        Iterator<Bytes> names = changed.iterator();
        for (int bytes = 0; names.hasNext() && bytes < MAX_REPORT_BYTES; names.remove()) {
            Bytes name = names.next();
            command.add(name);
            command.add(Bytes.of(counts.channels().getOrDefault(name, 0)));
            command.add(Bytes.of(counts.patterns().getOrDefault(name, 0)));
            bytes += name.length() + Long.BYTES;
        }
        int covered = changed.isEmpty() ? waiting.size() : 0;
        var _ = server.store().run(command).whenComplete((reply, _) -> server.execute(() -> onReply(reply, covered)));
    }

    /** @param reply null if the report may be lost, which the next one then reveals */
    private void onReply(@Nullable Bytes reply, int covered) {
        isReporting = false;
        isLeaderTooOld = reply != null && EncodedReplies.isError(reply);
        isFromScratch |= reply != null && !isLeaderTooOld && EncodedReplies.number(reply) == 0;
        List<Runnable> done = waiting.subList(0, isFromScratch ? 0 : changed.isEmpty() ? waiting.size() : covered);
        done.forEach(server::execute);
        done.clear();
        renewal.cancel(false);
        if (isFromScratch || !changed.isEmpty()) {
            report();
        } else if (server.clients().stream().anyMatch(client -> client.subscriptions() > 0)) {
            renewal = server.schedule(INTERVAL, this::report);
        }
    }
}
