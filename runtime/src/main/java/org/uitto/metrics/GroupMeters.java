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

/** The meters of one group of this node. They show what was told last. */
final class GroupMeters {
    private static final String BYTES = "bytes";

    private final Meters meters;
    private final Map<NodeId, Meters> peers = new HashMap<>();
    private final LongAdder snapshots = new LongAdder();
    private final GroupCounters pulse;
    private volatile ReplicaStatus status;

    /** Registers them, with the tags that {@code meters} has. */
    GroupMeters(Meters meters, GroupCounters pulse, ReplicaStatus first) {
        this.meters = meters;
        this.pulse = pulse;
        this.status = first;
        meters.gauge(
                "uitto.group.role",
                null,
                "What the node is in the group: " + RoleGauges.LEGEND,
                () -> RoleGauges.code(status.group().role()));
        gauge(
                "uitto.group.has.leader",
                "1 if the node leads the group, or knows who does",
                group -> RoleGauges.hasLeader(group.group()) ? 1 : 0);
        gauge(
                "uitto.group.term",
                "The term that the node knows",
                group -> group.group().term());
        gauge(
                "uitto.group.sessions",
                "How many proxies the group remembers, one for each actor system that has sent commands",
                ReplicaStatus::sessionCount);
        meters.gauge(
                "uitto.group.log",
                BYTES,
                "What the entries of the log take in memory, and about as much on disk",
                () -> status.group().log().lengthBytes());
        meters.gauge(
                "uitto.group.snapshot",
                BYTES,
                "The size of the newest snapshot",
                () -> status.group().log().snapshotBytes());
        meters.counter("uitto.group.snapshots", "How many snapshots the node has taken or got", snapshots::sum);
        meters.counter("uitto.group.elections", "How many times the node stood for election", pulse::elections);
        meters.counter("uitto.group.entries", "How many entries were committed while the node led", pulse::entries);
        pulse.enableTimer(() -> meters.timer(
                "uitto.group.commit",
                "How long entries take from the leader's log to their commit by a majority; told by the leader",
                Meters.COARSE));
        changed(first);
    }

    private void gauge(String name, String description, ToDoubleFunction<ReplicaStatus> value) {
        meters.gauge(name, null, description, () -> value.applyAsDouble(status));
    }

    void changed(ReplicaStatus next) {
        Optional<LogPosition> snapshot = next.group().log().snapshot();
        boolean wasLogKnown = status.group().incarnation() > 0; // While it recovers it does not know what it has.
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
                "How many committed entries a follower is not known to have; told by the leader, once it knows",
                () -> lag(status.group(), peer));
        return ofPeer;
    }

    /** A new leader knows nothing of the others until they answer; who is down never does. */
    static double lag(GroupStatus leader, NodeId peer) {
        return leader.peers().stream()
                .filter(known -> known.node().equals(peer))
                .filter(PeerStatus::isMatchKnown)
                .mapToDouble(known -> Math.max(0, leader.log().commitIndex() - known.matchIndex()))
                .findFirst()
                .orElse(Double.NaN);
    }

    void remove() {
        pulse.disableTimer();
        meters.remove();
        peers.values().forEach(Meters::remove);
    }
}
