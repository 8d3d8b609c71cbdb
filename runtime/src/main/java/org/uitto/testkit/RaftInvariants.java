package org.uitto.testkit;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.NodeIncarnation;

/**
 * Checks at every step of every node of a group what Raft promises (paper Figure 3), and that nothing is said before the
 * disk knows it. It knows more than any node: all of them, and what is on their disks. Each node has a {@link NodeInvariants}; what they see of the
 * group's log comes together in {@link GroupLog}, what they see of leaders in {@link LeaderInvariants}. Here is who can still vouch for what.
 */
final class RaftInvariants {
    private final Consumer<AssertionError> violated;
    private final GroupLog log;
    private final LeaderInvariants leaders;
    private final ChangeInvariants changes = new ChangeInvariants(this::require, this::hasOnDisk);
    private final Map<NodeId, NodeInvariants> witnesses = new HashMap<>();

    /** The last witnesses of disks that have lost something, until their nodes have caught up. */
    private final Map<NodeId, NodeInvariants> ghosts = new HashMap<>();

    /** Nodes whose disk has lost something since their last start. */
    private final Set<NodeId> lost = new HashSet<>();

    private final Set<NodeId> setBack = new HashSet<>();
    private int compactionCount;
    private int installationCount;

    RaftInvariants(Configuration configuration, Consumer<AssertionError> violated) {
        this.violated = violated;
        this.log = new GroupLog(configuration, this::require, this::vouchesFor);
        this.leaders = new LeaderInvariants(this, log, this::require);
    }

    private void require(boolean holds, String invariant, Object... details) {
        if (!holds) {
            violated(new AssertionError(invariant + ": " + List.of(details)));
        }
    }

    void violated(AssertionError violation) {
        violated.accept(violation);
    }

    /** Watches the next start of {@code node}. */
    NodeInvariants watch(NodeId node) {
        NodeInvariants witness = new NodeInvariants(this, log, this::require, node);
        NodeInvariants before = witnesses.put(node, witness);
        if (before != null && !lost.remove(node)) {
            witness.continues(before);
        }
        return witness;
    }

    /** The disk of {@code node}, which is down, has lost something. What it once held may have been counted on. */
    void lost(NodeId node) {
        NodeInvariants before = witnesses.get(node);
        if (before != null) {
            lost.add(node);
            ghosts.putIfAbsent(node, before);
        }
    }

    /** The disk of {@code node}, which is down, was set back: also if nothing of it is gone the node will find that it has no say. */
    void setBack(NodeId node) {
        lost(node);
        setBack.add(node);
    }

    /** {@code node}, which has a say, has read its log back. If that is all that it ever had, nothing that matters was lost. */
    void hasReadBack(NodeId node, LogPosition last) {
        NodeInvariants ghost = ghosts.get(node);
        if (ghost != null && !setBack.remove(node) && last.compareTo(ghost.durableLast()) >= 0) {
            ghosts.remove(node);
        }
    }

    /** {@code node} has caught up with whatever it can have promised on a disk that is lost. */
    void hasMadeGood(NodeId node) {
        ghosts.remove(node);
    }

    /** Whether {@code node} had a say on a disk that is lost, and has not caught up since. */
    boolean hasLostSayOf(NodeId node) {
        NodeInvariants ghost = ghosts.get(node);
        return ghost != null && ghost.hasSay();
    }

