package org.uitto.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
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
import org.uitto.log.EntryBatch;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;

/**
 * The rules of a leader, in the order of the paper's Figure 2, "Leaders": it sends heartbeats, appends proposals, sends
 * each follower the entries it lacks, and commits what a quorum has stored (§5.3, §5.4). Its first entry is appended on
 * election, in {@link CandidateRules}.
 *
 * <p>Sending entries is a separate rule, {@link #replicate()}, which runs after every other rule, so that the entries
 * that have accumulated are sent as one batch.
 *
 * <p>The rules beyond the figure are in {@link ReadRules}, {@link MemberRules}, {@link LeadershipTransferRules},
 * {@link LeaderRejoinRules} and {@link QuiescenceRules}.
 */
@InternalApi
public final class LeaderRules extends Rules<Leader> {
    /**
     * The maximum number of batches per message. Each batch adds a header, and a message reserves little space for
     * these.
     */
    private static final int MAX_BATCHES = 1_000;

    /** The time that a leader tolerates a stalled disk, in multiples of the maximum election timeout. */
    private static final int DISK_STALL_TIMEOUTS = 2;

    /** Creates the rules for a leader in {@code state}. */
    public LeaderRules(NodeView node, Leader state, long nowNanos) {
        super(node, state, nowNanos);
    }

    /**
     * Figure 2, Leaders 1: checks that it still reaches a quorum, marks overdue messages for resending, and sends
     * heartbeats.
     */
    public Transition onHeartbeatTick() {
        if (!node.configuration().isQuorum(membership(state).answering()) || hasStalledDisk()) {
            return stepDown();
        }
        Map<NodeId, Progress> progress = new HashMap<>(state.progress());
        progress.replaceAll((_, each) -> each.isOverdue(node.limits(), nowNanos) ? each.resetForResend() : each);
        boolean idle = state.durableIndex() == node.log().last().index();
        Leader withDiskChecked = idle ? state.withDisk(state.durableIndex(), nowNanos) : state;
        Leader next = transfers(withDiskChecked.withProgress(progress)).abortIfFailed();
        Transition ticked = membership(next).isLeaving()
                ? leaveGroup(next)
                : members().continueChange(transfers(next).sendTimeoutNowIfReady(Transition.to(next)));
        return members().dropRemovedMembers(appendIdentityIfMissing(ticked).sendNow(heartbeats(next, false)));
    }

    /** Thesis §6.2: a leader that cannot reach a quorum steps down, so that its clients try another node. */
    private Transition stepDown() {
        Transition follower = Transition.to(asFollower()).timer(ElectionTimer.RESTART);
        return hasStalledDisk()
                ? follower.withConsequence(
                        new DiskStalled(nowNanos - state.disk().atNanos(), state.durableIndex()))
                : follower;
    }

    /**
     * Returns whether the leader's disk has completed no write for so long that it should step down. Its followers may
     * form a quorum without it, but then the group cannot tolerate the loss of any of them.
     */
    boolean hasStalledDisk() {
        return !node.isQuorumAlone() // No other node could take over.
                && state.durableIndex() < node.log().last().index()
                && nowNanos - state.disk().atNanos()
                        >= DISK_STALL_TIMEOUTS * node.limits().electionTimeoutMaxNanos();
    }

