package org.uitto.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.uitto.log.NodeId;

/**
 * Tracks the nodes that lead any of this node's groups, so that each has one crash detector. A crashed node is watched
 * again after it has restarted, which shows as a gap in its heartbeats. If its heartbeats continue without a gap, the
 * detection was a false positive, caused by something between the nodes that refuses connections, and it is not watched
 * again. Not thread-safe.
 */
final class WatchedLeaders {
    /** No process can restart and become leader again within this time. */
    private static final Duration MIN_RESTART_TIME = Duration.ofMillis(300);

    private static final int MIN_MISSED_HEARTBEATS = 3;

    /** The time of a leader's last heartbeat, and whether its detector has reported a crash. */
    private record Leader(long heardAtNanos, boolean crashed) {}

    private final long restartGapNanos;
    private final LongSupplier clock;
    private final BiConsumer<NodeId, Contact> watch;
    private final Map<NodeId, Leader> leaders = new HashMap<>();

    /**
     * Creates a tracker without leaders.
     *
     * @param heartbeatNanos the heartbeat interval
     * @param clock monotonic nanoseconds
     * @param watch starts a crash detector for a node
     */
    WatchedLeaders(long heartbeatNanos, LongSupplier clock, BiConsumer<NodeId, Contact> watch) {
        this.restartGapNanos = Math.max(MIN_RESTART_TIME.toNanos(), MIN_MISSED_HEARTBEATS * heartbeatNanos);
        this.clock = clock;
        this.watch = watch;
    }

    /** Records a heartbeat from {@code node}, which reports {@code contact} as its address. */
    void onHeartbeat(NodeId node, String contact) {
        long now = clock.getAsLong();
        Leader known = leaders.get(node);
        if (known != null && !hasRestarted(known, now)) {
            leaders.put(node, new Leader(now, known.crashed()));
            return;
        }
        ReplicaAddress.parse(contact).ifPresent(address -> {
            leaders.put(node, new Leader(now, false));
            watch.accept(node, address.contact());
        });
    }

    private boolean hasRestarted(Leader known, long nowNanos) {
        return known.crashed() && nowNanos - known.heardAtNanos() >= restartGapNanos;
    }

    /** Records that the detector of {@code node} has reported a crash and stopped. */
    void crashed(NodeId node) {
        leaders.computeIfPresent(node, (_, known) -> new Leader(known.heardAtNanos(), true));
    }
}
