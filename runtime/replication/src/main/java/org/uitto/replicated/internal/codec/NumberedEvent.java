package org.uitto.replicated.internal.codec;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.RestingValue;

/**
 * An event of an entity in its stored form, with its metadata.
 *
 * @param sequenceNr from 1; 0 if the event has no number
 * @param tags sorted
 * @param manifest the manifest for the behavior's event adapter; may be empty
 * @param persistenceId empty if it consists of the entity's type and id
 * @param event the result of the behavior's event adapter
 * @param bytes {@code event} in serialized form, if the leader has needed that before it writes the log; otherwise null
 * @param value the serialized value of a record that {@code event} stores, so that it is serialized only once; otherwise null
 */
public record NumberedEvent(
        long sequenceNr,
        List<String> tags,
        String manifest,
        String persistenceId,
        Object event,
        @Nullable RestingValue bytes,
        @Nullable RestingValue value) {
    /** Creates an event that has not been serialized. */
    public NumberedEvent(long sequenceNr, List<String> tags, String manifest, String persistenceId, Object event) {
        this(sequenceNr, tags, manifest, persistenceId, event, null, null);
    }

    /** Returns this event with its serialized form, or without one. */
    public NumberedEvent withBytes(@Nullable RestingValue serialized) {
        return new NumberedEvent(sequenceNr, tags, manifest, persistenceId, event, serialized, value);
    }

    /** Returns this event with the serialized value of its record. */
    public NumberedEvent withValue(RestingValue serialized) {
        return new NumberedEvent(sequenceNr, tags, manifest, persistenceId, event, bytes, serialized);
    }

    /** Returns an event without other metadata than its number. */
    public static NumberedEvent of(long sequenceNr, Object event) {
        return new NumberedEvent(sequenceNr, List.of(), "", "", event);
    }

    /** Returns {@code other} with the metadata of this event. */
    public NumberedEvent withEvent(Object other) {
        return new NumberedEvent(sequenceNr, tags, manifest, persistenceId, other);
    }
}
