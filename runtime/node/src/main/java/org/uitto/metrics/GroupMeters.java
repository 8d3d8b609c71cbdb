package org.uitto.metrics;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.PeerStatus;

/** The meters of one group on this node. They show the latest reported status. */
final class GroupMeters {
    private static final String BYTES = "bytes";

    private final Meters meters;
    private final Map<NodeId, Meters> peers = new HashMap<>();
    private final LongAdder snapshots = new LongAdder();
    private final GroupCounters counters;
    private volatile ReplicaStatus status;

    /** Registers the meters, with the tags of {@code meters}. */
    GroupMeters(Meters meters, GroupCounters counters, LongAdder busyNanos, ReplicaStatus first) {
        this.meters = meters;
        this.counters = counters;
        this.status = first;
        meters.gauge(
                "uitto.group.role",
                null,
                "The node's role in the group: " + RoleGauges.LEGEND,
                () -> RoleGauges.code(status.group().role()));
        gauge(
                "uitto.group.has.leader",
                "1 if the node leads the group or knows the leader",
                group -> RoleGauges.hasLeader(group.group()) ? 1 : 0);
        gauge(
                "uitto.group.term",
                "The node's current term",
                group -> group.group().term());
        gauge(
                "uitto.group.sessions",
                "Number of client sessions, one for each actor system that has sent commands",
                ReplicaStatus::sessionCount);
        meters.gauge(
                "uitto.group.log",
                BYTES,
                "Size of the log entries in memory; about the same on disk",
                () -> status.group().log().lengthBytes());
        meters.gauge(
                "uitto.group.snapshot",
                BYTES,
                "The size of the newest snapshot",
                () -> status.group().log().snapshotBytes());
        meters.counter(
                "uitto.group.snapshots", "Number of snapshots that the node has taken or installed", snapshots::sum);
        meters.counter(
                "uitto.group.elections",
                "Number of elections that the node has started as a candidate",
                counters::elections);
        meters.counter(
                "uitto.group.entries", "Number of entries committed while the node was leader", counters::entries);
        meters.counter(
                "uitto.group.busy",
                "seconds",
                "Time for which the replica has run handlers and its own work; at most one second per second",
                () -> busyNanos.sum() / 1e9);
        counters.enableTimer(() -> meters.timer(
                "uitto.group.commit",
                "Commit latency, from the append to the leader's log until the commit; reported by the leader",
                Meters.COARSE));
        changed(first);
    }

    private void gauge(String name, String description, ToDoubleFunction<ReplicaStatus> value) {
        meters.gauge(name, null, description, () -> value.applyAsDouble(status));
    }

    void changed(ReplicaStatus next) {
        Optional<LogPosition> snapshot = next.group().log().snapshot();
        boolean wasLogKnown = status.group().incarnation() > 0; // The snapshot is unknown during recovery.
        if (wasLogKnown
                && snapshot.isPresent()
                && !snapshot.equals(status.group().log().snapshot())) {
            snapshots.increment();
        }
        status = next;
        Set<NodeId> followers =
                next.group().peers().stream().map(PeerStatus::node).collect(Collectors.toSet());
        peers.entrySet().removeIf(known -> {
            boolean isGone = !followers.contains(known.getKey());
            if (isGone) {
                known.getValue().remove();
            }
            return isGone;
        });
        followers.forEach(peer -> peers.computeIfAbsent(peer, this::ofPeer));
    }

    private Meters ofPeer(NodeId peer) {
        Meters ofPeer = meters.with("peer", peer.value());
        ofPeer.gauge(
                "uitto.group.lag",
                "entries",
                "Number of committed entries that a follower has not acknowledged; reported by the leader once it is known",
                () -> lag(status.group(), peer));
        return ofPeer;
    }

    /** Returns a follower's lag, or NaN until it has replied to this leader. */
    static double lag(GroupStatus leader, NodeId peer) {
        return leader.peers().stream()
                .filter(known -> known.node().equals(peer))
                .filter(PeerStatus::isMatchKnown)
                .mapToDouble(known -> Math.max(0, leader.log().commitIndex() - known.matchIndex()))
                .findFirst()
                .orElse(Double.NaN);
    }

    void remove() {
        counters.disableTimer();
        meters.remove();
        peers.values().forEach(Meters::remove);
    }
}
