package org.uitto.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.core.Consequence.SnapshotNeeded;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.TimeoutNow;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.LeaderContact;
import org.uitto.core.Transition.ElectionTimer;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StoredSnapshot;

/** The rules of a follower (paper §5.2, §5.3). */
@InternalApi
public final class FollowerRules extends Rules<Follower> {
    /** Creates the rules for a node in {@code state}. */
    public FollowerRules(NodeView node, Follower state, long nowNanos) {
        super(node, state, nowNanos);
    }

    @Override
    Optional<NodeId> liveLeader() {
        return state.contact()
                .filter(contact -> contact.quiescent()
                        || nowNanos - contact.heardAtNanos() < node.limits().electionTimeoutMinNanos())
                .map(LeaderContact::leader);
    }

    @Override
    public Transition onLeaderQuiescent(Quiescent leader) {
        return quiescence().canQuiesceWith(state, leader)
                ? Transition.to(state.withQuiescent(true))
                : super.onLeaderQuiescent(leader);
    }

    @Override
    public Transition onWake() {
        return state.isQuiescent()
                ? Transition.to(state.withQuiescent(false)).timer(ElectionTimer.HASTEN)
                : Transition.to(state);
    }

    @Override
    Transition peerCrashed(NodeId peer) {
        // A leader lease relies on followers electing no other leader before it expires, even after a crash (thesis
        // §6.4.1).
        boolean follows =
                state.leader().filter(peer::equals).isPresent() && node.limits().leaseNanos() == 0;
        return follows ? Transition.to(asFollower()).timer(ElectionTimer.HASTEN) : Transition.to(state);
    }

    @Override
    Follower votingFor(NodeId candidate) {
        return new Follower(state.current().votingFor(candidate), state.commitIndex(), state.contact());
    }

    @Override
    public Transition onAppendEntries(AppendEntries received) {
        Follower following = afterContactFrom(received.from());
        AppendEntries request = afterBase(received);
        if (!node.log().contains(request.prev())) {
            return refuse(following, request);
        }
        // Only what the request proved counts as matched or committed, however much longer this log is.
        long matchIndex = request.lastIndex();
        Follower next = following.withCommitIndex(Math.min(request.commitIndex(), matchIndex));
        Transition transition = Transition.to(next)
                .timer(ElectionTimer.RESTART)
                .sendOnceDurable(
                        request.from(), new AppendEntriesReply(state.term(), node.self(), new Matched(matchIndex)));
        return firstUnknown(request.batches())
                .map(start -> transition.write(appended(start, request.batches())))
                .orElse(transition);
    }

    /**
     * Returns the part of a request that follows the compacted prefix of this log. The rest is committed and therefore
     * identical in the leader's log (paper §5.4.3), although it can no longer be compared.
     */
    private AppendEntries afterBase(AppendEntries request) {
        LogPosition base = node.log().base();
        if (request.prev().index() >= base.index()) {
            return request;
        }
        List<EntryBatch> remaining = new ArrayList<>();
        for (EntryBatch batch : request.batches()) {
            if (batch.lastIndex() > base.index()) {
                remaining.add(batch.firstIndex() <= base.index() ? batch.from(base.index() + 1) : batch);
            }
        }
        return new AppendEntries(request.term(), request.from(), base, remaining, request.commitIndex());
    }

    private Transition refuse(Follower following, AppendEntries request) {
        LogPosition prev = request.prev();
        if (prev.index() <= state.commitIndex()) {
            throw new InvariantViolation(node.self() + ": the leader " + request.from() + " of term " + request.term()
                    + " has " + prev + " where this node has committed "
                    + node.log().positionAt(prev.index()) + " (Leader Completeness)");
        }
        long commonIndex = node.log()
                .lastIndexUpTo(Math.min(prev.index(), node.log().last().index()), prev.term());
        Conflict conflict = new Conflict(prev.index(), node.log().positionAt(commonIndex));
        return Transition.to(following)
                .timer(ElectionTimer.RESTART)
                .sendOnceDurable(request.from(), new AppendEntriesReply(state.term(), node.self(), conflict));
    }

    /** The first index that this log lacks or has with another term; empty if it has all of {@code batches}. */
    private Optional<Long> firstUnknown(List<EntryBatch> batches) {
        for (EntryBatch batch : batches) {
            long known = knownUpTo(batch);
            if (known < batch.lastIndex()) {
                return Optional.of(known + 1);
            }
        }
        return Optional.empty();
    }

