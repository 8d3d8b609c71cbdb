package org.uitto.testkit.internal.invariants;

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
 * Checks Raft's safety properties (paper Figure 3) at every step of every node of a group, and that no message depends
 * on state that is not durable. It has a global view of all nodes and their disks. Each node has a
 * {@link NodeInvariants}; these feed {@link GroupLog} and {@link LeaderInvariants}. This class tracks which nodes'
 * storage still counts after data loss.
 */
public final class RaftInvariants {
    private final Consumer<AssertionError> violated;
    private final GroupLog log;
    private final LeaderInvariants leaders;
    private final ReconfigurationInvariants changes = new ReconfigurationInvariants(this::require, this::hasOnDisk);
    private final Map<NodeId, NodeInvariants> checkers = new HashMap<>();

    /** The last checker from before a node's data loss, kept until the node has caught up. */
    private final Map<NodeId, NodeInvariants> beforeLoss = new HashMap<>();

    /** The nodes whose disk has lost data since their last start. */
    private final Set<NodeId> lost = new HashSet<>();

    private final Set<NodeId> rolledBack = new HashSet<>();
    private int compactionCount;
    private int installationCount;

    public RaftInvariants(Configuration configuration, Consumer<AssertionError> violated) {
        this.violated = violated;
        this.log = new GroupLog(configuration, this::require, this::countsTowardsQuorum);
        this.leaders = new LeaderInvariants(this, log, this::require);
    }

    private void require(boolean holds, String invariant, Object... details) {
        if (!holds) {
            violated(new AssertionError("Invariant violated: " + invariant + ": " + List.of(details)));
        }
    }

    void violated(AssertionError violation) {
        violated.accept(violation);
    }

    /** Returns the checker for the next incarnation of {@code node}. */
    public NodeInvariants watch(NodeId node) {
        NodeInvariants checker = new NodeInvariants(this, log, this::require, node);
        NodeInvariants before = checkers.put(node, checker);
        if (before != null && !lost.remove(node)) {
            checker.inheritFrom(before);
        }
        return checker;
    }

    /**
     * Records that the disk of {@code node}, which is down, has lost data. Commits may have relied on its former
     * contents.
     */
    public void onDataLoss(NodeId node) {
        NodeInvariants before = checkers.get(node);
        if (before != null) {
            lost.add(node);
            beforeLoss.putIfAbsent(node, before);
        }
    }

    /**
     * Records that the disk of {@code node}, which is down, was rolled back. The node will have to rejoin even if no
     * entry was lost.
     */
    public void onRollback(NodeId node) {
        onDataLoss(node);
        rolledBack.add(node);
    }

    /**
     * Records that the admitted {@code node} has recovered its log. If that has all of its former entries, nothing
     * relevant was lost.
     */
    void onRecovered(NodeId node, LogPosition last) {
        NodeInvariants former = beforeLoss.get(node);
        if (former != null && !rolledBack.remove(node) && last.compareTo(former.durableLast()) >= 0) {
            beforeLoss.remove(node);
        }
    }

    /** Records that {@code node} has caught up with everything that it may have acknowledged before its data loss. */
    void onCaughtUp(NodeId node) {
        beforeLoss.remove(node);
    }

    /** Returns whether {@code node} was admitted on a disk that is lost, and has not caught up since. */
    boolean hasLostAdmission(NodeId node) {
        NodeInvariants former = beforeLoss.get(node);
        return former != null && former.isAdmitted();
    }

    /**
     * Returns whether the group tolerates data loss on {@code nodes}: in every configuration that any node uses, a
     * quorum has lost nothing or has been readmitted since. Once any node is admitted, only admitted nodes count,
     * because the others add no availability. Also, one of the initial members must remember the group, even if it has
     * left: their settings name only each other, so with empty disks they would bootstrap a second group
     * (docs/internals/mechanisms/consensus.md#disk-loss).
     */
    public boolean toleratesLossOf(Set<NodeId> nodes) {
        Set<NodeId> without = new HashSet<>(beforeLoss.keySet());
        without.addAll(nodes);
        if (isAnyAdmitted()) {
            checkers.values().stream()
                    .filter(checker -> !checker.isAdmitted())
                    .forEach(each -> without.add(each.node()));
        }
        boolean isRemembered = !without.containsAll(log.initial().members().keySet());
        return isRemembered
                && Stream.concat(
                                Stream.of(committedConfiguration()),
                                checkers.values().stream().map(NodeInvariants::configuration))
                        .allMatch(any -> {
                            Set<NodeId> left = new HashSet<>(any.members().keySet());
                            left.removeAll(without);
                            return any.isQuorum(left)
                                    && (any.target().isEmpty() || Configuration.isMajority(any.target(), left));
                        });
    }

