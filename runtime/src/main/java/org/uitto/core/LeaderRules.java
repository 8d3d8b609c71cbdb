package org.uitto.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.uitto.core.Consequence.DiskStalled;
import org.uitto.core.Consequence.ReadsConfirmed;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.Stored;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition.ElectionTimer;
import org.uitto.core.Transition.Outbound;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.Payloads;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.internal.TermAndVote;

/**
 * The rules of a leader, in the order of the paper's Figure 2, "Leaders": it shows that it leads, appends what it is given, sends each follower
 * what it lacks, and commits what a quorum has (§5.3, §5.4). Its first entry is appended where it is elected, in {@link CandidateRules}.
 *
 * <p>Sending entries is a rule of its own, {@link #replicate()}, to be followed after every other: what has gathered in the
 * log meanwhile then leaves as one batch.
 *
 * <p>What the figure does not have stands elsewhere: {@link ReadRules}, {@link MemberRules}, {@link TransferRules}, {@link LeaderRejoinRules},
 * {@link QuiescenceRules}.
 */
public final class LeaderRules extends Rules<Leader> {
    /** How many batches a message has at most: each takes some bytes more than its entries, for which a message has little room. */
    private static final int MAX_BATCHES = 1_000;

    /** For how many of the longest election timeouts a leader goes on with a disk that finishes nothing. */
    private static final int DISK_STALL_TIMEOUTS = 2;

    /** The rules for a leader in {@code state}. */
    public LeaderRules(NodeView node, Leader state, long nowNanos) {
        super(node, state, nowNanos);
    }

    /** Figure 2, Leaders 1: time to show that it is alive, to look after what got lost, and to ask itself whether it still leads. */
    public Transition onHeartbeatTick() {
        if (!node.configuration().isQuorum(membership(state).answering()) || hasStalledDisk()) {
            return makingWay();
        }
        Map<NodeId, Progress> progress = new HashMap<>(state.progress());
        progress.replaceAll((peer, each) -> each.isOverdue(node.limits(), nowNanos) ? each.resent() : each);
        boolean idle = state.durableIndex() == node.log().last().index();
        Leader onItsDisk = idle ? state.withDisk(state.durableIndex(), nowNanos) : state;
        Leader next = transfers(onItsDisk.withProgress(progress)).unlessInVain();
        Transition ticked = membership(next).isLeaving()
                ? leaving(next)
                : members().goingOn(transfers(next).told(Transition.to(next)));
        return members().lettingGo(identifying(ticked).sendNow(heartbeats(next, false)));
    }

    /** Thesis §6.2: a leader that can't reach a quorum makes way, so that its clients look elsewhere. */
    private Transition makingWay() {
        Transition follower = Transition.to(asFollower()).timer(ElectionTimer.RESTART);
        return hasStalledDisk()
                ? follower.following(new DiskStalled(nowNanos - state.disk().atNanos(), state.durableIndex()))
                : follower;
    }

    /**
     * Whether its own disk has finished nothing for so long that it had better not lead: its followers may be the quorum
     * without it, but then the group bears the loss of none of them.
     */
    boolean hasStalledDisk() {
        return !node.isQuorumAlone() // Then it has nobody to make way for.
                && state.durableIndex() < node.log().last().index()
                && nowNanos - state.disk().atNanos()
                        >= DISK_STALL_TIMEOUTS * node.limits().electionTimeoutMaxNanos();
    }

    /** This node has itself been late by so much, and may not have seen yet what its disk has finished. */
    public Transition onLate(long lateNanos) {
        long diskAtNanos = Math.min(nowNanos, state.disk().atNanos() + lateNanos);
        return Transition.to(state.withDisk(state.durableIndex(), diskAtNanos));
    }

    private List<Outbound> heartbeats(Leader leader, boolean awaited) {
        return leader.progress().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(peer -> new Outbound(
                        peer.getKey(), heartbeat(leader, peer.getValue().matchIndex(), awaited)))
                .toList();
    }

    private Heartbeat heartbeat(Leader leader, long matchIndex, boolean awaited) {
        return new Heartbeat(
                leader.term(),
                node.self(),
                Math.min(leader.commitIndex(), matchIndex),
                leader.reads().started(),
                awaited);
    }

    @Override
    public Transition onHeartbeatReply(HeartbeatReply reply) {
        Progress known = state.progress().get(reply.from());
        if (known == null) {
            return Transition.to(state);
        } else if (!membership(state).counts(reply.from(), known)) {
            return Transition.to(readmission().recalled(reply.from(), known));
        }
        return advanced(state.withProgress(reply.from(), known.heardAt(nowNanos).answered(reply.round())));
    }

