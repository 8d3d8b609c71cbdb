package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityEvent.TimersSet;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.FailedEntities.Failure;
import scala.collection.SeqOps;
import scala.collection.immutable.Vector;
import scala.collection.immutable.Vector$;

/**
 * An entity that the code of this node cannot bring up to date: its last good state and all events committed since. It has no state to serve and
 * no timer that fires. Immutable.
 *
 * <p>The state and the events are {@link StoredValue}s, so that no later version of their classes can prevent a snapshot from being read. One that
 * cannot be serialized stays an object, and prevents snapshots.
 */
public final class FailedEntityRecord extends EntityRecord {
    /** The class id that marks it in a snapshot: that of null, which is never a state. */
    static final int CLASS_ID = -1;

    private static final String NOT_ATTEMPTED = "its stored state was not deserialized";

    /** Null if the entity had no event before the pending ones. */
    private final @Nullable Object lastState;

    /** {@link Happened} and {@link TimersSet}, the oldest first; starts with the timers of the last state, if it has any. */
    private final Vector<EntityEvent> pending;

    private final Failure failure;

    /** @param sequenceNr that of the last state */
    private FailedEntityRecord(
            @Nullable Object lastState, long sequenceNr, Vector<EntityEvent> pending, Failure failure) {
        super(failure, sequenceNr);
        this.lastState = lastState;
        this.pending = pending;
        this.failure = failure;
    }

    /** Returns an entity without pending events, whose {@code state} had timers at {@code times}. */
    public static FailedEntityRecord of(String id, @Nullable Object state, long[] times, long sequenceNr) {
        Vector<EntityEvent> none = Vector$.MODULE$.empty();
        FailedEntityRecord record = new FailedEntityRecord(state, sequenceNr, none, new Failure(id, "", NOT_ATTEMPTED));
        return times.length == 0 ? record : record.with(EntityRecord.timersSet(id, times));
    }

    /** Describes the failure. The disk store does not keep its reason, so this finds that of a refused value again. */
    public String describe(KryoCodec codec) {
        Object event = !pending.isEmpty() && pending.head() instanceof Happened next ? next.event() : null;
        try {
            for (Object value : Arrays.asList(lastState, event)) {
                if (value instanceof StoredValue stored && failure.error().equals(NOT_ATTEMPTED)) {
                    stored.value(codec, new VersionDifferences());
                }
            }
            return failure.text();
        } catch (KryoSerializationException e) {
            return new Failure(failure.entityId(), "", String.valueOf(e.getMessage())).text();
        }
    }

    /** Returns this with the pending events of {@code other}, without the first {@code skipped}, after its own. */
    @SuppressWarnings("unchecked") // See with.
    public FailedEntityRecord withPendingOf(FailedEntityRecord other, int skipped) {
        SeqOps<EntityEvent, ?, ?> events = pending;
        return new FailedEntityRecord(
                lastState,
                sequenceNr(),
                (Vector<EntityEvent>) events.appendedAll(other.pending.drop(skipped)),
                failure);
    }

    public FailedEntityRecord withFailure(Failure reason) {
        return new FailedEntityRecord(lastState, sequenceNr(), pending, reason);
    }

    public @Nullable Object lastState() {
        return lastState;
    }

    public Vector<EntityEvent> pending() {
        return pending;
    }

    /** Returns the sequence number of the last event, including the pending ones. */
    public long lastSequenceNr() {
        var last = pending.findLast(event -> event instanceof Happened);
        return last.isEmpty() ? sequenceNr() : ((Happened) last.get()).sequenceNr();
    }

    public Failure failure() {
        return failure;
    }

    /** Returns this with one more pending event. */
    @SuppressWarnings("unchecked") // Java cannot choose between the two appended methods of Vector itself.
    public FailedEntityRecord with(EntityEvent next) {
        SeqOps<EntityEvent, ?, ?> events = pending;
        return new FailedEntityRecord(lastState, sequenceNr(), (Vector<EntityEvent>) events.appended(next), failure);
    }

    /**
     * Writes the class id, whether there is a state (boolean), the state, and the number of pending events. Each of these is a boolean, then its metadata and a value if
     * that is true, or else the count and the numbers (8 bytes each) of its timers. The failure is not stored: the reader tries for itself.
     *
     * @param schemas see {@link StoredValue#write}
     */
    public void write(Output output, KryoLimits limits, List<ClassShapes> schemas) {
        output.writeVarInt(CLASS_ID + 1, true);
        output.writeBoolean(lastState != null);
        if (lastState != null) {
            stored(lastState).write(output, schemas);
        }
        limits.writeCount(output, pending.size());
        for (var events = pending.iterator(); events.hasNext(); ) {
            EntityEvent event = events.next();
            output.writeBoolean(event instanceof Happened);
            if (event instanceof Happened happened) {
                NumberedEventSerializer.writeMetadata(output, happened.numbered(), limits);
                stored(happened.event()).write(output, schemas);
            } else {
                List<Long> times = ((TimersSet) event).times();
                limits.writeCount(output, times.size());
                times.forEach(output::writeLong);
            }
        }
    }

    private StoredValue stored(Object value) {
        if (value instanceof StoredValue stored) {
            return stored;
        }
        throw new KryoException("A " + value.getClass().getName() + " of the failed entity \"" + failure.entityId()
                + "\" cannot be serialized.");
    }

    public static FailedEntityRecord read(
            String id, long sequenceNr, Kryo kryo, Input input, KryoLimits limits, List<ClassShapes> schemas) {
        input.readVarInt(true);
        FailedEntityRecord record =
                of(id, input.readBoolean() ? StoredValue.read(kryo, input, schemas) : null, new long[0], sequenceNr);
        for (int left = limits.readCount(input, 2); left > 0; left--) {
            record = record.with(
                    input.readBoolean()
                            ? new Happened(
                                    id,
                                    NumberedEventSerializer.read(input, () -> StoredValue.read(kryo, input, schemas)))
                            : EntityRecord.timersSet(id, input.readLongs(limits.readCount(input, Long.BYTES))));
        }
        return record;
    }
}