    /** Returns whether any node is admitted, in which case the group may have had a leader. */
    public boolean isAnyAdmitted() {
        return checkers.values().stream().anyMatch(NodeInvariants::isAdmitted);
    }

    /** Returns whether a node has lost data that it may have acknowledged, and has not been readmitted since. */
    public boolean hasLosses() {
        return !beforeLoss.isEmpty();
    }

    /**
     * Returns whether all other nodes have seen a later incarnation of the storage of {@code node} than {@code start},
     * and have not restarted since.
     */
    public boolean allRememberLaterThan(NodeId node, NodeIncarnation start) {
        return checkers.values().stream()
                .allMatch(checker -> checker.node().equals(node) || checker.hasSeenLaterThan(start));
    }

    /** Returns whether {@code node}, which was started on an old copy of its disk, has detected that it must rejoin. */
    public boolean hasDetectedRollback(NodeId node) {
        NodeInvariants checker = checkers.get(node);
        return checker != null && !lost.contains(node) && checker.wasRejoining();
    }

    /**
     * Returns whether {@code node} has {@code position} on a disk that counts towards a quorum, or had it on one before
     * a loss.
     */
    private boolean countsTowardsQuorum(NodeId node, LogPosition position) {
        NodeInvariants checker = checkers.get(node);
        NodeInvariants former = beforeLoss.get(node);
        return (checker != null && !checker.isRejoining() && checker.holdsDurably(position))
                || (former != null && former.holdsDurably(position));
    }

    /**
     * Returns whether {@code node} has {@code position} on its disk, whether or not that counts, or had it on one that
     * did.
     */
    boolean hasOnDisk(NodeId node, LogPosition position) {
        NodeInvariants checker = checkers.get(node);
        return countsTowardsQuorum(node, position) || (checker != null && checker.holdsDurably(position));
    }

    /** Returns whether {@code node} has been in a term later than {@code term}, and so may have replaced entries. */
    boolean hasLeftTerm(long term, NodeId node) {
        NodeInvariants checker = checkers.get(node);
        NodeInvariants former = beforeLoss.get(node);
        return (checker != null && checker.term() > term) || (former != null && former.term() > term);
    }

    /** Returns the last position on the disk of {@code node}. */
    LogPosition durableLastOf(NodeId node) {
        NodeInvariants checker = checkers.get(node);
        return checker == null ? LogPosition.ZERO : checker.durableLast();
    }

    /** Returns the checker of {@code node}; null if it has never started. */
    @Nullable
    NodeInvariants checkerOf(NodeId node) {
        return checkers.get(node);
    }

    boolean hasCommittedEntryOf(long term) {
        return log.hasCommittedEntryOf(term);
    }

    LeaderInvariants leaders() {
        return leaders;
    }

    ReconfigurationInvariants changes() {
        return changes;
    }

    void countCompaction() {
        compactionCount++;
    }

    void countInstallation() {
        installationCount++;
    }

    /** Returns the number of terms that have had a leader. */
    public int leaderCount() {
        return leaders.leaderCount();
    }

    /** Returns the number of entries known to be committed. */
    public int committedCount() {
        return log.committedCount();
    }

    /** Returns how often a node compacted its log after its own snapshot. */
    public int compactionCount() {
        return compactionCount;
    }

    /** Returns the number of committed configurations. */
    public int reconfigurationCount() {
        return log.reconfigurationCount();
    }

    /** Returns the newest configuration that is known to be committed. */
    public Configuration committedConfiguration() {
        return log.configuration();
    }

    /** Returns how often a node installed a snapshot from its leader. */
    public int installationCount() {
        return installationCount;
    }
}
