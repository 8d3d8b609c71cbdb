package org.uitto.testkit;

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
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.TermAndVote;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.ChangeInvariants.InvariantSink;

/** Checks what one node does, from one start to its end, and what it says before its disk knows it. */
final class NodeInvariants implements NodeObserver {
    private final RaftInvariants group;
    private final GroupLog groupLog;
    private final InvariantSink judge;
    private final NodeId node;
    private final Set<NodeIncarnation> heard = new HashSet<>();
    private TermAndVote durable = TermAndVote.INITIAL;
    private LogPosition durableLast = LogPosition.ZERO;
    private long term;
    private long writeCount;
    private long admittedByWrite = Long.MAX_VALUE;
    private boolean isNewcomer;
    private boolean wasNewcomer;
    private boolean hasSay; // And has it on disk.
    private long ledTerm;
    private @Nullable PeerMessage arrived;
    private @Nullable LogView log;

    NodeInvariants(RaftInvariants group, GroupLog groupLog, InvariantSink judge, NodeId node) {
        this.group = group;
        this.groupLog = groupLog;
        this.judge = judge;
        this.node = node;
    }

    /** Goes on from an earlier start. What was durable stays so, and until the log is read back that is all there is to know. */
    void continues(NodeInvariants before) {
        durable = before.durable;
        durableLast = before.durableLast;
        log = before.log;
        isNewcomer = before.isNewcomer;
        hasSay = before.hasSay;
        term = Long.MAX_VALUE; // Nobody knows until then which term it has forgotten.
    }

    NodeId node() {
        return node;
    }

    /** The last position on its disk, as far as it was told. */
    LogPosition durableLast() {
        return durableLast;
    }

    /** Its term; the largest there is until its log is read back. */
    long term() {
        return term;
    }

    /** Whether its word counts, and its disk knows that. */
    boolean hasSay() {
        return hasSay;
    }

    boolean isNewcomer() {
        return isNewcomer;
    }

    /** Whether it was a newcomer at any time since its start. */
    boolean wasNewcomer() {
        return wasNewcomer;
    }

    /** Whether it has heard of a start of this data after {@code start}. */
    boolean hasHeardLaterThan(NodeIncarnation start) {
        return heard.stream().anyMatch(later -> later.isLaterThan(start));
    }

    @Override
    public void onStarted(RoleState initial, LogView recovered) {
        log = recovered;
        term = initial.term();
        isNewcomer = initial instanceof Newcomer;
        wasNewcomer = isNewcomer;
        hasSay = !isNewcomer;
        if (!isNewcomer) {
            group.hasReadBack(node, recovered.last());
        }
        judge.require(
                initial.commitIndex() >= recovered.base().index(),
                "A node began with less committed than its snapshot has",
                node,
                recovered.base(),
                initial);
        judge.require(
                initial.current().term() >= durable.term(), "A durable term was forgotten", node, durable, initial);
        judge.require(
                initial.current().term() > durable.term()
                        || durable.votedFor().isEmpty()
                        || durable.equals(initial.current()),
                "A durable vote was forgotten",
                node,
                durable,
                initial);
        durable = initial.current();
        durableLast = recovered.last();
    }

