package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent.TimersSet;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;

/**
 * The state of one entity between two events, as an object or in serialized form. Passivation replaces the object by
 * its bytes, which affects only memory use. Written by the replica's thread, and also read by snapshot threads.
 *
 * <p>Activation leaves a serialized record unchanged, because the garbage collector must scan every old object that is
 * updated to refer to a new one.
 */
public class EntityRecord {
    /** The deadlines of an entity without timers. */
    public static final long[] NO_TIMERS = {};

    /** A state that is computed when it is needed, on any thread. */
    public interface Deferred {
        Object compute();

        /** Returns what it is computed from, for when that fails. */
        FailedEntityRecord asFailed(String entityId);
    }

    /** The state, its {@link RestingValue serialized form}, or a {@link Deferred}. */
    private volatile Object form;

    /** The sequence number of the last event; 0 if that has none. */
    private final long sequenceNr;

    /** Caches its rows in the views of its type. Any thread may set it, because all compute the same. */
    private @Nullable EntityRows viewRows;

    public EntityRecord(Object form) {
        this(form, 0);
    }

    /** @param form the state, or its {@link RestingValue serialized form} */
    public EntityRecord(Object form, long sequenceNr) {
        this.form = form;
        this.sequenceNr = sequenceNr;
    }

    public static EntityRecord of(Object form, long[] times, long sequenceNr) {
        return times.length == 0
                ? new EntityRecord(form, sequenceNr)
                : new EntityRecordWithTimers(form, times, sequenceNr);
    }

    /** Returns the timer deadlines of an entity; none if it does not exist. */
    public static long[] timesOf(@Nullable EntityRecord record) {
        return record == null ? NO_TIMERS : record.times();
    }

    /** Returns the event that sets the timer deadlines of an entity. */
    public static TimersSet timersSet(String entityId, long[] times) {
        return new TimersSet(entityId, Arrays.stream(times).boxed().toList());
    }

    public final long sequenceNr() {
        return sequenceNr;
    }

    /** Returns a record with the same state, in the same form, and the given timer deadlines. */
    public final EntityRecord withTimes(long[] times) {
        compact();
        EntityRecord copy = of(form, times, sequenceNr);
        copy.viewRows = viewRows;
        return copy;
    }

    /** Releases the array that a packed record shares with its neighbors. Call it before keeping the record for long. */
    @SuppressWarnings("ReferenceEquality")
    public final void compact() {
        if (form instanceof RestingValue serialized) {
            RestingValue own = serialized.compact();
            if (own != serialized) {
                form = own;
            }
        }
    }

    /** Sets its rows while the state is at hand, which saves deserializing it. */
    public final void setViewRows(EntityRows rows) {
        viewRows = rows;
    }

    public final EntityRows viewRows(String entityId, ViewFunctions functions) {
        EntityRows rows = viewRows;
        if (rows == null) {
            rows = computeViewRows(entityId, functions);
            viewRows = rows;
        }
        return rows;
    }

    /** Returns the rows of its serialized {@code state}. After a restart, the builder and the first checksum both need these. */
    public final EntityRows viewRowsOfStored(String entityId, RestingValue state, ViewFunctions functions) {
        EntityRows rows = viewRows;
        if (rows == null) {
            return viewRows(entityId, functions);
        }
        return rows.isOfStoredForm() ? rows : functions.rowsOfStored(entityId, () -> state);
    }

    public final EntityRows computeViewRows(String entityId, ViewFunctions functions) {
        return this instanceof FailedEntityRecord
                ? functions.failed(entityId, "it has failed on this node; see UittoEntityFailed")
                : functions.rowsOfStored(entityId, () -> serialized(functions.codec()));
    }

    /** Returns the approximate size of the rows that have been computed. */
    final int viewRowBytes() {
        EntityRows rows = viewRows;
        return rows == null ? 0 : rows.heapBytes();
    }

    /** Returns the timer deadlines; see {@link TimersSet}. */
    public long[] times() {
        return NO_TIMERS;
    }

    /** Returns the state, or its serialized form. */
    public final Object form() {
        if (form instanceof Deferred deferred) {
            Object state = deferred.compute();
            form = state;
            return state;
        }
        return form;
    }

    /** Returns this record, or that of a failed entity if its state is deferred and cannot be computed. */
    public final EntityRecord orFailed(String entityId) {
        Deferred deferred = deferred();
        if (deferred != null) {
            try {
                form = deferred.compute();
            } catch (RuntimeException _) {
                return deferred.asFailed(entityId);
            }
        }
        return this;
    }

    /** Returns what will compute the state; null if that is not needed. */
    public final @Nullable Deferred deferred() {
        return form instanceof Deferred deferred ? deferred : null;
    }

    public final boolean isSerialized() {
        return form instanceof RestingValue;
    }

    /** Returns the serialized state if the record is serialized and has no timers; otherwise null. */
    final @Nullable RestingValue packableBytes() {
        return form instanceof RestingValue serialized && times().length == 0 ? serialized : null;
    }

    /** Returns whether {@code other} is known to be the same, without deserializing either. */
    @SuppressWarnings("ReferenceEquality")
    public final boolean isSameAs(@Nullable EntityRecord other) {
        if (this == other) {
            return true;
        }
        RestingValue own = packableBytes();
        RestingValue theirs = other == null ? null : other.packableBytes();
        return own != null
                && theirs != null
                && other != null
                && sequenceNr == other.sequenceNr
                && own.hasBytesOf(theirs);
    }

    /** Returns the state, deserializing it if necessary. */
    public final Object state(KryoCodec codec) throws KryoSerializationException {
        return valueOf(form(), codec);
    }

    /** Returns the serialized state, serializing it if necessary. */
    public final RestingValue serialized(KryoCodec codec) throws KryoSerializationException {
        return bytesOf(form(), codec);
    }

    /** Replaces the state by its serialized form. */
    public final void passivate(KryoCodec codec) throws KryoSerializationException {
        if (!isSerialized()) {
            form = codec.rest(form());
        }
    }

    /** Writes the state with its class. The bytes are the same for both forms. */
    final void writeState(Kryo kryo, Output output) {
        Object now = form();
        if (now instanceof RestingValue serialized) {
            serialized.write(kryo, output);
        } else {
            RestingValue.write(kryo, output, now);
        }
    }

    /** Writes the whole record. */
    public void write(Kryo kryo, Output output) {
        writeState(kryo, output);
    }

    /** Returns whether the states are equal, by their bytes or by {@code equals}. */
    public final boolean hasStateOf(EntityRecord other, KryoCodec codec) {
        try {
            return bytesOf(form(), codec).hasBytesOf(bytesOf(other.form(), codec))
                    || valueOf(form(), codec).equals(valueOf(other.form(), codec));
        } catch (KryoSerializationException _) {
            return false;
        }
    }

    private static RestingValue bytesOf(Object form, KryoCodec codec) throws KryoSerializationException {
        return form instanceof RestingValue serialized ? serialized : codec.rest(form);
    }

    private static Object valueOf(Object form, KryoCodec codec) throws KryoSerializationException {
        return form instanceof RestingValue serialized ? codec.wake(serialized) : form;
    }
}