    /** Figure 2, Leaders 2: appends what clients have asked for to its own log. They are answered once it is applied. */
    public Transition onPropose(Payloads payloads) {
        return appended(node, state, payloads);
    }

    /** With {@code payloads} behind all that the leader's log has. */
    static Transition appended(NodeView node, Leader leader, Payloads payloads) {
        LogPosition last = node.log().last();
        EntryBatch batch = new EntryBatch(new LogPosition(leader.term(), last.index() + 1), payloads);
        return Transition.to(leader).write(new EntriesAppended(last, List.of(batch)));
    }

    /** Its own disk has more of the log. */
    @Override
    Transition persisted(LogPosition last, TermAndVote saved) {
        // By position, not by index: the write may be of an entry that has since been replaced.
        boolean isOurs = last.index() > state.durableIndex() && node.log().contains(last);
        // The identity follows a new group's first entry at once, so that clients know the history of their first
        // commands.
        return isOurs
                ? identifying(members().goingOn(advanced(state.withDisk(last.index(), nowNanos))))
                : Transition.to(state);
    }

    /** Figure 2, Leaders 3: sends each follower what it lacks, from its nextIndex on, as far as its window has room. */
    public Transition replicate() {
        if (!isAnythingToBeSent()) {
            return Transition.to(state);
        }
        Map<NodeId, Progress> progress = new TreeMap<>(state.progress()); // In one order on every machine.
        List<Outbound> messages = new ArrayList<>();
        progress.replaceAll((peer, known) -> replicateTo(peer, known, messages));
        return Transition.to(state.withProgress(progress)).sendNow(messages);
    }

    private boolean isAnythingToBeSent() {
        for (Progress progress : state.progress().values()) {
            if (isToBeSentTo(progress)) {
                return true;
            }
        }
        return false;
    }

    private boolean isToBeSentTo(Progress progress) {
        return progress.hasQuestion(node.log().last().index()) && progress.hasRoom(node.limits());
    }

    private Progress replicateTo(NodeId peer, Progress known, List<Outbound> messages) {
        Progress progress = known;
        long lastIndex = node.log().last().index();
        while (isToBeSentTo(progress)) {
            if (progress.nextIndex() <= node.log().base().index()) {
                return offerSnapshot(peer, progress, messages);
            }
            LogPosition prev = node.log().positionAt(progress.nextIndex() - 1);
            List<EntryBatch> found = node.log()
                    .read(progress.nextIndex(), lastIndex, node.limits().maxAppendBytes());
            List<EntryBatch> batches = found.subList(0, Math.min(found.size(), MAX_BATCHES));
            AppendEntries request = new AppendEntries(state.term(), node.self(), prev, batches, state.commitIndex());
            messages.add(new Outbound(peer, request));
            progress = progress.sent(request.lastIndex(), EntryBatch.lengthBytesOf(batches), nowNanos);
        }
        return progress;
    }

    /** What the follower needs next is compacted: only a snapshot has it (§7). */
    private Progress offerSnapshot(NodeId peer, Progress progress, List<Outbound> messages) {
        SnapshotInfo snapshot = node.log()
                .snapshot()
                .map(StoredSnapshot::info)
                .orElseThrow(() -> new InvariantViolation(node.self() + ": the log begins behind "
                        + node.log().base() + ", but there is no snapshot of what was before"));
        messages.add(new Outbound(peer, new InstallSnapshot(state.term(), node.self(), snapshot)));
        // One message at a time, and again until it is answered, like any probe.
        return progress.probeFrom(progress.nextIndex()).sent(snapshot.position().index(), 0, nowNanos);
    }

    /** Figure 2, Leaders 3: goes forward with a follower that accepts, and back with one that refuses. */
    @Override
    public Transition onAppendEntriesReply(AppendEntriesReply reply) {
        NodeId peer = reply.from();
        Progress known = state.progress().get(peer);
        if (known == null) {
            return Transition.to(state);
        }
        Progress heard = known.heardAt(nowNanos);
        if (reply.outcome() instanceof Matched matched) {
            Progress progress = matched(heard, peer, matched.matchIndex()).acknowledged();
            return members().goingOn(advanced(state.withProgress(peer, progress)));
        } else if (reply.outcome() instanceof Stored stored) {
            Progress progress = matched(heard, peer, stored.lastIndex()).trust(Progress.Trust.NEWCOMER);
            return members().admitting(Transition.to(state.withProgress(peer, progress)), peer);
        }
        Conflict conflict = (Conflict) reply.outcome();
        return readmission().hasForgotten(heard, conflict)
                ? readmission().forgotten(peer)
                : Transition.to(state.withProgress(peer, refused(heard, conflict)));
    }

