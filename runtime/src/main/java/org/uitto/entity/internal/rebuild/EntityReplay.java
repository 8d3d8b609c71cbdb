package org.uitto.entity.internal.rebuild;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.ImportedState;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.NumberedEvent;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.events.EventReader.Persisted;

/**
 * Applies an entity's events to a private state, with a behavior instance of its own, and tracks whether any are missing. The state is not
 * copied between events. Used by one thread at a time.
 */
final class EntityReplay<Command> {
    private static final String INCOMPLETE =
            "its history is incomplete: some of its events are not retained (uitto.events.keep)";

    private final KryoCodec codec;
    private final HandlerRunner<Command, Object, Object> behavior;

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
        this.behavior = HandlerRunner.ofEntity(own, MutableStateCopier.ofEntities(codec));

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
                AppliedEvent<Object> applied =
                        behavior.apply(exists ? new Life<>(state, sequenceNr) : behavior.newLife(), event);
                if (!behavior.isPersistentBehavior()) {
                    Objects.requireNonNull(applied.state(), "it returned null");
                }
                // The first result may be a constant. Later events change a private copy in place.
                state = applied.isInPlace() || applied.endsLife()
                        ? applied.state()
                        : behavior.own(behavior.lifeAfter(applied));
                exists = !applied.endsLife();
            } catch (Throwable e) {
                refusal = Optional.of("the event handler failed for event " + sequenceNr + ", a "
                        + event.event().getClass().getName() + ": " + ApplicationExceptionPolicy.contain(e));
            }
        }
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
        return behavior.hasTimers() && exists && state != null
                ? new NestedBehaviorTimers<>(behavior::timers).after(state, running, state, nowMillis)
                : EntityRecord.NO_TIMERS;
    }
}