    /**
     * Whether the group can bear that {@code nodes} lose what they may have promised: by each configuration that any node goes
     * by, enough others have lost nothing, or have been readmitted since. Once any node has a say, only those count that have a
     * say: it is the less available for each that does not. And one of the first members must remember the group, left or not: their settings
     * name only each other, so on new disks all of them would begin another one (docs/internals/mechanisms/storages.md, Limits).
     */
    boolean bearsLossOf(Set<NodeId> nodes) {
        Set<NodeId> without = new HashSet<>(ghosts.keySet());
        without.addAll(nodes);
        if (anyHasSay()) {
            witnesses.values().stream().filter(witness -> !witness.hasSay()).forEach(each -> without.add(each.node()));
        }
        boolean isRemembered = !without.containsAll(log.initial().members().keySet());
        return isRemembered
                && Stream.concat(
                                Stream.of(committedConfiguration()),
                                witnesses.values().stream().map(NodeInvariants::configuration))
                        .allMatch(any -> {
                            Set<NodeId> left = new HashSet<>(any.members().keySet());
                            left.removeAll(without);
                            return any.isQuorum(left)
                                    && (any.target().isEmpty() || Configuration.isMajority(any.target(), left));
                        });
    }

    /** Whether any node has a say already, and so the group may have had a leader. */
    boolean anyHasSay() {
        return witnesses.values().stream().anyMatch(NodeInvariants::hasSay);
    }

    /** Whether a node has lost something of what it may have promised, and has not been readmitted since. */
    boolean hasLosses() {
        return !ghosts.isEmpty();
    }

    /** Whether all others have heard of a start of {@code node} after {@code start}, on the same data, and not started anew since. */
    boolean allRememberLaterThan(NodeId node, NodeIncarnation start) {
        return witnesses.values().stream()
                .allMatch(witness -> witness.node().equals(node) || witness.hasHeardLaterThan(start));
    }

    /** Whether {@code node}, which was started on an old copy of its disk, knows or has known that it had no say. */
    boolean isRecognised(NodeId node) {
        NodeInvariants witness = witnesses.get(node);
        return witness != null && !lost.contains(node) && witness.wasNewcomer();
    }

    /** Whether {@code node} has {@code position} on a disk that counts, or had it on one that did. */
    private boolean vouchesFor(NodeId node, LogPosition position) {
        NodeInvariants witness = witnesses.get(node);
        NodeInvariants ghost = ghosts.get(node);
        return (witness != null && !witness.isNewcomer() && witness.holdsDurably(position))
                || (ghost != null && ghost.holdsDurably(position));
    }

    /** Whether {@code node} has {@code position} on its disk, whether it counts or not, or had it on one that did. */
    boolean hasOnDisk(NodeId node, LogPosition position) {
        NodeInvariants witness = witnesses.get(node);
        return vouchesFor(node, position) || (witness != null && witness.holdsDurably(position));
    }

    /** Whether {@code node} was in a later term than this, and may have replaced what it had. */
    boolean hasGoneOnFrom(long term, NodeId node) {
        NodeInvariants witness = witnesses.get(node);
        NodeInvariants ghost = ghosts.get(node);
        return (witness != null && witness.term() > term) || (ghost != null && ghost.term() > term);
    }

    /** The last position on {@code node}'s disk. */
    LogPosition durableLastOf(NodeId node) {
        NodeInvariants witness = witnesses.get(node);
        return witness == null ? LogPosition.ZERO : witness.durableLast();
    }

    /** Who watches {@code node}, which has started. */
    @Nullable
    NodeInvariants witnessOf(NodeId node) {
        return witnesses.get(node);
    }

    LeaderInvariants leaders() {
        return leaders;
    }

    ChangeInvariants changes() {
        return changes;
    }

    void hasCompacted() {
        compactionCount++;
    }

    void hasInstalled() {
        installationCount++;
    }

    /** How many terms have had a leader. */
    int leaderCount() {
        return leaders.leaderCount();
    }

    /** How many entries are known to be committed. */
    int committedCount() {
        return log.committedCount();
    }

    /** How often a log was compacted behind a snapshot of its own node. */
    int compactionCount() {
        return compactionCount;
    }

    /** How many configurations were committed. */
    int reconfigurationCount() {
        return log.reconfigurationCount();
    }

    /** Who takes part by the newest configuration that is known to be committed. */
    Configuration committedConfiguration() {
        return log.configuration();
    }

    /** How often a node took a snapshot over from its leader. */
    int installationCount() {
        return installationCount;
    }
}
