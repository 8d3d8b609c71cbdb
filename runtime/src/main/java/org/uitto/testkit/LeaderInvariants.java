package org.uitto.testkit;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.core.Progress;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.testkit.ChangeInvariants.Judge;

/** What must hold of whoever leads (paper Figure 3: Election Safety), and of what it believes its followers to have. */
final class LeaderInvariants {
    private final RaftInvariants group;
    private final GroupLog groupLog;
    private final Judge judge;
    private final Map<Long, NodeId> leaders = new HashMap<>();

    LeaderInvariants(RaftInvariants group, GroupLog groupLog, Judge judge) {
        this.group = group;
        this.groupLog = groupLog;
        this.judge = judge;
    }

    /** How many terms have had a leader. */
    int leaderCount() {
        return leaders.size();
    }

    /** The leader of {@code term}, if it had one. */
    Optional<NodeId> leaderOf(long term) {
        return Optional.ofNullable(leaders.get(term));
    }

    /** {@code node} leads after a decision; {@code now} is its log. */
    void leads(NodeInvariants node, Leader leader, RoleState before, LogView now) {
        boolean isNew = !(before instanceof Leader);
        reconfigures(node.node(), leader, now);
        judge.require(
                !isNew || mayBeElected(node, now, leader.commitIndex()),
                "Only a voter is elected",
                node.node(),
                leader);
        NodeId other = leaders.putIfAbsent(leader.term(), node.node());
        // Paper §5.4.2 and Figure 8: what an older term's leader has left is committed with what comes behind it.
        judge.require(
                isNew
                        || leader.commitIndex() == before.commitIndex()
                        || now.termAt(leader.commitIndex()) == leader.term(),
                "Only an entry of the leader's term is committed by counting",
                node.node(),
                before,
                leader);
        judge.require(
                other == null || other.equals(node.node()),
                "Election Safety",
                leader.term(),
                node.node(),
                String.valueOf(other));
        if (isNew) {
            groupLog.isCompleteOn(node.node(), leader.term(), now);
        }
        leader.progress().forEach((peer, progress) -> {
            if (progress.counts()) { // What a newcomer stores only tells the leader what to send next.
                believes(node.node(), leader, peer, progress, now);
            }
        });
    }

    private void believes(NodeId node, Leader leader, NodeId peer, Progress progress, LogView now) {
        LogPosition matched = progress.matchIndex() < now.base().index()
                ? LogPosition.ZERO // Of what is compacted nobody can say more than that it was committed.
                : now.positionAt(progress.matchIndex());
        judge.require(
                matched.index() == 0 || group.hasGoneOnFrom(leader.term(), peer) || group.hasOnDisk(peer, matched),
                "matchIndex is durable at the follower",
                node,
                leader.term(),
                peer,
                matched,
                progress,
                group.durableLastOf(peer));
    }

    /** One change at a time (paper §6), and whoever leads is, or was before, one of those who decide. */
    private void reconfigures(NodeId node, Leader leader, LogView now) {
        long uncommitted = 0;
        for (long index = leader.commitIndex() + 1; index <= now.configurationIndex(); index++) {
            uncommitted += now.configurationIndex() == index
                            || !now.configurationAt(index).equals(now.configurationAt(index - 1))
                    ? 1
                    : 0;
        }
        boolean ofThisTerm = now.configurationIndex() >= leader.noOpIndex();
        judge.require(
                uncommitted <= 1 || !ofThisTerm,
                "At most one configuration is uncommitted",
                node,
                leader.term(),
                leader.commitIndex(),
                now.configurationIndex());
    }

    /**
     * A voter by the newest configuration, or by the one before as long as the newest is not known to be committed, or one that
     * is to become a voter.
     */
    private boolean mayBeElected(NodeInvariants node, LogView now, long commitIndex) {
        long newest = now.configurationIndex();
        return isVoter(node.node(), now, newest)
                || node.configuration().target().contains(node.node())
                || (newest > commitIndex && isVoter(node.node(), now, newest - 1));
    }

    private boolean isVoter(NodeId node, LogView now, long index) {
        return now.configurationAt(index).orElse(groupLog.initial()).isVoter(node);
    }
}
