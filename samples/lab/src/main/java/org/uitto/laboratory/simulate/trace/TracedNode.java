package org.uitto.laboratory.simulate.trace;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.core.Transition.Outbound;
import org.uitto.laboratory.simulate.trace.TraceEvent.Role;
import org.uitto.laboratory.simulate.trace.TraceEvent.State;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.NodeId;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.internal.invariants.CoverageObserver;
import org.uitto.testkit.internal.invariants.NodeObserver;

/**
 * Translates one node's transitions into the trace events of etcd's Raft. Three differences are mapped to etcd's
 * behavior:
 * <ul>
 * <li>A node acknowledges its own entries and its own vote by a message to itself, which it receives once they are
 *     durable.
 * <li>The commit index survives a restart. In Uitto it does not, so the previous value is traced until the node has
 *     caught up with it.
 * <li>A message that a node ignores, such as a vote request while it has a leader, is traced as lost by the network.
 * </ul>
 */
final class TracedNode implements NodeObserver {
    private final ProtocolTrace trace;
    private final String self;
    private State state = new State(0, State.NO_VOTE, 0, Role.FOLLOWER, 0);
    private long commitWhenReady;
    private long decidedWrites;
    private long durableWrites;
    private boolean needsReady;
    private final List<OwnWrite> ownWrites = new ArrayList<>();
    private @Nullable PeerMessage arrived;

    /** A self-acknowledgement that is received once write {@code number} is durable. */
    private record OwnWrite(long number, TraceMessage acknowledgement) {}

    TracedNode(ProtocolTrace trace, String self) {
        this.trace = trace;
        this.self = self;
    }

    /** Returns whether all of the node's decisions are durable and have been traced. */
    boolean isIdle() {
        return durableWrites == decidedWrites && !needsReady;
    }

    @Override
    public void onStarted(RoleState initial, LogView log) {
        decidedWrites = 0;
        durableWrites = 0;
        ownWrites.clear();
        arrived = null;
        needsReady = false;
        state = new State(
                initial.term(),
                voteOf(initial.current()),
                commitWhenReady,
                Role.FOLLOWER,
                log.last().index());
        emit("InitState", null);
    }

    @Override
    public void onInput(RaftInput input) {
        arrived = input instanceof PeerEnvelope envelope ? envelope.message() : null;
    }

    @Override
    public void onDurable(Persisted persisted) {
        durableWrites = persisted.writeNumber();
        ready();
        OwnWrite newest = null; // It acknowledges all earlier ones too.
        for (OwnWrite written : ownWrites) {
            newest = written.number() <= durableWrites ? written : newest;
        }
        ownWrites.removeIf(written -> written.number() <= durableWrites);
        if (newest != null
                && newest.acknowledgement().term() == state.term()
                && state.role() == roleOfAcknowledgement(newest)) {
            emit("Receive" + newest.acknowledgement().type().event(), newest.acknowledgement());
        }
    }

    private static Role roleOfAcknowledgement(OwnWrite written) {
        return written.acknowledgement().type() == TraceMessage.Type.VOTE_RESP ? Role.CANDIDATE : Role.LEADER;
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        PeerMessage message = arrived;
        boolean stale = message != null && message.term() < before.term();
        if (message != null && !CoverageObserver.detectsRestart(before, transition, message)) {
            arrived = null;
            receive(message, before, transition);
        }
        boolean writes = !transition.writes().isEmpty();
        decidedWrites += writes ? 1 : 0;
        change(transition.next());
        append(transition, log);
        commit(transition.next());
        transition.sendNow().forEach(outbound -> send(outbound, stale));
        transition.sendOnceDurable().forEach(outbound -> send(outbound, stale));
        needsReady |= writes;
        if (needsReady && decidedWrites == durableWrites) {
            ready();
        }
    }

    private void receive(PeerMessage message, RoleState before, Transition transition) {
        TraceMessage received = trace.received(message, self);
        boolean ignored = message instanceof RequestVote
                && message.term() > before.term()
                && transition.next().term() == before.term();
        if (received != null && !ignored) {
            emit("Receive" + received.type().event(), received);
        }
    }

    private void change(RoleState next) {
        Role role = next instanceof Leader ? Role.LEADER : next instanceof Candidate ? Role.CANDIDATE : Role.FOLLOWER;
        boolean later = next.term() > state.term();
        String vote = voteOf(next.current());
        if (role == Role.CANDIDATE && later) {
            state = new State(next.term(), vote, state.commit(), role, state.log());
            emit("BecomeCandidate", null);
            acknowledgeOnceDurable(TraceMessage.ownVote(self, next.term()));
        } else if (role == Role.FOLLOWER && (later || state.role() != role)) {
            String kept = later ? State.NO_VOTE : state.vote();
            state = new State(next.term(), kept, state.commit(), role, state.log());
            emit("BecomeFollower", null);
        } else if (role == Role.LEADER && state.role() != role) {
            state = state.as(role);
            emit("BecomeLeader", null);
        }
        needsReady |= !vote.equals(state.vote());
        state = state.withVote(vote);
    }

    private void append(Transition transition, LogView log) {
        for (LogMutation mutation : transition.writes()) {
            if (mutation instanceof EntriesAppended appended && state.role() == Role.LEADER) {
                long last = appended.last().index();
                for (long index = state.log() + 1; index <= last; index++) {
                    emit("Replicate", null);
                    state = state.withLog(index);
                }
                acknowledgeOnceDurable(TraceMessage.ownEntries(self, state.term(), last));
            }
        }
        state = state.withLog(log.last().index());
    }

    private void acknowledgeOnceDurable(TraceMessage acknowledgement) {
        ownWrites.add(new OwnWrite(decidedWrites, acknowledgement));
        emit("Send" + acknowledgement.type().event(), acknowledgement);
        needsReady = true;
    }

    private void commit(RoleState next) {
        if (next.commitIndex() > state.commit()) {
            state = state.withCommit(next.commitIndex());
            needsReady = true;
            if (state.role() == Role.LEADER) {
                emit("Commit", null);
            }
        }
    }

    private void send(Outbound outbound, boolean stale) {
        TraceMessage message = TraceMessage.of(outbound.message(), self, trace.number(outbound.to()), stale);
        if (message != null) {
            trace.sent(outbound.message(), message);
            emit("Send" + message.type().event(), message);
            needsReady = true;
        }
    }

    private void ready() {
        needsReady = false;
        commitWhenReady = state.commit();
        emit("Ready", null);
    }

    private void emit(String name, @Nullable TraceMessage message) {
        trace.add(name, self, state, message);
    }

    private String voteOf(TermAndVote current) {
        return current.votedFor().map((NodeId node) -> trace.number(node)).orElse(State.NO_VOTE);
    }
}
