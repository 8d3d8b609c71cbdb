package org.uitto.testkit.internal.invariants;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.core.Transition;
import org.uitto.core.Transition.Outbound;
import org.uitto.log.Configuration;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.internal.invariants.ReconfigurationInvariants.InvariantSink;
import org.uitto.testkit.internal.support.SimulatedCorruption;
import org.uitto.testkit.internal.world.SimulatedFault;

/**
 * Checks the transitions and messages of one incarnation of a node, in particular that no message depends on state that
 * is not durable yet.
 */
public final class NodeInvariants implements NodeObserver {
    private final RaftInvariants group;
    private final GroupLog groupLog;
    private final InvariantSink sink;
    private final NodeId node;
    private final Set<NodeIncarnation> seenIncarnations = new HashSet<>();
    private TermAndVote durable = TermAndVote.INITIAL;
    private LogPosition durableLast = LogPosition.ZERO;
    private long term;
    private long writeCount;
    private long admittedByWrite = Long.MAX_VALUE;
    private boolean isRejoining;
    private boolean wasRejoining;
    private boolean isAdmitted; // Only once that is durable.
    private long ledTerm;
    private @Nullable PeerMessage arrived;
    private @Nullable LogView log;

    NodeInvariants(RaftInvariants group, GroupLog groupLog, InvariantSink sink, NodeId node) {
        this.group = group;
        this.groupLog = groupLog;
        this.sink = sink;
        this.node = node;
    }

    /**
     * Carries over the durable state of the previous incarnation, which is all that is known until the log has been
     * recovered.
     */
    void inheritFrom(NodeInvariants before) {
        durable = before.durable;
        durableLast = before.durableLast;
        log = before.log;
        isRejoining = before.isRejoining;
        isAdmitted = before.isAdmitted;
        term = Long.MAX_VALUE; // The recovered term is unknown until then.
    }

    NodeId node() {
        return node;
    }

    /** Returns the last position that the node's disk has confirmed. */
    LogPosition durableLast() {
        return durableLast;
    }

    /** Returns the node's term; {@code Long.MAX_VALUE} until its log has been recovered. */
    long term() {
        return term;
    }

    /** Returns whether the node is durably admitted, so that its votes and acknowledgements count. */
    boolean isAdmitted() {
        return isAdmitted;
    }

    boolean isRejoining() {
        return isRejoining;
    }

    /** Returns whether the node has been rejoining at any time in this incarnation. */
    boolean wasRejoining() {
        return wasRejoining;
    }

    /** Returns whether the node has seen a later incarnation of the same storage than {@code start}. */
    boolean hasSeenLaterThan(NodeIncarnation start) {
        return seenIncarnations.stream().anyMatch(later -> later.isLaterThan(start));
    }

    @Override
    public void onStarted(RoleState initial, LogView recovered) {
        log = recovered;
        term = initial.term();
        isRejoining = initial instanceof Newcomer;
        wasRejoining = isRejoining;
        isAdmitted = !isRejoining;
        if (!isRejoining) {
            group.onRecovered(node, recovered.last());
        }
        sink.require(
                initial.commitIndex() >= recovered.base().index(),
                "A node started with a commit index below its snapshot",
                node,
                recovered.base(),
                initial);
        sink.require(
                initial.current().term() >= durable.term(),
                "A node restarted with a lower term than it had stored",
                node,
                durable,
                initial);
        sink.require(
                initial.current().term() > durable.term()
                        || durable.votedFor().isEmpty()
                        || durable.equals(initial.current()),
                "A node lost its stored vote in a restart",
                node,
                durable,
                initial);
        durable = initial.current();
        durableLast = recovered.last();
    }

