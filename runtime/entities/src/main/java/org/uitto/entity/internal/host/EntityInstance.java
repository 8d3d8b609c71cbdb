package org.uitto.entity.internal.host;

import java.util.Optional;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.MutableStateCopier;

/** The behavior instance of an active entity, created on activation. Not thread-safe. */
public final class EntityInstance<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(EntityInstance.class);
    private static final int MAX_SMALL_STATE_BYTES = 128;

    private final EntityActor<Command> actor;
    private final HandlerRunner<Command, Object, Object> runner;
    private final @Nullable NestedBehaviorTimers<Command, Object> timers;
    private final boolean handlesSignals;
    private final boolean handlesStop;

    /** The term of the leadership that has created it for a command; 0 if it is passive. */
    long createdInTerm;

    /** The number of values that its state had when it was last copied to be changed in place. */
    long ownedSize;

    /** The serialized size of its state when that was last measured; 0 before. */
    long stateBytes;

    /** Whether Kryo serialized its state when that was last measured. */
    boolean hasKryoState;

    /** The estimated size of its events since then. */
    long unmeasuredBytes;

    /** The number of values that its next event replaces: those of a durable state, and otherwise none. */
    int replacedSize;

    /** Whether it waits for its state to be measured. */
    boolean isQueuedForMeasuring;

    /** The last leadership term for which the initial signals were delivered. */
    private long signaledTerm;

    @SuppressWarnings("unchecked") // It only receives its own events and states.
    public EntityInstance(EntityActor<Command> actor, ReplicatedBehavior<Command, ?, ?> own, MutableStateCopier guard) {
        this.actor = actor;
        this.runner = HandlerRunner.ofEntity((ReplicatedBehavior<Command, Object, Object>) own, guard);
        this.timers = runner.hasTimers() ? new NestedBehaviorTimers<>(runner::timers) : null;
        this.handlesSignals = !runner.signals().isEmpty();

        if (actor.isExposed()) {
            actor.observe(runner::isApplying);
        }
        this.handlesStop =
                handlesSignals && runner.signals().stream().anyMatch(type -> type.isInstance(PostStop.instance()));
    }

    boolean handlesStop() {
        return handlesStop;
    }

    EntityActor<Command> actor() {
        return actor;
    }

    /** Returns whether the behavior can act on its own, or notice that it is stopped. */
    boolean needsActivation() {
        return actor.isExposed() || handlesStop;
    }

    /** Returns whether its state is small and fast to read, and nothing but its factory can notice another activation. */
    boolean isCheapToActivate() {
        return hasKryoState
                && stateBytes + unmeasuredBytes <= MAX_SMALL_STATE_BYTES
                && timers == null
                && !handlesSignals
                && !needsActivation()
                && !runner.isPersistentBehavior();
    }

    public HandlerRunner<Command, Object, Object> runner() {
        return runner;
    }

    /** Returns null if the behavior never has timers. */
    public @Nullable NestedBehaviorTimers<Command, Object> timers() {
        return timers;
    }

    /**
     * Returns the action that delivers {@code RecoveryCompleted} and {@code LeadershipGained}, once per term. Empty if
     * they were delivered already or the behavior has no signal handler.
     *
     * <p>A {@link PersistentBehavior} receives them at once instead, because in Pekko they precede its first command.
     *
     * @param state the state at activation
     * @param term the term of this node's leadership; 0 if it is not the leader
     */
    public Optional<Runnable> initialSignals(Object state, long term) {
        if (!handlesSignals || term == 0 || signaledTerm == term) {
            return Optional.empty();
        } else if (runner.isPersistentBehavior()) {
            sendInitialSignals(state, term);
            return Optional.empty();
        }
        return Optional.of(() -> sendInitialSignals(state, term));
    }

    private void sendInitialSignals(Object state, long term) {
        if (signaledTerm != term) { // Several commands may have been in flight.
            signaledTerm = term;
            sendSignal(state, new ReplicaSignal.RecoveryCompleted());
            sendSignal(state, new ReplicaSignal.LeadershipGained(term));
        }
    }

    /** Returns whether the behavior has a handler for {@code signal}. */
    boolean sendSignal(Object state, Signal signal) {
        try {
            return runner.signal(state, signal);
        } catch (Throwable e) {
            LOG.error(
                    "The handler of signal {} failed for entity {}",
                    signal,
                    actor.entityId(),
                    ApplicationExceptionPolicy.contain(e));
            return true;
        }
    }
}