    private long knownUpTo(EntryBatch batch) {
        long overlapEnd = Math.min(batch.lastIndex(), node.log().last().index());
        long index = batch.firstIndex() - 1;
        while (index < overlapEnd && node.log().termAt(index + 1) == batch.term()) {
            // Terms never decrease along a log: equal at both ends is equal throughout.
            index = node.log().termAt(overlapEnd) == batch.term() ? overlapEnd : index + 1;
        }
        return index;
    }

    /** Truncates conflicting entries, if any, and appends the rest (paper Figure 2, AppendEntries 3 and 4). */
    private EntriesAppended appended(long start, List<EntryBatch> batches) {
        if (start <= state.commitIndex()) {
            throw new InvariantViolation(node.self() + ": the leader of term " + state.term() + " has another entry at "
                    + start + " than this node, which has committed up to " + state.commitIndex()
                    + " (State Machine Safety)");
        }
        List<EntryBatch> toAppend = new ArrayList<>();
        for (EntryBatch batch : batches) {
            if (batch.lastIndex() >= start) {
                toAppend.add(batch.firstIndex() < start ? batch.from(start) : batch);
            }
        }
        return new EntriesAppended(node.log().positionAt(start - 1), toAppend);
    }

    @Override
    public Transition onInstallSnapshot(InstallSnapshot offer) {
        Follower following = afterContactFrom(offer.from());
        LogPosition position = offer.snapshot().position();
        boolean known = position.index() <= state.commitIndex() || node.log().contains(position);
        if (!known) {
            return Transition.to(following)
                    .timer(ElectionTimer.RESTART)
                    .withConsequence(new SnapshotNeeded(offer.snapshot(), offer.from()));
        }
        // A snapshot contains only committed entries, so this log is committed up to its position.
        return Transition.to(following.withCommitIndex(position.index()))
                .timer(ElectionTimer.RESTART)
                .sendOnceDurable(
                        offer.from(), new AppendEntriesReply(state.term(), node.self(), new Matched(position.index())));
    }

    @Override
    public Transition onTimeoutNow(TimeoutNow order) {
        boolean follows = state.leader().filter(order.from()::equals).isPresent();
        return follows && node.isVoter() ? startElection(true) : Transition.to(state);
    }

    @Override
    public Transition onSnapshotFetched(StoredSnapshot snapshot) {
        return snapshots().onFetched(snapshot, state.contact());
    }

    @Override
    public Transition onHeartbeat(Heartbeat heartbeat) {
        Transition following = Transition.to(afterContactFrom(heartbeat.from())
                        .withCommitIndex(Math.min(heartbeat.commitIndex(), commonWithLeader())))
                .timer(ElectionTimer.RESTART);
        return heartbeat.hasReadIndex()
                ? following
                : following.sendNow(
                        heartbeat.from(),
                        new HeartbeatReply(state.term(), node.self(), heartbeat.round(), heartbeat.awaited()));
    }

    /** Returns whether the leader can probably confirm a read index together with this node; see {@link ReadRules#readIndexFor}. */
    public boolean mayRequestReadIndex() {
        return state.leader()
                .filter(leader -> node.configuration().isQuorum(Set.of(leader, node.self())))
                .isPresent();
    }

    /**
     * Sends this node's term to the leader, for the reads that have arrived so far.
     *
     * @param round negative, and not used before by any incarnation of this node
     */
    public Transition requestReadIndex(long round) {
        return Transition.to(state)
                .sendNow(state.leader().orElseThrow(), new HeartbeatReply(state.term(), node.self(), round, true));
    }

    /**
     * Returns the last index up to which this log is known to match the leader's. The leader caps the commit index of a
     * periodic heartbeat at its matchIndex for this node, but that may date from before this node's disk was rolled back. An
     * entry of the leader's term came from the leader, as did all before it (paper §5.3, Log Matching); a log that ends
     * in an earlier term may end with entries that no other node has.
     */
    private long commonWithLeader() {
        LogPosition last = node.log().last();
        return last.term() == state.term() ? last.index() : state.commitIndex();
    }

    private Follower afterContactFrom(NodeId leader) {
        state.leader().filter(known -> !known.equals(leader)).ifPresent(known -> {
            throw new InvariantViolation(node.self() + ": both " + known + " and " + leader + " lead term "
                    + state.term() + " (Election Safety)");
        });
        return new Follower(state.current(), state.commitIndex(), Optional.of(new LeaderContact(leader, nowNanos)));
    }
}