    /** Handles a pause of this node by {@code lateNanos}, during which it may have missed the completion of writes. */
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
        // A read on a follower must not wait for its acknowledgement and the next heartbeat. A follower limits
        // the commit index itself, to the entries that it has from this leader.
        return new Heartbeat(
                leader.term(),
                node.self(),
                awaited ? leader.commitIndex() : Math.min(leader.commitIndex(), matchIndex),
                leader.reads().started(),
                awaited);
    }

    /** Sends the commit index to the followers, which otherwise learn it with the next entry or heartbeat. They do not reply. */
    public Transition announceCommit() {
        Heartbeat announcement =
                new Heartbeat(state.term(), node.self(), state.commitIndex(), Heartbeat.ANNOUNCEMENT, true);
        return Transition.to(state)
                .sendNow(state.progress().entrySet().stream()
                        .filter(peer -> peer.getValue().mode() == Progress.Mode.REPLICATE)
                        .map(Map.Entry::getKey)
                        .sorted()
                        .map(peer -> new Outbound(peer, announcement))
                        .toList());
    }

    @Override
    public Transition onHeartbeatReply(HeartbeatReply reply) {
        if (reply.requestsReadIndex()) {
            // It does not show that the follower receives anything, so it renews no contact.
            long readIndex = new ReadRules(node, state, nowNanos).readIndexFor(reply.from());
            return Transition.to(state)
                    .sendNow(reply.from(), new Heartbeat(state.term(), node.self(), readIndex, reply.round(), true));
        }
        Progress known = state.progress().get(reply.from());
        if (known == null) {
            return Transition.to(state);
        } else if (!membership(state).counts(reply.from(), known)) {
            return Transition.to(rejoinRules().probeIfRejoined(reply.from(), known));
        }
        return advance(state.withProgress(reply.from(), known.heardAt(nowNanos).withRoundAcknowledged(reply.round())));
    }

    /**
     * Figure 2, Leaders 2: appends client proposals to the local log. Clients get their replies once the entries are
     * applied.
     */
    public Transition onPropose(Payloads payloads) {
        return appended(node, state, payloads);
    }

    /** Appends {@code payloads} to the end of the leader's log. */
    static Transition appended(NodeView node, Leader leader, Payloads payloads) {
        LogPosition last = node.log().last();
        EntryBatch batch = new EntryBatch(new LogPosition(leader.term(), last.index() + 1), payloads);
        return Transition.to(leader).write(new EntriesAppended(last, List.of(batch)));
    }

    /** Handles the completion of a write to the leader's own disk. */
    @Override
    Transition persisted(LogPosition last, TermAndVote saved) {
        // By position, not by index: the write may be of an entry that has since been replaced.
        boolean isOurs = last.index() > state.durableIndex() && node.log().contains(last);
        // The identity directly follows a new group's first entry, so that clients know which history their first
        // commands belong to.
        return isOurs
                ? appendIdentityIfMissing(members().continueChange(advance(state.withDisk(last.index(), nowNanos))))
                : Transition.to(state);
    }

    /** Figure 2, Leaders 3: sends each follower the entries from its nextIndex on, up to the in-flight limits. */
    public Transition replicate() {
        if (!hasAnythingToSend()) {
            return Transition.to(state);
        }
        Map<NodeId, Progress> progress = new TreeMap<>(state.progress()); // Sorted for determinism.
        List<Outbound> messages = new ArrayList<>();
        progress.replaceAll((peer, known) -> replicateTo(peer, known, messages));
        return Transition.to(state.withProgress(progress)).sendNow(messages);
    }

    private boolean hasAnythingToSend() {
        for (Progress progress : state.progress().values()) {
            if (canSendTo(progress)) {
                return true;
            }
        }
        return false;
    }

    private boolean canSendTo(Progress progress) {
        return progress.needsAppend(node.log().last().index()) && progress.hasCapacity(node.limits());
    }

    private Progress replicateTo(NodeId peer, Progress known, List<Outbound> messages) {
        Progress progress = known;
        long lastIndex = node.log().last().index();
        while (canSendTo(progress)) {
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

    /** Offers the snapshot to a follower whose next entry has been compacted (§7). */
    private Progress offerSnapshot(NodeId peer, Progress progress, List<Outbound> messages) {
        SnapshotInfo snapshot = node.log()
                .snapshot()
                .map(StoredSnapshot::info)
                .orElseThrow(() -> new InvariantViolation(node.self() + ": the log starts after "
                        + node.log().base() + ", but there is no snapshot of the earlier entries"));
        messages.add(new Outbound(peer, new InstallSnapshot(state.term(), node.self(), snapshot)));
        // Like any probe: one message at a time, repeated until there is a reply.
        return progress.probeFrom(progress.nextIndex()).sent(snapshot.position().index(), 0, nowNanos);
    }

    /** Figure 2, Leaders 3: advances the progress of a follower that accepts, and backs up for one that rejects. */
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
            return members().continueChange(advance(state.withProgress(peer, progress)));
        } else if (reply.outcome() instanceof Stored stored) {
            Progress progress = matched(heard, peer, stored.lastIndex()).trust(Progress.Trust.NEWCOMER);
            return members().admit(Transition.to(state.withProgress(peer, progress)), peer);
        }
        Conflict conflict = (Conflict) reply.outcome();
        return rejoinRules().hasLostData(heard, conflict)
                ? rejoinRules().reportDataLoss(peer)
                : Transition.to(state.withProgress(peer, backUp(heard, conflict)));
    }

    private Progress matched(Progress heard, NodeId peer, long index) {
        boolean isBeyond = index > node.log().last().index();
        if (isBeyond && !membership(state).counts(peer, heard)) {
            return heard; // The log of a rejoining node may be of any age, so this violates no invariant.
        } else if (isBeyond) {
            throw new InvariantViolation(
                    node.self() + ": " + peer + " matches up to " + index + " in term " + state.term()
                            + ", beyond the leader's last entry " + node.log().last() + " (Log Matching)");
        }
        return heard.matched(index);
    }

    /** Backs up to where the logs may match: at most one round trip per conflicting term (§5.3). */
    private Progress backUp(Progress progress, Conflict conflict) {
        boolean stale = conflict.prevIndex() <= progress.matchIndex()
                || (progress.mode() == Progress.Mode.PROBE && conflict.prevIndex() != progress.nextIndex() - 1);
        if (stale) {
            return progress;
        }
        long hintIndex = Math.min(conflict.hint().index(), node.log().last().index());
        long commonIndex = node.log().lastIndexUpTo(hintIndex, conflict.hint().term());
        return progress.probeFrom(Math.min(commonIndex + 1, conflict.prevIndex()));
    }

    /** Advances the commit index, pending reads and a leadership transfer after a follower's reply or a local write. */
    private Transition advance(Leader leader) {
        Leader committed = leader.withCommitIndex(quorumCommitIndex(leader));
        ReadRules.ReadResult result = new ReadRules(node, committed, nowNanos).checkPending();
        Leader next = committed.withReads(result.reads());
        Transition transition = transfers(next).sendTimeoutNowIfReady(confirmed(Transition.to(next), result.ready()));
        if (!result.startsRound()) {
            return transition;
        }
        // A leader that is a quorum by itself confirms its round immediately.
        return node.isQuorumAlone() ? confirmAlone(next, result.ready()) : transition.sendNow(heartbeats(next, true));
    }

    private Transition confirmAlone(Leader leader, List<Long> alreadyReady) {
        Transition transition = new LeaderRules(node, leader, nowNanos).advance(leader);
        List<Long> ready = new ArrayList<>(alreadyReady);
        ready.addAll(transition.readsReady());
        return confirmed(transition, ready);
    }

    private static Transition confirmed(Transition transition, List<Long> tickets) {
        return tickets.isEmpty() ? transition : transition.withConsequences(List.of(new ReadsConfirmed(tickets)));
    }

    /**
     * Figure 2, Leaders 4: an entry stored on a quorum is committed if it is of this term (§5.4.2), and with it all
     * earlier entries.
     */
    private long quorumCommitIndex(Leader leader) {
        long reached = node.configuration().reachedByQuorum(membership(leader)::matchIndex);
        boolean commits = reached > leader.commitIndex() && node.log().termAt(reached) == leader.term();
        return commits ? reached : leader.commitIndex();
    }

    /**
     * Confirms this node's leadership for the reads that have arrived so far.
     *
     * @param ticket identifies the reads; returned in {@link ReadsConfirmed}
     * @param byLease whether a leader lease suffices as confirmation (thesis §6.4.1)
     */
    public Transition onReadRequest(long ticket, boolean byLease) {
        ReadRules reads = new ReadRules(node, state, nowNanos);
        return byLease && reads.holdsLease()
                ? confirmed(Transition.to(state), List.of(ticket))
                : advance(reads.enqueue(ticket));
    }

    /** Starts a membership change, see {@link MemberRules#startChange}. */
    public Transition onChange(MembershipChange change) {
        return members().startChange(state, change);
    }

    /** Records that members have moved to the addresses in {@code contacts}. */
    public Transition onRelocated(Map<NodeId, String> contacts) {
        return members().updateAddresses(state, contacts);
    }

    /**
     * Also handles a pre-vote request from a node that does not know that it was removed: it is sent the log up to its
     * removal.
     */
    @Override
    public Transition onRequestPreVote(RequestPreVote request) {
        Transition replied = super.onRequestPreVote(request);
        return state.progress().containsKey(request.from())
                ? replied
                : replied.next(
                        state.withProgress(request.from(), rejoinRules().unknownProgress(Progress.Trust.NEWCOMER)));
    }

    /**
     * A leader that is no longer a voter transfers leadership, so that no proposal has an unknown outcome, or else
     * steps down.
     */
    private Transition leaveGroup(Leader leader) {
        boolean transferAborted =
                state.transfer().isPresent() && leader.transfer().isEmpty();
        Optional<Transition> handingOver =
                transferAborted ? Optional.empty() : transfers(leader).transferBeforeLeaving();
        return handingOver.orElseGet(() -> Transition.to(asFollower()).timer(ElectionTimer.RESTART));
    }

    private MemberRules members() {
        return new MemberRules(node, nowNanos);
    }

    private Membership membership(Leader leader) {
        return new Membership(node, leader, nowNanos);
    }

    /**
     * Transfers leadership to {@code wanted}, or to the voter that can take over soonest, see
     * {@link LeadershipTransferRules#start}.
     */
    public Transition onTransfer(Optional<NodeId> wanted) {
        return transfers(state).start(wanted);
    }

    /** Handles the proposer's acknowledgement of a leadership transfer: it holds back further proposals. */
    public Transition onProposalsHeld() {
        return advance(state.withTransfers(state.transfers().withProposalsHeld()));
    }

    private LeadershipTransferRules transfers(Leader leader) {
        return new LeadershipTransferRules(node, leader, nowNanos);
    }

    /**
     * Handles the restart of a peer: the messages in flight to it are lost.
     *
     * @param onNewStorage whether it restarted on a different storage, whose contents are unknown
     */
    public Transition onPeerRestarted(NodeId peer, boolean onNewStorage) {
        return Transition.to(rejoinRules().restarted(peer, onNewStorage));
    }

    /** Also admits a rejoining node if that is possible now. Such a node repeats its hello until it is admitted. */
    @Override
    public Transition onHello(Hello hello) {
        Transition replied = super.onHello(hello);
        return replied.writes().isEmpty() && rejoinRules().awaitsAdmission(hello)
                ? members().admit(replied, hello.from())
                : replied;
    }

    /** Replies with a heartbeat, which carries the identity of this group and shows that it has a leader. */
    @Override
    public Transition onStranger(NodeId peer) {
        return Transition.to(state).sendNow(peer, heartbeat(state, 0, false));
    }

    /** Appends the group identity if the log has none yet. */
    private Transition appendIdentityIfMissing(Transition transition) {
        if (!transition.writes().isEmpty() || !(transition.next() instanceof Leader leader)) {
            return transition;
        }
        return new GroupIdentityRules(node)
                .identityToAppend(leader)
                .map(identity ->
                        appended(node, leader, identity.toEntry()).writes().getFirst())
                .map(transition::write)
                .orElse(transition);
    }

    private LeaderRejoinRules rejoinRules() {
        return new LeaderRejoinRules(node, state, nowNanos);
    }

    /** Returns whether the group may quiesce, see {@link QuiescenceRules#isIdle}. */
    public boolean isAtRest() {
        return quiescence().isIdle(state);
    }

    /** Returns whether {@code message} is a late reply, which does not wake the group. */
    public boolean isLateAnswer(PeerMessage message) {
        return quiescence().isLateReply(state, message);
    }

    /** Stops sending heartbeats until woken, if the group is idle. */
    public Transition onQuiesce() {
        return Transition.to(state.withQuiescent(isAtRest()));
    }

    @Override
    public Transition onWake() {
        return onWake(Set.of());
    }

    /** Ends quiescence, see {@link QuiescenceRules#wake}. */
    public Transition onWake(Set<NodeId> silent) {
        return Transition.to(quiescence().wake(state, silent));
    }

    /**
     * Returns the leader's state as it should be reported while quiescent, see {@link QuiescenceRules#refreshContacts}.
     */
    public Leader atRest(Set<NodeId> silent) {
        return quiescence().refreshContacts(state, silent);
    }

    @Override
    Optional<NodeId> liveLeader() {
        return Optional.of(node.self()); // While a quorum replies; otherwise it steps down.
    }

    @Override
    public Transition onElectionTimeout() {
        return Transition.to(state); // A leader has no election timeout; check-quorum makes it step down.
    }

    @Override
    public Transition onRequestPreVoteReply(RequestPreVoteReply reply) {
        return Transition.to(state); // It has been elected since it sent the request.
    }

    @Override
    public Transition onSnapshotFetched(StoredSnapshot snapshot) {
        return Transition.to(state); // A leader has all committed entries and advances its own commit index.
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
