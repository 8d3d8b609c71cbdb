package org.uitto.entity.internal.rebuild;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * The log format of a rebuilt state; protocol version 4. It is an {@link ImportedState}, which the streams of all clients skip, with a
 * manifest of its own. Its value is a byte array, so that readers of events need no class that can read the state.
 */
public final class RebuiltState {
    private static final String MANIFEST = "rebuilt";

    private RebuiltState() {}

    /** Returns the event that replaces an entity's record and clears its timers; a null {@code state} removes the entity. */
    static Happened event(String entityId, long sequenceNr, @Nullable RestingValue state) {
        byte[] bytes = state == null ? new byte[0] : StoredValue.of(state).toBytes();
        return new Happened(entityId, new NumberedEvent(sequenceNr, List.of(), MANIFEST, "", new ImportedState(bytes)));
    }

    /** Returns whether an event of a group holds a rebuilt state. */
    public static boolean isIn(Object event) {
        return event instanceof Happened happened
                && happened.event() instanceof ImportedState
                && happened.numbered().manifest().equals(MANIFEST);
    }

    /** Returns the state in {@code event} as the bytes of a {@link StoredValue}; empty if the entity is removed. */
    public static Optional<byte[]> bytesOf(Happened event) {
        return Optional.of((byte[]) event.event(ImportedState.class).state()).filter(bytes -> bytes.length > 0);
    }

    /** Returns the record in {@code event}: a failed one if this node cannot read the state, and null if the entity is removed. */
    public static @Nullable EntityRecord recordOf(Happened event, KryoCodec codec, VersionListener versions) {
        byte[] bytes = bytesOf(event).orElse(null);
        if (bytes == null) {
            return null;
        }
        StoredValue state = StoredValue.ofBytes(bytes, codec);
        try {
            VersionDifferences differences = VersionDifferences.comparingValues();
            RestingValue value = codec.rest(state.value(codec, differences));
            differences.drainTo(versions);
            return new EntityRecord(value, event.sequenceNr());
        } catch (KryoSerializationException _) {
            return FailedEntityRecord.of(event.entityId(), state, EntityRecord.NO_TIMERS, event.sequenceNr());
        }
    }
}