    @Override
    public void onRefused(String reason, Throwable cause) {
        checkHaltCause(reason, cause);
    }

    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        checkHaltCause(reason, cause);
    }

    private void checkHaltCause(String reason, Throwable cause) {
        boolean isInjectedFault = false;
        for (Throwable each = cause; each != null && !isInjectedFault; each = each.getCause()) {
            isInjectedFault = each instanceof SimulatedFault || each instanceof SimulatedCorruption;
        }
        if (!isInjectedFault) {
            group.violated(new AssertionError(node + " halted: " + reason, cause));
        }
    }

    @Override
    public void onDurable(Persisted persisted) {
        durableLast = persisted.last();
        durable = persisted.saved();
        if (persisted.writeNumber() >= admittedByWrite) {
            isAdmitted = true;
            group.onCaughtUp(node); // It has caught up with everything that it may have acknowledged.
        }
    }

    @Override
    public void onInput(RaftInput input) {
        arrived = null;
        if (input instanceof PeerEnvelope envelope) {
            arrived = envelope.message();
        }
    }

    /** Not called for messages that arrive during log recovery, whose incarnations the node does not remember. */
    @Override
    public void onReceived(PeerEnvelope envelope) {
        seenIncarnations.add(envelope.start());
    }

    /**
     * Checks that a follower acknowledges no more than the request covers. Later entries in its log may differ from the
     * leader's, even if they are durable.
     */
    private void checkAcknowledgedRange(AppendEntries request, Transition transition, LogView now) {
        long covered = Math.max(request.lastIndex(), now.base().index()); // Compacted entries are committed.
        for (Outbound outbound : transition.sendOnceDurable()) {
            boolean holds = !(outbound.message() instanceof AppendEntriesReply reply
                            && reply.outcome() instanceof Matched matched)
                    || matched.matchIndex() <= covered;
            sink.require(
                    holds,
                    "A follower acknowledged entries beyond those of the AppendEntries request",
                    node,
                    request,
                    outbound);
        }
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView now) {
        if (arrived instanceof AppendEntries request) {
            checkAcknowledgedRange(request, transition, now);
        }
        RoleState next = transition.next();
        writeCount += transition.writes().isEmpty() ? 0 : 1;
        if (isRejoining != next instanceof Newcomer) {
            isRejoining = next instanceof Newcomer;
            wasRejoining = true;
            admittedByWrite = isRejoining ? Long.MAX_VALUE : writeCount;
            transition.writes().forEach(this::checkAdmission);
        }
        term = next.term();
        sink.require(next.term() >= before.term(), "A node's term decreased", node, before, next);
        sink.require(next.commitIndex() >= before.commitIndex(), "A node's commitIndex decreased", node, before, next);
        sink.require(
                next.commitIndex() <= now.last().index(),
                "A node's commitIndex is beyond the end of its log",
                node,
                next,
                now.last());
        sink.require(
                next.term() > before.term()
                        || before.current().votedFor().isEmpty()
                        || next.current().equals(before.current()),
                "A node changed its vote within a term",
                node,
                before,
                next);
        transition.writes().forEach(this::recordMutation);
        groupLog.checkCompaction(node, next, now);
        if (before instanceof Leader leading) {
            group.changes().checkLeaderStep(node, leading, transition, now);
        }
        if (next instanceof Leader leader) {
            ledTerm = leader.term();
            group.leaders().checkLeader(this, leader, before, now);
        }
        long known = Math.max(before.commitIndex(), now.base().index()); // Earlier entries came with a snapshot.
        for (long index = known + 1; index <= next.commitIndex(); index++) {
            groupLog.checkCommit(node, now.positionAt(index), next, now, lastBefore(transition, now));
        }
    }

    /**
     * Checks that a storage that replaces an admitted one is admitted only by a committed entry; see
     * docs/internals/mechanisms/consensus.md#disk-loss.
     */
    private void checkAdmission(LogMutation mutation) {
        if (mutation instanceof StorageSaved saved && saved.value().admitted()) {
            sink.require(
                    !group.hasLostAdmission(node)
                            || groupLog.hasNamed(saved.value().own()),
                    "A node with a replaced disk regained its vote without a log entry that admits that disk",
                    node,
                    saved);
        }
    }

    private void recordMutation(LogMutation mutation) {
        switch (mutation) {
            case EntriesAppended appended -> groupLog.checkAppend(node, appended);
            case PrefixCompacted _ -> group.countCompaction();
            case SnapshotInstalled _ -> group.countInstallation();
            case LogMutation.Started _,
                    LogMutation.StorageSaved _,
                    LogMutation.TermAndVoteSaved _,
                    LogMutation.LogDiscarded _ -> {}
        }
    }

    /** Returns the end of the log before the transition. */
    private long lastBefore(Transition transition, LogView now) {
        return transition.writes().stream()
                .filter(EntriesAppended.class::isInstance)
                .mapToLong(mutation -> ((EntriesAppended) mutation).prev().index())
                .findFirst()
                .orElse(now.last().index());
    }

    /** Returns the latest configuration in the node's log. */
    Configuration configuration() {
        return Optional.ofNullable(log)
                .flatMap(known -> known.configurationAt(Long.MAX_VALUE))
                .orElse(groupLog.initial());
    }

    /** Returns whether the node has an entry on its disk. */
    boolean holdsDurably(LogPosition position) {
        return log != null && durableLast.index() >= position.index() && groupLog.isIn(log, position);
    }

    /** Checks that a follower acknowledges the entry of that term's leader, and not another entry in its own log. */
    private void checkAcknowledgedEntry(long ofTerm, long matchIndex) {
        NodeInvariants leader = group.checkerOf(group.leaders().leaderOf(ofTerm).orElse(node));
        LogView own = log;
        if (leader == null || leader.log == null || own == null || leader.ledTerm != ofTerm) {
            return; // The leader has crashed since, possibly before its own copy was durable.
        } else if (leader.term != ofTerm || term != ofTerm) {
            return; // One of them is in a later term, and its log may have changed.
        }
        boolean known =
                matchIndex >= own.base().index() && matchIndex <= own.last().index();
        sink.require(
                !known || groupLog.isIn(leader.log, own.positionAt(matchIndex)),
                "A follower acknowledged an entry that is not in the leader's log",
                node,
                ofTerm,
                matchIndex);
    }

    /** Checks a message that the node is about to send. */
    public void checkOutgoing(PeerMessage message) {
        sink.require(
                durable.term() >= message.term(),
                "A node sent a message before its term was on disk",
                node,
                message,
                durable);
        switch (message) {
            case AppendEntriesReply reply
            when reply.outcome() instanceof Matched matched -> {
                // An entry that was acknowledged in an earlier term may have been replaced since, in the same
                // write that stored it.
                sink.require(
                        reply.term() < term || matched.matchIndex() <= durableLast.index(),
                        "A follower acknowledged an entry before it was on disk",
                        node,
                        matched,
                        durableLast);
                checkAcknowledgedEntry(reply.term(), matched.matchIndex());
            }
            case RequestVoteReply vote
            when vote.granted() -> {
                sink.require(
                        !isRejoining, "A node voted while it was still rejoining after a loss of data", node, vote);
                sink.require(
                        durable.term() > vote.term()
                                || (durable.term() == vote.term()
                                        && durable.votedFor().isPresent()),
                        "A node granted a vote before the vote was on disk",
                        node,
                        vote,
                        durable);
            }
            case RequestVote request ->
                sink.require(
                        durable.term() > request.term()
                                || (durable.term() == request.term()
                                        && durable.votedFor()
                                                .filter(node::equals)
                                                .isPresent()),
                        "A candidate requested votes before its own vote was on disk",
                        node,
                        request,
                        durable);
            case AppendEntriesReply _,
                    RequestVoteReply _,
                    PeerMessage.RequestPreVote _,
                    PeerMessage.RequestPreVoteReply _,
                    PeerMessage.AppendEntries _,
                    PeerMessage.InstallSnapshot _,
                    PeerMessage.Heartbeat _,
                    PeerMessage.HeartbeatReply _,
                    PeerMessage.TimeoutNow _,
                    PeerMessage.Hello _,
                    PeerMessage.HelloReply _ -> {}
        }
    }
}
