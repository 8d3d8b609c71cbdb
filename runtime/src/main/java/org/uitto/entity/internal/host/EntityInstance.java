package org.uitto.entity.internal.host;

import java.util.Optional;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.Deletable;
import org.uitto.entity.ImportedState;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.NumberedEvent;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.NestedBehaviorAdapter;

/** The behavior instance of an active entity, created on activation. Not thread-safe. */
public final class EntityInstance<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(EntityInstance.class);

    private final EntityActor<Command> actor;
    private final NestedBehaviorAdapter<Command, Object, Object> behavior;
    private final @Nullable NestedBehaviorTimers<Command, Object> timers;
    private final @Nullable Deletable<Object> deletable;
    private final boolean handlesSignals;
    private final boolean handlesStop;

    /** The term of the leadership that has created it for a command; 0 if it is passive. */
    long createdInTerm;

    /** The number of values that its state had when it was last copied to be changed in place. */
    long ownedSize;

    /** The last leadership term for which the initial signals were delivered. */
    private long signaledTerm;

    @SuppressWarnings("unchecked") // It only receives its own events and states.
    public EntityInstance(EntityActor<Command> actor, ReplicatedBehavior<Command, ?, ?> own, MutableStateCopier guard) {
        this.actor = actor;
        this.behavior = new NestedBehaviorAdapter<>((ReplicatedBehavior<Command, Object, Object>) own, guard);
        this.timers = behavior.timers().map(NestedBehaviorTimers::new).orElse(null);
        this.handlesSignals = !behavior.signals().isEmpty();
        this.deletable = own instanceof Deletable ? (Deletable<Object>) own : null;
        behavior.endAt(this::isDeleted);
        if (actor.isExposed()) {
            actor.observe(behavior::isApplying);
        }
        this.handlesStop =
                handlesSignals && behavior.signals().stream().anyMatch(type -> type.isInstance(PostStop.instance()));
    }

    boolean hasId(String entityId) {
        return actor.entityId().equals(entityId);
    }

    /** Returns whether nothing looks at a state once the next event has been applied to it. */
    boolean mayChangeInPlace() {
        return behavior.isPersistentBehavior() && !behavior.isDurableState() && timers == null && deletable == null;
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

    public NestedBehaviorAdapter<Command, Object, Object> behavior() {
        return behavior;
    }

    /** Returns the state after {@code event}, which may be an imported snapshot. */
    public Object apply(Object state, NumberedEvent event) {
        return event.event() instanceof ImportedState imported ? imported.state() : behavior.apply(state, event);
    }

    /** Returns null if the behavior never has timers. */
    public @Nullable NestedBehaviorTimers<Command, Object> timers() {
        return timers;
    }

    /** @param state may be null before the first event, if that is the behavior's empty state */
    boolean isDeleted(@Nullable Object state) {
        return state != null && deletable != null && deletable.isDeleted(state);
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
        } else if (behavior.isPersistentBehavior()) {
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
            return behavior.signal(state, signal);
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
