package org.uitto.core;

import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.PeerMessage.RequestPreVote;
import org.uitto.core.PeerMessage.RequestPreVoteReply;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;
import org.uitto.core.PeerMessage.TimeoutNow;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;

/**
 * Answers to what was sent in an earlier term (paper §5.1): whoever asks learns of the later one, replies are ignored. Messages that belong to
 * no term are for the role's own rules.
 */
record StaleTermRules(Rules<?> rules) implements PeerMessage.Handler<Transition> {
    private Transition ignored() {
        return Transition.to(rules.state());
    }

    private Transition told(NodeId from, PeerMessage reply) {
        return ignored().sendNow(from, reply);
    }

    private long term() {
        return rules.state().term();
    }

    private NodeId self() {
        return rules.node.self();
    }

    @Override
    public Transition onRequestVote(RequestVote request) {
        return told(request.from(), new RequestVoteReply(term(), self(), false));
    }

    @Override
    public Transition onRequestVoteReply(RequestVoteReply reply) {
        return ignored();
    }

    @Override
    public Transition onAppendEntries(AppendEntries request) {
        return told(request.from(), refusing(request.prev().index()));
    }

    @Override
    public Transition onAppendEntriesReply(AppendEntriesReply reply) {
        return ignored();
    }

    @Override
    public Transition onInstallSnapshot(InstallSnapshot offer) {
        return told(offer.from(), refusing(offer.snapshot().position().index()));
    }

    private AppendEntriesReply refusing(long prevIndex) {
        return new AppendEntriesReply(term(), self(), new Conflict(prevIndex, LogPosition.ZERO));
    }

    @Override
    public Transition onHeartbeat(Heartbeat heartbeat) {
        return told(heartbeat.from(), new HeartbeatReply(term(), self(), heartbeat.round(), heartbeat.awaited()));
    }

    @Override
    public Transition onHeartbeatReply(HeartbeatReply reply) {
        return ignored();
    }

    @Override
    public Transition onTimeoutNow(TimeoutNow order) {
        return ignored();
    }

    @Override
    public Transition onRequestPreVote(RequestPreVote request) {
        return rules.onRequestPreVote(request);
    }

    /** The sender's term is older than ours, and yet it may well have answered what we ask now. */
    @Override
    public Transition onRequestPreVoteReply(RequestPreVoteReply reply) {
        return rules.judged(rules.onRequestPreVoteReply(reply));
    }

    @Override
    public Transition onHello(Hello hello) {
        return rules.judged(rules.onHello(hello));
    }

    @Override
    public Transition onHelloReply(HelloReply reply) {
        return rules.judged(rules.onHelloReply(reply));
    }
}
