package org.uitto.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.LeaderContact;
import org.uitto.core.RoleState.PreCandidate;
import org.uitto.core.RoleState.ReadRounds;
import org.uitto.core.Transition.Outbound;
import org.uitto.log.Configuration;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.StorageId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;

/** Runs the Raft rules of one node in isolation, with its log, its role and a manual clock. */
final class SoloNode {
    static final NodeId A = new NodeId("a");
    static final NodeId B = new NodeId("b");
    static final NodeId C = new NodeId("c");
    static final NodeId D = new NodeId("d");
    static final NodeId E = new NodeId("e");
    static final List<NodeId> THREE = List.of(A, B, C);
    static final List<NodeId> FIVE = List.of(A, B, C, D, E);
    static final ProtocolLimits LIMITS = new ProtocolLimits(100, 200, 50, 100_000, 2, 1_000_000, 1, 90, false);

    final NodeId self;
    final InMemoryLog log;
    final NodeView view;
    final FakeStorageView storages;
    RoleState state;
    long nowNanos = 1_000_000;

    SoloNode(NodeId self, List<NodeId> voters, InMemoryLog log, RoleState state) {
        this(self, voters, log, state, LIMITS);
    }

    SoloNode(NodeId self, List<NodeId> voters, InMemoryLog log, RoleState state, ProtocolLimits limits) {
        this.self = self;
        this.log = log;
        this.storages = new FakeStorageView(self);
        this.view = new NodeView(self, Configuration.of(voters), log, storages, limits, Long.MIN_VALUE / 2, _ -> true);
        this.state = state;
    }

    /** Node a of three, as a follower without a leader or a vote. */
    static SoloNode follower(long term, InMemoryLog log) {
        return new SoloNode(A, THREE, log, new Follower(new TermAndVote(term, Optional.empty()), 0, Optional.empty()));
    }

    /** Node a of three, as a follower that has just received a message from {@code leader}. */
    static SoloNode following(NodeId leader, long term, InMemoryLog log) {
        SoloNode node = follower(term, log);
        node.state = new Follower(node.state.current(), 0, Optional.of(new LeaderContact(leader, node.nowNanos)));
        return node;
    }

    /** Node a of {@code voters}, as a pre-candidate. */
    static SoloNode preCandidate(long term, List<NodeId> voters, InMemoryLog log) {
        return new SoloNode(
                A, voters, log, new PreCandidate(new TermAndVote(term, Optional.empty()), 0, java.util.Set.of(A)));
    }

    /** Node a of {@code voters}, as a candidate whose own vote is durable. */
    static SoloNode candidate(long term, List<NodeId> voters, InMemoryLog log) {
        return new SoloNode(
                A, voters, log, new Candidate(new TermAndVote(term, Optional.of(A)), 0, java.util.Set.of(A)));
    }

    /** Node a of {@code voters}, elected in {@code term}; its no-op is appended to {@code log} and not yet durable. */
    static SoloNode leader(long term, List<NodeId> voters, InMemoryLog log) {
        return leader(term, voters, log, LIMITS);
    }

    static SoloNode leader(long term, List<NodeId> voters, InMemoryLog log, ProtocolLimits limits) {
        SoloNode node = new SoloNode(
                A, voters, log, new Candidate(new TermAndVote(term, Optional.of(A)), 0, java.util.Set.of()), limits);
        for (NodeId voter : voters) {
            if (!(node.state instanceof Leader)) {
                node.decide(rules -> rules.onRequestVoteReply(new PeerMessage.RequestVoteReply(term, voter, true)));
            }
        }
        return node;
    }

    /** Receives a message and carries out what the rules decide. */
    Transition on(PeerMessage message) {
        return decide(rules -> rules.onMessage(message));
    }

    Transition electionTimeout() {
        return decide(Rules::onElectionTimeout);
    }

    Transition peerCrashed(NodeId peer) {
        return decide(rules -> rules.onPeerCrashed(peer));
    }

    /** Everything decided so far has become durable. */
    Transition persisted() {
        return persisted(log.last(), state.current());
    }

    Transition persisted(LogPosition last, TermAndVote saved) {
        return decide(rules -> rules.onPersisted(last, saved));
    }

