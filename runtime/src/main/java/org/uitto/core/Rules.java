package org.uitto.core;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.TimeoutNow;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.core.RoleState.PreCandidate;
import org.uitto.core.Transition.ElectionTimer;
import org.uitto.core.Transition.Outbound;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.internal.TermAndVote;

/**
 * What the rules of all roles have in common (paper Figure 2, "All Servers" and "RequestVote RPC"), and what most of them ignore. An instance is made
 * for one decision and then forgotten.
 *
 * @param <S> the state of the role whose rules these are
 */
public abstract sealed class Rules<S extends RoleState> implements PeerMessage.Handler<Transition>
        permits NewcomerRules, FollowerRules, PreCandidateRules, CandidateRules, LeaderRules {
    final NodeView node;
    final S state;
    final long nowNanos;

    Rules(NodeView node, S state, long nowNanos) {
        this.node = node;
        this.state = state;
        this.nowNanos = nowNanos;
    }

    /** The rules of the role that {@code state} is of. */
    public static Rules<?> of(NodeView node, RoleState state, long nowNanos) {
        return state.accept(new RoleState.Handler<Rules<?>>() {
            @Override
            public Rules<?> onNewcomer(Newcomer newcomer) {
                return new NewcomerRules(node, newcomer, nowNanos);
            }

            @Override
            public Rules<?> onFollower(Follower follower) {
                return new FollowerRules(node, follower, nowNanos);
            }

            @Override
            public Rules<?> onPreCandidate(PreCandidate preCandidate) {
                return new PreCandidateRules(node, preCandidate, nowNanos);
            }

            @Override
            public Rules<?> onCandidate(Candidate candidate) {
                return new CandidateRules(node, candidate, nowNanos);
            }

            @Override
            public Rules<?> onLeader(Leader leader) {
                return new LeaderRules(node, leader, nowNanos);
            }
        });
    }

    /** What the node knows as it decides. */
    public final S state() {
        return state;
    }

    /**
     * Has one of these rules decide. The door that every decision passes: what holds for all of them is added here, so that no rule can forget
     * it. A new term or vote is written (Figure 2, persistent state), whoever leads no more hears an election timer, and what follows for others
     * than the peers is said.
     */
    public static <R extends Rules<?>> Transition decide(R rules, Function<R, Transition> rule) {
        return ((Rules<?>) rules).whole(rule.apply(rules));
    }

    private Transition whole(Transition transition) {
        TermAndVote next = transition.next().current();
        Transition saved =
                next.equals(state.current()) ? transition : transition.writeFirst(new TermAndVoteSaved(next));
        boolean stepsDown = state instanceof Leader && !(saved.next() instanceof Leader);
        Transition timed =
                stepsDown && saved.timer() == ElectionTimer.KEEP ? saved.timer(ElectionTimer.RESTART) : saved;
        return timed.withConsequences(new TransitionEvents(node, state, timed, nowNanos).all());
    }

    /** A message of a peer arrived. */
    public final Transition onMessage(PeerMessage message) {
        if (message.from().equals(node.self())) {
            return Transition.to(state); // Its own words, sent to another that is said to be here: they are for nobody.
        }
        if (message.term() > state.term() && raisesTerm(message)) {
            // Figure 2, All Servers 2: a later term in any RPC or reply makes its receiver a follower in that term.
            return judged(message.accept(inTerm(state.current().atLeast(message.term()))));
        }
        if (message.term() < state.term()) {
            return message.accept(new StaleTermRules(this));
        }
        return judged(message.accept(this));
    }

    /** The rules of what this node is in a later term, as a follower of nobody yet. */
    Rules<?> inTerm(TermAndVote later) {
        return new FollowerRules(node, new Follower(later, state.commitIndex(), Optional.empty()), nowNanos);
    }

    private boolean raisesTerm(PeerMessage message) {
        if (message instanceof RequestPreVote || message instanceof Hello || message instanceof HelloReply) {
            return false; // A pre-vote changes nobody's term (thesis §9.6), and no more does a greeting.
        }
        if (isLateAnswer(message) && state instanceof Follower && loyalTo().isPresent()) {
            return false;
        }
        // Thesis §4.2.3: a node that hears from a leader does not let a candidate disturb it.
        return !(message instanceof RequestVote request)
                || request.handedOver()
                || loyalTo().isEmpty();
    }

    /**
     * Where clocks count, a follower must not be led to forget its leader, and vote for another too soon, by an answer to what it
     * asked in an earlier role (thesis §6.4.1).
     */
    private boolean isLateAnswer(PeerMessage message) {
        return node.limits().leaseNanos() > 0
                && (message instanceof RequestVoteReply
                        || message instanceof RequestPreVoteReply
                        || message instanceof AppendEntriesReply
                        || message instanceof HeartbeatReply);
    }

    /** The leader of this term that this node has heard of so recently that it helps nobody to depose it. */
    Optional<NodeId> loyalTo() {
        return Optional.empty();
    }

    /** Figure 2, RequestVote: one vote a term, for a log that lacks nothing. */
    @Override
    public final Transition onRequestVote(RequestVote request) {
        if (request.term() > state.term()) {
            return Transition.to(state); // Loyal to its leader: the candidate's term is none of its business.
        }
        boolean granted = mayVote() && state.current().mayVoteFor(request.from()) && isUpToDate(request.lastLog());
        RequestVoteReply reply = new RequestVoteReply(state.term(), node.self(), granted);
        if (!granted) {
            return Transition.to(state).sendNow(request.from(), reply);
        }
        return Transition.to(votingFor(request.from()))
                .sendOnceDurable(request.from(), reply)
                .timer(ElectionTimer.RESTART_ONCE_DURABLE);
    }

    /** §5.4.1: whether a log that ends with {@code theirLast} lacks nothing that this one has. */
    private boolean isUpToDate(LogPosition theirLast) {
        return theirLast.compareTo(node.log().last()) >= 0;
    }

    /** Whether this node's vote counts. */
    boolean mayVote() {
        return !mayBeBoundByLease();
    }

    /** Whether it may have answered a leader before it started, which counts on that for a while (thesis §6.4.1). */
    private boolean mayBeBoundByLease() {
        return node.limits().leaseNanos() > 0
                && nowNanos - node.startedAtNanos() < node.limits().electionTimeoutMinNanos();
    }

    /** This node as a follower that has given its vote of this term to {@code candidate}. */
    Follower votingFor(NodeId candidate) {
        return new Follower(state.current().votingFor(candidate), state.commitIndex(), Optional.empty());
    }

    /** Thesis §9.6: whether this node would vote for the one that asks. Promises nothing. */
    @Override
    public Transition onRequestPreVote(RequestPreVote request) {
        boolean undisturbed =
                loyalTo().filter(leader -> !leader.equals(request.from())).isEmpty();
        boolean granted = mayVote() && request.term() >= state.term() && undisturbed && isUpToDate(request.lastLog());
        // One that is encouraged gets a moment's start: two that find their leader gone together would else split the
        // votes.
        return Transition.to(state)
                .sendNow(request.from(), new RequestPreVoteReply(state.term(), node.self(), request.term(), granted))
                .timer(granted ? ElectionTimer.POSTPONE : afterRefusal(request));
    }

    /**
     * Whoever misses a leader too, and refuses only since it knows more, would be elected by the one that asks. If it has asked in
     * vain before the other missed the leader, both would wait for another whole timeout; so it soon asks again.
     */
    private ElectionTimer afterRefusal(RequestPreVote request) {
        boolean awaitsVotes = state instanceof Candidate;
        boolean wouldBeElected = mayVote() && loyalTo().isEmpty() && !isUpToDate(request.lastLog());
        return wouldBeElected && !awaitsVotes ? ElectionTimer.HASTEN : ElectionTimer.KEEP;
    }

    /** Figure 2, Followers 2 and Candidates 4: the election timer ran out. */
    public Transition onElectionTimeout() {
        boolean mayBeNeeded = node.isVoter() || node.isBecomingVoter() || node.wasVoterBefore(state.commitIndex());
        return judged(mayBeNeeded ? askForPreVotes() : waitForLeader());
    }

    /** A node that is no voter leaves it to others to be elected, and waits for whoever leads. */
    private Transition waitForLeader() {
        return Transition.to(asFollower()).timer(ElectionTimer.RESTART);
    }

    /** This node as a follower of nobody in particular, in the same term and with the same vote. */
    final Follower asFollower() {
        return new Follower(state.current(), state.commitIndex(), Optional.empty());
    }

    /** Asks all whether it would be elected, in whatever role it is now (thesis §9.6). */
    final Transition askForPreVotes() {
        PreCandidate preCandidate = new PreCandidate(state.current(), state.commitIndex(), Set.of(node.self()));
        if (node.isQuorumAlone()) {
            return standForElection(false);
        }
        PeerMessage request =
                new RequestPreVote(state.term(), node.self(), node.log().last());
        return Transition.to(preCandidate).sendNow(toPeers(request)).timer(ElectionTimer.RESTART);
    }

    /**
     * Figure 2, Candidates 1: begins a term, votes for itself and asks for votes, once its own is durable.
     *
     * @param handedOver whether the leader has asked it to
     */
    final Transition standForElection(boolean handedOver) {
        TermAndVote own = state.current().atLeast(state.term() + 1).votingFor(node.self());
        PeerMessage vote = new RequestVote(own.term(), node.self(), node.log().last(), handedOver);
        return Transition.to(new Candidate(own, state.commitIndex(), Set.of()))
                .saying(List.of(), toPeers(vote))
                .timer(ElectionTimer.RESTART_ONCE_DURABLE);
    }

    private List<Outbound> toPeers(PeerMessage message) {
        return peers().map(peer -> new Outbound(peer, message)).toList();
    }

    final Stream<NodeId> peers() {
        return node.configuration().peersOf(node.self()).stream();
    }

    /**
     * Writes became durable.
     *
     * @param last the position that the durable log ends with
     * @param saved the durable term and vote
     */
    public final Transition onPersisted(LogPosition last, TermAndVote saved) {
        return judged(persisted(last, saved));
    }

    Transition persisted(LogPosition last, TermAndVote saved) {
        return Transition.to(state);
    }

    /**
     * The process of {@code peer} is said to be gone. Of interest to whoever follows it only.
     *
     * <p>Differs from the paper, which knows of a lost leader by its silence alone: a follower need not wait for that. If the news
     * is wrong, the others stay loyal and refuse the pre-vote, so nothing comes of it (thesis §4.2.3, §9.6).
     */
    public final Transition onPeerCrashed(NodeId peer) {
        return judged(peerCrashed(peer));
    }

    Transition peerCrashed(NodeId peer) {
        return Transition.to(state);
    }

    /** A snapshot of this node's own state is stored (§7). */
    public final Transition onSnapshotSaved(StoredSnapshot snapshot) {
        return snapshots().saved(snapshot);
    }

    /** A snapshot that is to take the place of this node's own, whose state has gone wrong, is here, and stored. */
    public final Transition onStateFetched(StoredSnapshot snapshot) {
        return snapshot.position().index() > state.commitIndex()
                ? onSnapshotFetched(snapshot) // It is ahead of this node, like any that a leader offers.
                : snapshots().stateFetched(snapshot);
    }

    /** A snapshot that a leader has offered is here, and stored (Figure 13). */
    public Transition onSnapshotFetched(StoredSnapshot snapshot) {
        return snapshots().fetched(snapshot, Optional.empty());
    }

    final SnapshotRules snapshots() {
        return new SnapshotRules(node, state);
    }

    /** The node has started, in this state. */
    public final Transition onStarted() {
        return judged(started());
    }

    Transition started() {
        return Transition.to(state).sendNow(toPeers(storages().hello()));
    }

    @Override
    public Transition onHello(Hello hello) {
        return storages().onHello(hello);
    }

    @Override
    public final Transition onHelloReply(HelloReply reply) {
        return storages().onHelloReply(reply);
    }

    /** {@code peer} has said something in {@code start}, which does not count, for another came later. */
    public final Transition onBygone(NodeId peer, NodeIncarnation start) {
        return storages().onBygone(peer, start);
    }

    /** {@code peer} is of another group, of the same name, or can't know yet whether this node understands of which group it is. */
    public Transition onStranger(NodeId peer) {
        return Transition.to(state).sendNow(peer, storages().hello());
    }

    /** After {@code transition}, having asked the one room that knows whether this node's disk has lost something. */
    final Transition judged(Transition transition) {
        return storages().judged(transition);
    }

    final StorageRules storages() {
        return new StorageRules(node, state);
    }

    /**
     * {@code leader} is still there, as its node says, and says nothing by itself. Only its follower, if all is as it believes, goes
     * along with that; any other wakes it.
     */
    public Transition onLeaderQuiescent(Quiescent leader) {
        return Transition.to(state).sendNow(leader.leader(), storages().hello());
    }

    /** Nothing was heard in time from the other side of a group in which nothing happens. Of interest to the quiescent only. */
    public Transition onWake() {
        return Transition.to(state);
    }

    final QuiescenceRules quiescence() {
        return new QuiescenceRules(node, nowNanos);
    }

    @Override
    public Transition onTimeoutNow(TimeoutNow order) {
        return Transition.to(state); // Only a follower can take over.
    }

    @Override
    public Transition onRequestPreVoteReply(RequestPreVoteReply reply) {
        return Transition.to(state); // Late answer to a question that this node no longer asks.
    }

    @Override
    public Transition onRequestVoteReply(RequestVoteReply reply) {
        return Transition.to(state); // Late answer to an election that is over.
    }

    @Override
    public Transition onAppendEntriesReply(AppendEntriesReply reply) {
        return Transition.to(state); // Meant for the leader that this node was.
    }

    @Override
    public Transition onHeartbeatReply(HeartbeatReply reply) {
        return Transition.to(state); // Meant for the leader that this node was.
    }
}
