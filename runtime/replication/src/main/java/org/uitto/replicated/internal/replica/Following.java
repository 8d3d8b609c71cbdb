package org.uitto.replicated.internal.replica;

import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.log.EntryBatch;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;

/** The phase of a replica that has a state, and handles no commands. It ends when the node is elected. */
final class Following<Command, Event, State> extends Applying<Command, Event, State> {
    Following(ReplicaContext<Command, Event, State> replica) {
        super(replica);
    }

    /** Only the recovered log shows whether the replica is stateless. That is before the first notice. */
    @Override
    Behavior<ReplicaInput> onNotice(StateMachineNotification notice) {
        return notice.accept(replica.setup.isStateless().getAsBoolean() ? new AwaitingState<>(replica) : this);
    }

    @Override
    boolean servesReads() {
        return replica.isReadable();
    }

    /** It may be the only replica that has a view, so it serves from an unverified state, as it does without a leader. */
    @Override
    boolean servesRefusedReads() {
        return replica.isReadable(false);
    }

    @Override
    void apply(EntryBatch batch) throws CodecException {
        replica.applied.apply(batch, null);
    }

    @Override
    public Behavior<ReplicaInput> onLeadershipGained(LeadershipGained gained) {
        SpeculativeState<State> speculative;
        try {
            speculative = replica.applied.readUncommitted(gained.uncommitted());
        } catch (Throwable e) {
            return fail("The entries " + gained.uncommitted(), "applied", ApplicationExceptionPolicy.contain(e));
        }
        if (replica.applied.skipped().isBehind()) {
            // Proxies are not notified of this leader, because its replies would be wrong.
            replica.leader.onLeaderChanged(gained.term(), Optional.empty());
            replica.release.onElected();
            return this;
        }
        return Leading.enter(replica, gained, speculative);
    }
}
