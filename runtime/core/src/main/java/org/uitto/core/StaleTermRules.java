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
 * Handles messages from an earlier term (paper §5.1): requests are rejected with the current term, and replies are
 * ignored. Messages that are independent of the term go to the rules of the role.
 */
record StaleTermRules(Rules<?> rules) implements PeerMessage.Handler<Transition> {
    private Transition ignored() {
        return Transition.to(rules.state());
    }

    private Transition replyTo(NodeId from, PeerMessage reply) {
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
        return replyTo(request.from(), new RequestVoteReply(term(), self(), false));
    }

    @Override
    public Transition onRequestVoteReply(RequestVoteReply reply) {
        return ignored();
    }

    @Override
    public Transition onAppendEntries(AppendEntries request) {
        return replyTo(request.from(), rejection(request.prev().index()));
    }

    @Override
    public Transition onAppendEntriesReply(AppendEntriesReply reply) {
        return ignored();
    }

    @Override
    public Transition onInstallSnapshot(InstallSnapshot offer) {
        return replyTo(offer.from(), rejection(offer.snapshot().position().index()));
    }

    private AppendEntriesReply rejection(long prevIndex) {
        return new AppendEntriesReply(term(), self(), new Conflict(prevIndex, LogPosition.ZERO));
    }

    @Override
    public Transition onHeartbeat(Heartbeat heartbeat) {
        long round = heartbeat.hasReadIndex() ? 0 : heartbeat.round();
        return replyTo(heartbeat.from(), new HeartbeatReply(term(), self(), round, heartbeat.awaited()));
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

    /** The sender's term is older, but it may still be replying to the current pre-vote. */
    @Override
    public Transition onRequestPreVoteReply(RequestPreVoteReply reply) {
        return rules.checkStorage(rules.onRequestPreVoteReply(reply));
    }

    @Override
    public Transition onHello(Hello hello) {
        return rules.checkStorage(rules.onHello(hello));
    }

    @Override
    public Transition onHelloReply(HelloReply reply) {
        return rules.checkStorage(rules.onHelloReply(reply));
    }
}
