package org.uitto.internal.placement;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.uitto.failure.internal.Backoff;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;

/**
 * Decides when this node should transfer leadership of a group. All nodes agree on the preferred leader, so transfers
 * cannot cycle. The target must have been eligible for a while, and that period grows exponentially if leadership keeps
 * coming back. Owned by one actor; not thread-safe.
 *
 * <p>This is separate from the {@code LeaderPlanner} of the {@code balance} command, which needs the status of the
 * whole cluster and runs once. This class runs on every node and sees only its own groups, so the leader of a group
 * must not depend on the current leaders of other groups.
 */
public final class LeaderPlacement {
    private static final int MAX_DOUBLINGS = 6;

    /** The transfer history of one group. */
    private static final class History {
        Optional<NodeId> candidate = Optional.empty();
        long eligibleSinceNanos;
        /** The number of consecutive transfers after which leadership soon returned to this node. */
        int returns;

        boolean transferred;
        long transferredAtNanos;
        long ledSinceTerm = -1;
    }

    /**
     * The placement settings.
     *
     * @param spread whether the leaders of groups without a preferred node are spread over their voters
     * @param settleAfter how long the target must have been continuously eligible
     * @param heardWithinMillis how recently a node must have replied to be eligible
     */
    public record Policy(boolean spread, Duration settleAfter, long heardWithinMillis) {}

    private final Policy policy;
    private final Map<GroupId, NodeId> preferred;
    private final Map<GroupId, Integer> rotation;
    private final Map<GroupId, History> histories = new HashMap<>();

    /** The last seen voters of the groups whose leaders are assigned round-robin, by entity type. */
    private final Map<String, Map<GroupId, Set<NodeId>>> roundRobinVoters = new HashMap<>();

    /**
     * @param preferred the preferred leader of each group; may grow concurrently
     * @param rotation for groups without a preferred node, the index of the voter that should lead, modulo the number
     *     of voters; may grow concurrently
     */
    public LeaderPlacement(Policy policy, Map<GroupId, NodeId> preferred, Map<GroupId, Integer> rotation) {
        this.policy = policy;
        this.preferred = preferred;
        this.rotation = rotation;
    }

    /** Returns whether any placement rule applies to {@code group}. */
    boolean appliesTo(GroupId group) {
        return policy.spread() || preferred.containsKey(group) || rotation.containsKey(group);
    }

    /** Returns the node to which leadership of the group should be transferred now, if any. */
    Optional<NodeId> successor(GroupStatus status, long nowNanos) {
        if (rotation.containsKey(status.group())) {
            roundRobinVoters
                    .computeIfAbsent(typeOf(status.group()), _ -> new HashMap<>())
                    .put(status.group(), status.configuration().voters());
        }
        History history = histories.computeIfAbsent(status.group(), _ -> new History());
        if (status.role() != Role.LEADER) {
            history.candidate = Optional.empty();
            return Optional.empty();
        }
        recordReturn(history, status.term(), nowNanos);
        Optional<NodeId> betterLeader = betterLeader(status);
        if (betterLeader.isEmpty() || !betterLeader.equals(history.candidate)) {
            history.candidate = betterLeader;
            history.eligibleSinceNanos = nowNanos;
        }
        boolean settled = nowNanos - history.eligibleSinceNanos >= settleNanos(history);
        if (betterLeader.isEmpty() || !settled) {
            return Optional.empty();
        }
        history.candidate = Optional.empty(); // Whatever the outcome, the next attempt waits the full period again,
        history.returns += history.transferred ? 1 : 0; // and twice as long if the previous transfer failed.
        history.transferred = true;
        history.transferredAtNanos = nowNanos;
        return betterLeader;
    }

    private long settleNanos(History history) {
        return Backoff.doubling(policy.settleAfter(), MAX_DOUBLINGS).nanosAfter(history.returns);
    }

    /**
     * Doubles the wait if leadership returned soon after a transfer, because the target was evidently unable to keep
     * it.
     */
    private void recordReturn(History history, long term, long nowNanos) {
        if (history.ledSinceTerm == term) {
            return;
        }
        history.ledSinceTerm = term;
        if (history.transferred) {
            boolean soon = nowNanos - history.transferredAtNanos < 10 * settleNanos(history);
            history.returns = soon ? history.returns + 1 : 0;
            history.transferred = false;
        }
    }

    /** Returns the node that should lead instead, if there is one and it is eligible now. */
    private Optional<NodeId> betterLeader(GroupStatus status) {
        boolean unsettled = status.configurationIndex() > status.commitIndex()
                || status.configuration().isJoint()
                || !status.configuration().target().isEmpty()
                || status.transferTarget().isPresent();
        return unsettled
                ? Optional.empty()
                : preferredLeader(status).filter(node -> !node.equals(status.node()) && isEligible(status, node));
    }

    private Optional<NodeId> preferredLeader(GroupStatus status) {
        Optional<NodeId> named =
                Optional.ofNullable(preferred.get(status.group())).or(() -> roundRobinLeader(status));
        if (named.isPresent()) {
            return named;
        }
        return policy.spread()
                ? Stream.concat(
                                Stream.of(status.node()),
                                status.peers().stream().map(PeerStatus::node))
                        .filter(node -> node.equals(status.node()) || isEligible(status, node))
                        .max(Comparator.<NodeId>comparingLong(node -> weight(status.group(), node))
                                .thenComparing(Comparator.naturalOrder()))
                : Optional.empty();
    }

    /**
     * Returns the round-robin leader. Uses the group's configuration, which unlike the settings is the same on every
     * node. Empty if the groups of the entity type have different voters: round-robin would be uneven then, so
     * placement is left to the balancer or operator that spread them.
     */
    private Optional<NodeId> roundRobinLeader(GroupStatus status) {
        List<NodeId> voters = List.copyOf(status.configuration().voters());
        boolean areSpread = roundRobinVoters.getOrDefault(typeOf(status.group()), Map.of()).values().stream()
                .anyMatch(other -> !other.equals(status.configuration().voters()));
        return Optional.ofNullable(rotation.get(status.group()))
                .filter(_ -> !areSpread)
                .map(turn -> voters.get(Math.floorMod(turn, voters.size())));
    }

    /** Returns the name suffix shared by all groups of an entity type. */
    private static String typeOf(GroupId group) {
        return group.value().substring(group.value().indexOf('-') + 1);
    }

    private boolean isEligible(GroupStatus status, NodeId node) {
        return status.configuration().isVoter(node)
                && status.peers().stream()
                        .anyMatch(peer -> peer.node().equals(node)
                                && peer.standing() == PeerStatus.Standing.COUNTS
                                && peer.mode() == PeerStatus.Mode.REPLICATE
                                && peer.matchIndex() >= status.commitIndex()
                                && peer.heardMillisAgo() <= policy.heardWithinMillis());
    }

    /**
     * Returns a pseudo-random weight that is the same on every node. The voter with the highest weight leads
     * (rendezvous hashing).
     */
    private static long weight(GroupId group, NodeId node) {
        long hash =
                0xcbf29ce484222325L; // FNV-1a followed by the MurmurHash3 finalizer, so that similar names spread well.
        String text = group + "/" + node;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return hash ^ (hash >>> 33);
    }
}