    Transition snapshotSaved(StoredSnapshot snapshot) {
        return decide(rules -> rules.onSnapshotSaved(snapshot));
    }

    Transition snapshotFetched(StoredSnapshot snapshot) {
        return decide(rules -> rules.onSnapshotFetched(snapshot));
    }

    Transition stateFetched(StoredSnapshot snapshot) {
        return decide(rules -> rules.onStateFetched(snapshot));
    }

    Transition quiesce() {
        return lead(LeaderRules::onQuiesce);
    }

    Transition leaderQuiescent(Quiescent leader) {
        return decide(rules -> rules.onLeaderQuiescent(leader));
    }

    Transition wake() {
        return decide(Rules::onWake);
    }

    Transition heartbeatTick() {
        return lead(LeaderRules::onHeartbeatTick);
    }

    Transition propose(Payloads payloads) {
        return lead(rules -> rules.onPropose(payloads));
    }

    Transition change(MembershipChange change) {
        return lead(rules -> rules.onChange(change));
    }

    Transition transferTo(NodeId target) {
        return lead(rules -> rules.onTransfer(Optional.of(target)));
    }

    Transition transferToAnyVoter() {
        return lead(rules -> rules.onTransfer(Optional.empty()));
    }

    Transition proposalsHeld() {
        return lead(LeaderRules::onProposalsHeld);
    }

    /** Fires the election timeout and returns the next state. */
    RoleState stateAfterElectionTimeout() {
        return electionTimeout().next();
    }

    /** Appends {@code configuration} without committing it. */
    void assumeConfiguration(org.uitto.log.Configuration configuration) {
        log.apply(new EntriesAppended(
                log.last(),
                List.of(Logs.configuration(
                        new LogPosition(state.term(), log.last().index() + 1), configuration))));
    }

    Transition replicate() {
        return lead(LeaderRules::replicate);
    }

    Transition readRequest(long ticket) {
        return lead(rules -> rules.onReadRequest(ticket, false));
    }

    Transition leaseReadRequest(long ticket) {
        return lead(rules -> rules.onReadRequest(ticket, true));
    }

    Transition peerRestarted(NodeId peer) {
        return lead(rules -> rules.onPeerRestarted(peer, false));
    }

    /** Reports that {@code peer} has restarted on another storage. */
    Transition peerRestartedOn(NodeId peer, StorageId storage) {
        storages.started(peer, storage, 1);
        return lead(rules -> rules.onPeerRestarted(peer, true));
    }

    Leader leader() {
        return (Leader) state;
    }

    Progress progressOf(NodeId peer) {
        return java.util.Objects.requireNonNull(leader().progress().get(peer));
    }

    /** Sets the progress of {@code peer}. */
    void assume(NodeId peer, Progress progress) {
        Map<NodeId, Progress> all = new TreeMap<>(leader().progress());
        all.put(peer, progress);
        state = leader().withProgress(all);
    }

    ReadRounds reads() {
        return leader().reads();
    }

    private Transition decide(Function<Rules<?>, Transition> rule) {
        return carryOut(Rules.decide(Rules.of(view, state, nowNanos), rule));
    }

    private Transition lead(Function<LeaderRules, Transition> rule) {
        return carryOut(Rules.decide(new LeaderRules(view, leader(), nowNanos), rule));
    }

    private Transition carryOut(Transition transition) {
        for (LogMutation mutation : transition.writes()) {
            if (mutation instanceof EntriesAppended appended) {
                log.apply(appended);
            } else if (mutation instanceof PrefixCompacted compacted) {
                log.apply(compacted);
            } else if (mutation instanceof SnapshotInstalled installed) {
                log.apply(installed);
            } else if (mutation instanceof StorageSaved saved) {
                storages.save(saved.value());
            }
        }
        state = transition.next();
        return transition;
    }

    /** Returns the messages that a transition sends to {@code peer}, immediately or once durable. */
    static List<PeerMessage> messagesTo(NodeId peer, Transition transition) {
        List<Outbound> all = new ArrayList<>(transition.sendNow());
        all.addAll(transition.sendOnceDurable());
        return all.stream()
                .filter(outbound -> outbound.to().equals(peer))
                .map(Outbound::message)
                .toList();
    }
}
