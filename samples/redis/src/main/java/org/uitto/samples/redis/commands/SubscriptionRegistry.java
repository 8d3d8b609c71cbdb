package org.uitto.samples.redis.commands;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/** The subscriptions that the nodes have reported to the leader. They affect only replies, so they are not logged. Not thread-safe. */
public final class SubscriptionRegistry {
    /**
     * The command with a node's changes. Its arguments are the node, the report's number, 1 to discard the earlier reports or else 0, and
     * triples of a name, its channel subscribers and its pattern subscribers. The reply is 0 if the previous report is missing.
     */
    public static final Bytes REPORT = Bytes.of(InternalCommands.PREFIX + "subscriptions");

    /** The command that runs {@code PUBSUB} over all nodes. */
    public static final Bytes QUERY = Bytes.of(InternalCommands.PREFIX + "pubsub");

    /** Longer than the interval between reports plus the slowest request. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(7);

    private record Report(long number, long receivedNanos, SubscriberCounts counts) {}

    private final Map<String, Report> byNode = new HashMap<>();
    private long nowNanos;
    private String requester = "";

    /** Prepares for the requests of a node, and removes the nodes that have stopped reporting. */
    public void onBatchFrom(String node, long nanos) {
        nowNanos = nanos;
        requester = node;
        byNode.values().removeIf(report -> nowNanos - report.receivedNanos > EXPIRY_NANOS);
    }

    static void addTo(CommandTable all) {
        all.addUnkeyed(REPORT.toString(), -4, "pubsub", call -> of(call).report(call));
        all.addUnkeyed(QUERY.toString(), -2, "pubsub", call -> of(call).query(call));
    }

    static SubscriptionRegistry of(CommandInvocation call) {
        return call.context().environment().subscriptions();
    }

    private Reply report(CommandInvocation call) {
        String node = call.arg(1).toString();
        Report last = byNode.get(node);
        SubscriberCounts counts;
        if (call.integer(3) == 1) {
            counts = new SubscriberCounts(new HashMap<>(), new HashMap<>());
        } else if (last != null && last.number + 1 == call.integer(2)) {
            counts = last.counts;
        } else {
            return Reply.ZERO;
        }
        for (int i = 4; i < call.count(); i += 3) {
            counts.channels().put(call.arg(i), (int) call.integer(i + 1));
            counts.patterns().put(call.arg(i), (int) call.integer(i + 2));
            counts.channels().remove(call.arg(i), 0);
            counts.patterns().remove(call.arg(i), 0);
        }
        byNode.put(node, new Report(call.integer(2), nowNanos, counts));
        return Reply.ONE;
    }

    private Reply query(CommandInvocation call) {
        return SubscriberCounts.query(
                byNode.values().stream().map(Report::counts).toList(), call.args(), call::glob);
    }

    /** Counts the receivers of a {@code PUBLISH}. Outside scripts, the publisher's node has appended the number of its own. */
    long receivers(CommandInvocation call) {
        boolean hasOwn = call.count() > 3;
        long receivers = hasOwn ? call.integer(3) : 0;
        for (Map.Entry<String, Report> each : byNode.entrySet()) {
            if (!hasOwn || !each.getKey().equals(requester)) {
                receivers += each.getValue().counts.receivers(call.arg(1), call::glob);
            }
        }
        return receivers;
    }
}