    private Progress matched(Progress heard, NodeId peer, long index) {
        boolean isBeyond = index > node.log().last().index();
        if (isBeyond && !membership(state).counts(peer, heard)) {
            return heard; // Whoever has no say can say what it likes: its log may be of who knows when.
        } else if (isBeyond) {
            throw new InvariantViolation(
                    node.self() + ": " + peer + " matches up to " + index + " in term " + state.term()
                            + ", beyond the leader's last entry " + node.log().last() + " (Log Matching)");
        }
        return heard.matched(index);
    }

    /** Goes back to where the logs may agree: at most one round trip per conflicting term (§5.3). */
    private Progress refused(Progress progress, Conflict conflict) {
        boolean stale = conflict.prevIndex() <= progress.matchIndex()
                || (progress.mode() == Progress.Mode.PROBE && conflict.prevIndex() != progress.nextIndex() - 1);
        if (stale) {
            return progress;
        }
        long hintIndex = Math.min(conflict.hint().index(), node.log().last().index());
        long commonIndex = node.log().lastIndexUpTo(hintIndex, conflict.hint().term());
        return progress.probeFrom(Math.min(commonIndex + 1, conflict.prevIndex()));
    }

    /** Draws the conclusions of what a follower or its own disk has just answered. */
    private Transition advanced(Leader leader) {
        Leader committed = leader.withCommitIndex(committedBy(leader));
        ReadRules.Answered answered = new ReadRules(node, committed, nowNanos).answered();
        Leader next = committed.withReads(answered.reads());
        Transition transition = transfers(next).told(confirmed(Transition.to(next), answered.ready()));
        if (!answered.startsRound()) {
            return transition;
        }
        // A leader that is a quorum by itself confirms its round on the spot.
        return node.isQuorumAlone() ? alone(next, answered.ready()) : transition.sendNow(heartbeats(next, true));
    }

    private Transition alone(Leader leader, List<Long> alreadyReady) {
        Transition transition = new LeaderRules(node, leader, nowNanos).advanced(leader);
        List<Long> ready = new ArrayList<>(alreadyReady);
        ready.addAll(transition.readsReady());
        return confirmed(transition, ready);
    }

    private static Transition confirmed(Transition transition, List<Long> tickets) {
        return tickets.isEmpty() ? transition : transition.withConsequences(List.of(new ReadsConfirmed(tickets)));
    }

    /** Figure 2, Leaders 4: what a quorum has is committed, if it is of this term (§5.4.2); what is before it comes with it. */
    private long committedBy(Leader leader) {
        long reached = node.configuration().reachedByQuorum(membership(leader)::matchIndex);
        boolean commits = reached > leader.commitIndex() && node.log().termAt(reached) == leader.term();
        return commits ? reached : leader.commitIndex();
    }

    /**
     * Asks whether this node still leads, on behalf of reads that came before now.
     *
     * @param ticket names the reads; comes back in {@link ReadsConfirmed}
     * @param byLease whether the clock may tell (thesis §6.4.1)
     */
    public Transition onReadRequest(long ticket, boolean byLease) {
        ReadRules reads = new ReadRules(node, state, nowNanos);
        return byLease && reads.holdsLease()
                ? confirmed(Transition.to(state), List.of(ticket))
                : advanced(reads.asked(ticket));
    }

    /** Begins to change who takes part, see {@link MemberRules#begun}. */
    public Transition onChange(MembershipChange change) {
        return members().begun(state, change);
    }

    /** Members have moved to {@code contacts}. */
    public Transition onRelocated(Map<NodeId, String> contacts) {
        return members().relocated(state, contacts);
    }

    /** One that was removed and has not heard so asks to be elected: it is sent the log up to where that is said. */
    @Override
    public Transition onRequestPreVote(RequestPreVote request) {
        Transition replied = super.onRequestPreVote(request);
        return state.progress().containsKey(request.from())
                ? replied
                : replied.next(state.withProgress(request.from(), readmission().unknown(Progress.Trust.NEWCOMER)));
    }

