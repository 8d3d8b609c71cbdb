package org.uitto.testkit.internal.invariants;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.core.Progress;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.internal.LogView;
import org.uitto.testkit.internal.invariants.ReconfigurationInvariants.InvariantSink;

/** The invariants of leaders (paper Figure 3: Election Safety), and of their view of their followers. */
final class LeaderInvariants {
    private final RaftInvariants group;
    private final GroupLog groupLog;
    private final InvariantSink sink;
    private final Map<Long, NodeId> leaders = new HashMap<>();

    LeaderInvariants(RaftInvariants group, GroupLog groupLog, InvariantSink sink) {
        this.group = group;
        this.groupLog = groupLog;
        this.sink = sink;
    }

    /** Returns the number of terms that have had a leader. */
    int leaderCount() {
        return leaders.size();
    }

    /** Returns the leader of {@code term}, if it had one. */
    Optional<NodeId> leaderOf(long term) {
        return Optional.ofNullable(leaders.get(term));
    }

    /** Returns the last term that {@code node} has led; 0 if there is none. */
    long lastTermOf(NodeId node) {
        return leaders.entrySet().stream()
                .filter(led -> led.getValue().equals(node))
                .mapToLong(Map.Entry::getKey)
                .max()
                .orElse(0);
    }

    boolean hasLeaderAfter(long term) {
        return leaders.keySet().stream().anyMatch(led -> led > term);
    }

    /** Checks a node that is leader after a transition; {@code now} is its log. */
    void checkLeader(NodeInvariants node, Leader leader, RoleState before, LogView now) {
        boolean isNew = !(before instanceof Leader);
        checkSingleChange(node.node(), leader, now);
        sink.require(
                !isNew || mayBeElected(node, now, leader.commitIndex()),
                "A node that is not a voter was elected leader",
                node.node(),
                leader);
        NodeId other = leaders.putIfAbsent(leader.term(), node.node());
        // Paper §5.4.2 and Figure 8: entries of earlier terms are committed only together with a later entry.
        sink.require(
                isNew
                        || leader.commitIndex() == before.commitIndex()
                        || now.termAt(leader.commitIndex()) == leader.term(),
                "A leader committed an entry of an earlier term by counting replicas",
                node.node(),
                before,
                leader);
        sink.require(
                other == null || other.equals(node.node()),
                "Election Safety",
                leader.term(),
                node.node(),
                String.valueOf(other));
        if (isNew) {
            groupLog.checkLeaderCompleteness(node.node(), leader.term(), now);
        }
        leader.progress().forEach((peer, progress) -> {
            // The progress of a rejoining node only tells the leader what to send next.
            if (progress.counts() && !isRemoved(peer, leader, now)) {
                checkMatchIndex(node.node(), leader, peer, progress, now);
            }
        });
    }

    /** Such a node is in no quorum, and may delete its log before the leader's next heartbeat drops its progress. */
    private static boolean isRemoved(NodeId peer, Leader leader, LogView now) {
        return now.configurationIndex() <= leader.commitIndex()
                && now.configurationAt(Long.MAX_VALUE)
                        .filter(members -> !members.isMember(peer))
                        .isPresent();
    }

    private void checkMatchIndex(NodeId node, Leader leader, NodeId peer, Progress progress, LogView now) {
        LogPosition matched = progress.matchIndex() < now.base().index()
                ? LogPosition.ZERO // All that is known of compacted entries is that they were committed.
                : now.positionAt(progress.matchIndex());
        sink.require(
                matched.index() == 0 || group.hasLeftTerm(leader.term(), peer) || group.hasOnDisk(peer, matched),
                "A leader's matchIndex covers an entry that the follower does not have on disk",
                node,
                leader.term(),
                peer,
                matched,
                progress,
                group.durableLastOf(peer));
    }

    /** Checks that there is one membership change at a time (paper §6). */
    private void checkSingleChange(NodeId node, Leader leader, LogView now) {
        long uncommitted = 0;
        for (long index = leader.commitIndex() + 1; index <= now.configurationIndex(); index++) {
            uncommitted += now.configurationIndex() == index
                            || !now.configurationAt(index).equals(now.configurationAt(index - 1))
                    ? 1
                    : 0;
        }
        boolean ofThisTerm = now.configurationIndex() >= leader.noOpIndex() && !endsWithRaise(now);
        sink.require(
                uncommitted <= 1 || !ofThisTerm,
                "A leader has more than one uncommitted configuration",
                node,
                leader.term(),
                leader.commitIndex(),
                now.configurationIndex());
    }

    /** Returns whether the newest configuration changes nothing but an old protocol version. */
    private static boolean endsWithRaise(LogView log) {
        return log.configurationAt(log.configurationIndex() - 1)
                .filter(before -> before.version() < ProtocolVersion.OLDEST)
                .map(before -> before.speaking(ProtocolVersion.OLDEST))
                .equals(log.configurationAt(Long.MAX_VALUE));
    }

    /**
     * Returns whether the node is a voter in the newest configuration, is about to become one, or is a voter in the
     * previous configuration while the newest is not known to be committed.
     */
    private boolean mayBeElected(NodeInvariants node, LogView now, long commitIndex) {
        long newest = now.configurationIndex();
        return isVoter(node.node(), now, newest)
                || (newest > commitIndex
                        && endsWithRaise(now)
                        && now.configurations().anyMatch(each -> each.isVoter(node.node())))
                || node.configuration().target().contains(node.node())
                || (newest > commitIndex && isVoter(node.node(), now, newest - 1));
    }

    private boolean isVoter(NodeId node, LogView now, long index) {
        return now.configurationAt(index).orElse(groupLog.initial()).isVoter(node);
    }
}
