package org.uitto.entity.importing;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.journal.Tagged;
import org.uitto.entity.OldEvent;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;

/** Applies the typed adapters and the translations of an import, and detects an adapter that the user did not pass. Thread-safe. */
final class ImportTranslator {
    private final ImportPlan plan;

    ImportTranslator(ImportPlan plan) {
        this.plan = plan;
    }

    /** Returns the events that {@code stored} becomes: one, several or none. */
    List<Object> events(StoredEvent stored) {
        Object payload = stored.payload() instanceof Tagged tagged ? tagged.payload() : stored.payload();
        if (plan.eventAdapter == null && !stored.manifest().isEmpty()) {
            throw new EntitySkippedException("Event " + stored.sequenceNr()
                    + " was written by an event adapter, with manifest \"" + stored.manifest()
                    + "\". If the old behavior has an eventAdapter(), pass it to withEventAdapter. If a classic adapter or"
                    + " a translation converts the event, pass an adapter that returns each event unchanged.");
        }
        List<Object> events = new ArrayList<>();
        for (Object event :
                plan.eventAdapter == null ? List.of(payload) : plan.eventAdapter.apply(payload, stored.manifest())) {
            if (plan.translation == null) {
                events.add(event);
            } else {
                plan.translation.apply(event).forEach(events::add);
            }
        }
        return events;
    }

    /** Returns the imported form of a stored snapshot or durable state. */
    OldEvent state(ActorSystem<?> system, long sequenceNr, Object snapshot) {
        ImportedState state = new ImportedState(convert(snapshot));
        try {
            KryoCodec.get(system).rest(state);
        } catch (KryoSerializationException e) {
            throw new EntitySkippedException(
                    "Its snapshot, a " + state.state().getClass().getName()
                            + ", cannot be stored. Convert it with withSnapshotAdapter or translatingSnapshots. "
                            + e.getMessage());
        }
        return new OldEvent(sequenceNr, List.of(state));
    }

    private Object convert(Object snapshot) {
        if (plan.translation != null && plan.snapshotTranslation == null) {
            throw new EntitySkippedException(
                    "This entity can only be imported with its snapshot, but only events are translated. Pass a function to translatingSnapshots; it may return the state unchanged.");
        }
        Object state = plan.snapshotAdapter == null ? snapshot : plan.snapshotAdapter.apply(snapshot);
        if (plan.snapshotTranslation != null) {
            state = plan.snapshotTranslation.apply(state);
        }
        if (state == null) {
            throw new EntitySkippedException("Its snapshot was converted to null, which is not a valid state.");
        }
        return state;
    }
}