    /** A leader that is no voter any more hands over, so that nothing is left in doubt, or makes way. */
    private Transition leaving(Leader leader) {
        boolean gaveUp = state.transfer().isPresent() && leader.transfer().isEmpty();
        Optional<Transition> handingOver =
                gaveUp ? Optional.empty() : transfers(leader).handingOver();
        return handingOver.orElseGet(() -> Transition.to(asFollower()).timer(ElectionTimer.RESTART));
    }

    private MemberRules members() {
        return new MemberRules(node, nowNanos);
    }

    private Membership membership(Leader leader) {
        return new Membership(node, leader, nowNanos);
    }

    /** Hands leadership over to {@code wanted}, or to whoever can take over soonest, see {@link TransferRules#begun}. */
    public Transition onTransfer(Optional<NodeId> wanted) {
        return transfers(state).begun(wanted);
    }

    /** Whoever proposes knows that leadership is being handed over, and holds back what comes. */
    public Transition onProposalsHeld() {
        return advanced(state.withTransfers(state.transfers().withNothingToCome()));
    }

    private TransferRules transfers(Leader leader) {
        return new TransferRules(node, leader, nowNanos);
    }

    /**
     * A peer has started anew: what was under way to it is lost.
     *
     * @param elsewhere whether it did so on another storage, of which nothing is known yet
     */
    public Transition onPeerRestarted(NodeId peer, boolean elsewhere) {
        return Transition.to(readmission().restarted(peer, elsewhere));
    }

    /** A newcomer greets as long as it is one. Perhaps it can be taken in now. */
    @Override
    public Transition onHello(Hello hello) {
        Transition replied = super.onHello(hello);
        return replied.writes().isEmpty() && readmission().isAwaitedBy(hello)
                ? members().admitting(replied, hello.from())
                : replied;
    }

    /** Replies with a heartbeat, which carries the identity of this group and shows that it has a leader. */
    @Override
    public Transition onStranger(NodeId peer) {
        return Transition.to(state).sendNow(peer, heartbeat(state, 0, false));
    }

    /** Says whose log this is, if that was not said before. */
    private Transition identifying(Transition transition) {
        if (!transition.writes().isEmpty() || !(transition.next() instanceof Leader leader)) {
            return transition;
        }
        return new GroupIdentityRules(node)
                .toBeSaid(leader)
                .map(identity ->
                        appended(node, leader, identity.toEntry()).writes().get(0))
                .map(transition::write)
                .orElse(transition);
    }

    private LeaderRejoinRules readmission() {
        return new LeaderRejoinRules(node, state, nowNanos);
    }

    /** Whether nothing is left to say, see {@link QuiescenceRules#isAtRest}. */
    public boolean isAtRest() {
        return quiescence().isAtRest(state);
    }

    /** Whether {@code message} is no reason to wake. */
    public boolean isLateAnswer(PeerMessage message) {
        return quiescence().isLateAnswer(state, message);
    }

    /** Says nothing any more until it is woken. */
    public Transition onQuiesce() {
        return Transition.to(state.withQuiescent(isAtRest()));
    }

    @Override
    public Transition onWake() {
        return onWake(Set.of());
    }

    /** Speaks again, see {@link QuiescenceRules#woken}. */
    public Transition onWake(Set<NodeId> silent) {
        return Transition.to(quiescence().woken(state, silent));
    }

    /** What it knows while it is quiescent, see {@link QuiescenceRules#atRest}. */
    public Leader atRest(Set<NodeId> silent) {
        return quiescence().atRest(state, silent);
    }

    @Override
    Optional<NodeId> loyalTo() {
        return Optional.of(node.self()); // As long as a quorum answers it; else it steps down by itself.
    }

    @Override
    public Transition onElectionTimeout() {
        return Transition.to(state); // It is nobody's follower; check-quorum is its own way out.
    }

    @Override
    public Transition onRequestPreVoteReply(RequestPreVoteReply reply) {
        return Transition.to(state); // It has been elected since it asked.
    }

    @Override
    public Transition onSnapshotFetched(StoredSnapshot snapshot) {
        return Transition.to(state); // It has all that is committed, and gets to know that it is by its own means.
    }

    @Override
    public Transition onAppendEntries(AppendEntries request) {
        throw secondLeader(request.from());
    }

    @Override
    public Transition onHeartbeat(Heartbeat heartbeat) {
        throw secondLeader(heartbeat.from());
    }

    @Override
    public Transition onInstallSnapshot(InstallSnapshot offer) {
        throw secondLeader(offer.from());
    }

    private InvariantViolation secondLeader(NodeId other) {
        return new InvariantViolation(
                "Both " + node.self() + " and " + other + " lead term " + state.term() + " (Election Safety)");
    }
}
