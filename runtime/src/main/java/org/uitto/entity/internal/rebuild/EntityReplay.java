package org.uitto.entity.internal.rebuild;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Deletable;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.ImportedState;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.NumberedEvent;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.NestedBehaviorAdapter;
import org.uitto.replicated.internal.events.EventReader.Persisted;

/**
 * Applies an entity's events to a private state, with a behavior instance of its own, and tracks whether any are missing. The state is not
 * copied between events. Used by one thread at a time.
 */
final class EntityReplay<Command> {
    private static final String INCOMPLETE =
            "its history is incomplete: some of its events are not retained (uitto.events.keep)";

    private final KryoCodec codec;
    private final NestedBehaviorAdapter<Command, Object, Object> behavior;
    private final EventHandler<Object, Object> handler;
    private final Deletable<Object> deletable;

    private Object state;
    private long sequenceNr;

    /** If not, the next event is applied to the empty state. */
    private boolean exists;

    /** Why the state is unknown, until the entity is created again. */
    private Optional<String> refusal = Optional.empty();

    @SuppressWarnings("unchecked") // It only receives its own events and states.
    EntityReplay(ReplicatedBehavior<Command, ?, ?> created, KryoCodec codec) {
        var own = (ReplicatedBehavior<Command, Object, Object>) created;
        this.codec = codec;
        this.behavior = new NestedBehaviorAdapter<>(own, MutableStateCopier.ofEntities(codec));
        this.handler = Inside.eventHandler(own);
        this.deletable = own instanceof Deletable ? (Deletable<Object>) own : any -> false;
        this.state = behavior.emptyState();
    }

    void apply(EntityHistory.Page page) {
        if (page.followsGap()) {
            refusal = Optional.of(INCOMPLETE);
        }
        for (Persisted command : page.commands()) {
            if (command.events().get(0) instanceof Happened first && startsEntity(first.sequenceNr())) {
                reset();
            }
            for (Object event : command.events()) {
                if (event instanceof Happened happened) {
                    apply(happened.numbered());
                } else {
                    reset();
                }
            }
        }
    }

    /**
     * Numbers start again after an entity has deleted itself. Otherwise, event 1 may follow events from before protocol version 3, which
     * have no numbers; a {@code PersistentBehavior} never ran with such a version.
     */
    private boolean startsEntity(long number) {
        return number == 1 && (sequenceNr > 0 || (!exists && behavior.isPersistentBehavior()));
    }

    private void reset() {
        exists = false;
        sequenceNr = 0;
        refusal = Optional.empty();
    }

    void apply(NumberedEvent event) {
        if (event.event() instanceof ImportedState || behavior.isDurableState()) { // It replaces the whole state.
            reset();
        }
        sequenceNr = event.sequenceNr();
        if (refusal.isEmpty()) {
            try {
                state = event.event() instanceof ImportedState imported ? imported.state() : stateAfter(event);
                exists = state == null || !deletable.isDeleted(state);
            } catch (Throwable e) {
                refusal = Optional.of("the event handler failed for event " + sequenceNr + ", a "
                        + event.event().getClass().getName() + ": " + ApplicationExceptionPolicy.contain(e));
            }
        }
    }

    private Object stateAfter(NumberedEvent event) throws KryoSerializationException {
        Object after = exists ? state : emptyState();
        behavior.setSequenceNr(sequenceNr);
        for (Object each : behavior.eventsOf(event)) {
            after = handler.apply(after, each);
        }
        return behavior.isPersistentBehavior() ? after : Objects.requireNonNull(after, "it returned null");
    }

    /** Returns a copy, because the empty state may be a mutable constant. */
    private Object emptyState() throws KryoSerializationException {
        Object empty = behavior.emptyState();
        return empty == null
                ? behavior.emptyState()
                : behavior.fromSnapshot(codec.wake(codec.rest(behavior.toSnapshot(empty))));
    }

    /** Returns the number of the last event so far. */
    long sequenceNr() {
        return sequenceNr;
    }

    /** Returns why this is not the state after event {@code lastSequenceNr}, if there is a reason. */
    Optional<String> refusal(long lastSequenceNr) {
        return refusal.or(() -> sequenceNr == lastSequenceNr ? Optional.empty() : Optional.of(INCOMPLETE));
    }

    /** Returns the stored form of the state; null if the entity has deleted itself. */
    @Nullable
    RestingValue serialized() throws KryoSerializationException {
        return exists ? codec.rest(behavior.toSnapshot(state)) : null;
    }

    /** Returns the timer deadlines of the state. A timer that is among the {@code running} ones keeps its deadline. */
    long[] times(long[] running, long nowMillis) {
        return behavior.timers()
                .filter(timers -> exists && state != null)
                .map(timers -> new NestedBehaviorTimers<>(timers).after(state, running, state, nowMillis))
                .orElse(EntityRecord.NO_TIMERS);
    }
}
