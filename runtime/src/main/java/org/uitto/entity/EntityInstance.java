package org.uitto.entity;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.UserFailures;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HostedBehavior;
import org.uitto.replicated.internal.behavior.HostedTimers;
import org.uitto.replicated.internal.behavior.StateGuard;

/** The handlers of one entity, made for it when it is woken. Not thread-safe. */
final class EntityInstance<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(EntityInstance.class);

    private final String id;
    private final HostedBehavior<Command, Object, Object> behavior;
    private final @Nullable HostedTimers<Command, Object> timers;
    private final @Nullable Deletable<Object> deletable;
    private final boolean hearsSignals;

    /** The term of the leadership that it was told of last. */
    private long toldTerm;

    @SuppressWarnings("unchecked") // Its events and states come from itself.
    EntityInstance(String id, ReplicatedBehavior<Command, ?, ?> own, StateGuard guard) {
        this.id = id;
        this.behavior = new HostedBehavior<>((ReplicatedBehavior<Command, Object, Object>) own, guard);
        this.timers = behavior.timers().orElse(null);
        this.hearsSignals = !behavior.signals().isEmpty();
        this.deletable = own instanceof Deletable ? (Deletable<Object>) own : null;
        behavior.endAt(this::isOver);
    }

    boolean isOf(String entityId) {
        return id.equals(entityId);
    }

    HostedBehavior<Command, Object, Object> behavior() {
        return behavior;
    }

    /** Returns the state after {@code event}, which may be an imported snapshot. */
    Object apply(Object state, Object event) {
        return event instanceof ImportedState imported ? imported.state() : behavior.apply(state, event);
    }

    /** Null if it never has any. */
    @Nullable
    HostedTimers<Command, Object> timers() {
        return timers;
    }

    /** @param state null before the first event, if that is how its behavior begins */
    boolean isOver(@Nullable Object state) {
        return state != null && deletable != null && deletable.isDeleted(state);
    }

    /**
     * Tells it that it is there, and that the node leads, once in each term. Empty if it was told, or does nothing about it.
     *
     * @param state the one that it wakes up in
     * @param term of this node's leadership; 0 if it does not lead
     */
    Optional<Runnable> greeting(Object state, long term) {
        return !hearsSignals || term == 0 || toldTerm == term
                ? Optional.empty()
                : Optional.of(() -> greet(state, term));
    }

    private void greet(Object state, long term) {
        if (toldTerm != term) { // Several commands may have been on their way.
            toldTerm = term;
            tell(state, new ReplicaSignal.RecoveryCompleted());
            tell(state, new ReplicaSignal.LeadershipGained(term));
        }
    }

    private void tell(Object state, ReplicaSignal signal) {
        try {
            behavior.tell(state, signal);
        } catch (Throwable e) {
            LOG.error("The handler of signal {} failed for entity {}", signal, id, UserFailures.contain(e));
        }
    }
}
