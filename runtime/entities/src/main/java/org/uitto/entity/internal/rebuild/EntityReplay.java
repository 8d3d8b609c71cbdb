package org.uitto.entity.internal.rebuild;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.internal.rebuild.HistoryEntry.Source;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * Applies an entity's events with a behavior instance of its own, and tracks whether any are missing. The handlers get their states as on
 * the leader, except that every large one is changed in place. Used by one thread at a time.
 */
final class EntityReplay<Command> {
    private static final String INCOMPLETE =
            "its history is incomplete: some of its events are not retained (uitto.events.keep)";

    private final KryoCodec codec;
    private final MutableStateCopier copier;
    private final HandlerRunner<Command, Object, Object> runner;

    /** Null if the next event is applied to the empty state. */
    private @Nullable Life<Object> life;

    /** The number of the last event, even if that has failed or has deleted the entity. */
    private long sequenceNr;

    /** Why the state is unknown, until the entity is created again. */
    private Optional<String> refusal = Optional.empty();

    private boolean isImportRunning;

    @SuppressWarnings("unchecked") // It only receives its own events and states.
    EntityReplay(ReplicatedBehavior<Command, ?, ?> behavior, KryoCodec codec) {
        this.codec = codec;
        this.copier = MutableStateCopier.ofEntities(codec);
        this.runner = HandlerRunner.ofEntity((ReplicatedBehavior<Command, Object, Object>) behavior, copier);
    }

    void apply(EntityHistory.Page page) {
        if (page.followsGap()) {
            refusal = Optional.of(INCOMPLETE);
        }
        page.entries().forEach(this::apply);
    }

    private void apply(HistoryEntry entry) {
        boolean mayStartLife = true;
        for (EntityEvent event : entry.events()) {
            if (event instanceof Happened happened) {
                if (mayStartLife && startsLife(happened.sequenceNr())) {
                    reset();
                }
                apply(happened.numbered());
            } else {
                reset();
            }
            mayStartLife = entry.source() == Source.COMMAND; // Imported events can share a number.
        }
        isImportRunning = entry.source() == Source.RUNNING_IMPORT;
    }

    /**
     * The stored numbers separate the lives, even if the present handler would not have deleted the entity. Event 1 may also follow events
     * from before protocol version 3, which have no numbers; a {@code PersistentBehavior} never ran with such a version.
     */
    private boolean startsLife(long number) {
        return number == 1 && (sequenceNr > 0 || runner.isPersistentBehavior());
    }

    private void reset() {
        life = null;
        sequenceNr = 0;
        refusal = Optional.empty();
    }

    /** Applies the next event of the present life. */
    void apply(NumberedEvent event) {
        if (event.event() instanceof ImportedState || runner.isDurableState()) { // It replaces the whole state.
            reset();
        }
        sequenceNr = event.sequenceNr();
        isImportRunning = false;
        if (refusal.isEmpty()) {
            try {
                life = lifeAfter(runner.apply(life == null ? runner.newLife() : life, event));
            } catch (Throwable e) {
                refusal = Optional.of("the event handler failed for event " + sequenceNr + ", a "
                        + event.event().getClass().getName() + ": " + ApplicationExceptionPolicy.contain(e));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // A handler would not recognize a copy of its constant empty state.
    private @Nullable Life<Object> lifeAfter(AppliedEvent<Object> applied) {
        if (applied.endsLife()) {
            return null;
        }
        Life<Object> next = runner.lifeAfter(applied);
        boolean startsInPlace = !applied.isInPlace()
                && next.state() != runner.emptyState()
                && copier.sizeOfChangedState() >= MutableStateCopier.MIN_IN_PLACE_SIZE;
        return startsInPlace ? new Life<>(runner.own(next), next.sequenceNr()) : next;
    }

    /** Returns the number of the last event so far. */
    long sequenceNr() {
        return sequenceNr;
    }

    /** Returns whether the last events so far are from an import that has not finished. */
    boolean isImportRunning() {
        return isImportRunning;
    }

    /** Returns why this is not the state after event {@code lastSequenceNr}, if there is a reason. */
    Optional<String> refusal(long lastSequenceNr) {
        return refusal.or(() -> sequenceNr == lastSequenceNr ? Optional.empty() : Optional.of(INCOMPLETE));
    }

    /** Returns the stored form of the state; null if the entity has deleted itself. */
    @Nullable
    RestingValue serialized() throws KryoSerializationException {
        return life == null ? null : codec.rest(runner.toSnapshot(life.state()));
    }

    /** Returns the timers of the record that this state replaces. */
    ReplacedTimers<Command> timersOf(@Nullable EntityRecord replaced) {
        return ReplacedTimers.of(replaced, runner, codec);
    }

    /** Returns the timers that the state declares. */
    Timers<Command> timers() {
        return life == null ? Timers.none() : runner.timers(life.state());
    }
}