    @Override
    public void onRefused(String reason, Throwable cause) {
        blame(reason, cause);
    }

    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        blame(reason, cause);
    }

    private void blame(String reason, Throwable cause) {
        boolean byTheDisk = false;
        for (Throwable each = cause; each != null && !byTheDisk; each = each.getCause()) {
            byTheDisk = each instanceof SimulatedFault || each instanceof SimulatedDamage;
        }
        if (!byTheDisk) {
            group.violated(new AssertionError(node + " halted: " + reason, cause));
        }
    }

    @Override
    public void onDurable(Persisted persisted) {
        durableLast = persisted.last();
        durable = persisted.saved();
        if (persisted.writeNumber() >= admittedByWrite) {
            hasSay = true;
            group.hasMadeGood(node); // It has caught up with whatever it can have promised.
        }
    }

    @Override
    public void onInput(RaftInput input) {
        arrived = null;
        if (input instanceof PeerEnvelope envelope) {
            arrived = envelope.message();
        }
    }

    /** Not what comes while the node reads its log: that it hears of is for those who remember it. */
    @Override
    public void onReceived(PeerEnvelope envelope) {
        heard.add(envelope.start());
    }

    /** Entries that follow in the follower's log may be others than the leader's, however durable they are. */
    private void proves(AppendEntries request, Transition transition, LogView now) {
        long proved = Math.max(request.lastIndex(), now.base().index()); // What is compacted is committed.
        for (Outbound outbound : transition.sendOnceDurable()) {
            boolean holds = !(outbound.message() instanceof AppendEntriesReply reply
                            && reply.outcome() instanceof Matched matched)
                    || matched.matchIndex() <= proved;
            judge.require(holds, "Only what a request has proved is acknowledged", node, request, outbound);
        }
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView now) {
        if (arrived instanceof AppendEntries request) {
            proves(request, transition, now);
        }
        RoleState next = transition.next();
        writeCount += transition.writes().isEmpty() ? 0 : 1;
        if (isNewcomer != next instanceof Newcomer) {
            isNewcomer = next instanceof Newcomer;
            wasNewcomer = true;
            admittedByWrite = isNewcomer ? Long.MAX_VALUE : writeCount;
            transition.writes().forEach(this::admitted);
        }
        term = next.term();
        judge.require(next.term() >= before.term(), "Terms never decrease", node, before, next);
        judge.require(next.commitIndex() >= before.commitIndex(), "commitIndex never decreases", node, before, next);
        judge.require(
                next.commitIndex() <= now.last().index(), "Only entries can be committed", node, next, now.last());
        judge.require(
                next.term() > before.term()
                        || before.current().votedFor().isEmpty()
                        || next.current().equals(before.current()),
                "A vote is given once in a term",
                node,
                before,
                next);
        transition.writes().forEach(this::appended);
        groupLog.checkCompaction(node, next, now);
        if (before instanceof Leader leading) {
            group.changes().checkLeaderStep(node, leading, transition, now);
        }
        if (next instanceof Leader leader) {
            ledTerm = leader.term();
            group.leaders().checkLeader(this, leader, before, now);
        }
        long known = Math.max(before.commitIndex(), now.base().index()); // The rest came with a snapshot.
        for (long index = known + 1; index <= next.commitIndex(); index++) {
            groupLog.checkCommit(node, now.positionAt(index), next, now, lastBefore(transition, now));
        }
    }

    /** In the place of a storage that had a say another has one once an entry is committed that says so, see docs/internals/mechanisms/storages.md. */
    private void admitted(LogMutation mutation) {
        if (mutation instanceof StorageSaved saved && saved.value().admitted()) {
            judge.require(
                    !group.hasLostSayOf(node) || groupLog.hasNamed(saved.value().own()),
                    "A storage in the place of another is admitted by the log",
                    node,
                    saved);
        }
    }

    private void appended(LogMutation mutation) {
        if (mutation instanceof EntriesAppended appended) {
            groupLog.checkAppend(node, appended);
        } else if (mutation instanceof PrefixCompacted) {
            group.hasCompacted();
        } else if (mutation instanceof SnapshotInstalled) {
            group.hasInstalled();
        }
    }

    /** Where the log ended when the decision was taken. */
    private long lastBefore(Transition transition, LogView now) {
        return transition.writes().stream()
                .filter(EntriesAppended.class::isInstance)
                .mapToLong(mutation -> ((EntriesAppended) mutation).prev().index())
                .findFirst()
                .orElse(now.last().index());
    }

    /** Who takes part, as its log says. */
    Configuration configuration() {
        return Optional.ofNullable(log)
                .flatMap(known -> known.configurationAt(Long.MAX_VALUE))
                .orElse(groupLog.initial());
    }

    /** Whether it has an entry on its disk. */
    boolean holdsDurably(LogPosition position) {
        return log != null && durableLast.index() >= position.index() && groupLog.isIn(log, position);
    }

    /** What a follower acknowledges is what the leader of that term has there, not whatever follows in its own log. */
    private void acknowledges(long ofTerm, long matchIndex) {
        NodeInvariants leader = group.witnessOf(group.leaders().leaderOf(ofTerm).orElse(node));
        LogView own = log;
        if (leader == null || leader.log == null || own == null || leader.ledTerm != ofTerm) {
            return; // It has died since, perhaps before its own disk had what the others already have.
        } else if (leader.term != ofTerm || term != ofTerm) {
            return; // One of them has gone on, and may have another log by now.
        }
        boolean known =
                matchIndex >= own.base().index() && matchIndex <= own.last().index();
        judge.require(
                !known || groupLog.isIn(leader.log, own.positionAt(matchIndex)),
                "An acknowledged entry is the leader's",
                node,
                ofTerm,
                matchIndex);
    }

    /** Checks what the node is about to say. */
    void says(PeerMessage message) {
        judge.require(
                durable.term() >= message.term(), "A term is durable before it is told of", node, message, durable);
        if (message instanceof AppendEntriesReply reply && reply.outcome() instanceof Matched matched) {
            // What it said in a term that it has left may have been replaced since, in one write with what it was.
            judge.require(
                    reply.term() < term || matched.matchIndex() <= durableLast.index(),
                    "An acknowledged entry is durable",
                    node,
                    matched,
                    durableLast);
            acknowledges(reply.term(), matched.matchIndex());
        } else if (message instanceof RequestVoteReply vote && vote.granted()) {
            judge.require(!isNewcomer, "A newcomer has no vote", node, vote);
            judge.require(
                    durable.term() > vote.term()
                            || (durable.term() == vote.term()
                                    && durable.votedFor().isPresent()),
                    "A vote is durable before it is given",
                    node,
                    vote,
                    durable);
        } else if (message instanceof RequestVote request) {
            judge.require(
                    durable.term() > request.term()
                            || (durable.term() == request.term()
                                    && durable.votedFor().filter(node::equals).isPresent()),
                    "A candidate's own vote is durable before it asks for others",
                    node,
                    request,
                    durable);
        }
    }
}
