package org.uitto.entity;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Output;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.internal.behavior.HostedTimers;

/**
 * What an entity has come to, between two events: a value, or its bytes. A value may turn to bytes, which is a matter of memory alone.
 * Written by the replica's thread, read by those that make snapshots as well.
 *
 * <p>Bytes stay what they are when their entity is woken: a collector has to look at every old object that is made to refer to a new one.
 */
class EntityRecord {
    /** The state, or a {@link RestingValue} of it. */
    private volatile Object form;

    /** @param form the state, or a {@link RestingValue} of it */
    EntityRecord(Object form) {
        this.form = form;
    }

    static EntityRecord of(Object form, long[] times) {
        return times.length == 0 ? new EntityRecord(form) : new TimedEntityRecord(form, times);
    }

    /** The same state with other times; at rest if this is. */
    final EntityRecord withTimes(long[] times) {
        return of(form, times);
    }

    /** When its timers ring, see {@link HostedTimers}. */
    long[] times() {
        return HostedTimers.NONE;
    }

    /** Returns the state, or its serialized form. */
    final Object form() {
        return form;
    }

    final boolean isAtRest() {
        return form instanceof RestingValue;
    }

    /** Its state as bytes, if it is at rest and there is no more to it; else null. */
    final @Nullable RestingValue bytesAlone() {
        return form instanceof RestingValue resting && times().length == 0 ? resting : null;
    }

    /** Whether {@code other} stands for the same as this, as far as that is seen without waking either. */
    final boolean isSameAs(@Nullable EntityRecord other) {
        if (this == other) {
            return true;
        }
        RestingValue own = bytesAlone();
        RestingValue theirs = other == null ? null : other.bytesAlone();
        return own != null && theirs != null && own.hasBytesOf(theirs);
    }

    /** Its state, made anew of the bytes if it is at rest. */
    final Object state(KryoCodec codec) throws KryoSerializationException {
        return valueOf(form, codec);
    }

    /** Puts it to rest. */
    final void rest(KryoCodec codec) throws KryoSerializationException {
        if (!isAtRest()) {
            form = codec.rest(form);
        }
    }

    /** Writes its state with its class: the same bytes whether it is at rest or not. */
    final void writeState(Kryo kryo, Output output) {
        Object now = form;
        if (now instanceof RestingValue resting) {
            resting.write(kryo, output);
        } else {
            RestingValue.write(kryo, output, now);
        }
    }

    /** Writes all that is known of the entity. */
    void write(Kryo kryo, Output output) {
        writeState(kryo, output);
    }

    /** Whether the states are equal, by their bytes or by what they say of themselves. */
    final boolean hasStateOf(EntityRecord other, KryoCodec codec) {
        try {
            return bytesOf(form, codec).hasBytesOf(bytesOf(other.form, codec))
                    || valueOf(form, codec).equals(valueOf(other.form, codec));
        } catch (KryoSerializationException e) {
            return false;
        }
    }

    private static RestingValue bytesOf(Object form, KryoCodec codec) throws KryoSerializationException {
        return form instanceof RestingValue resting ? resting : codec.rest(form);
    }

    private static Object valueOf(Object form, KryoCodec codec) throws KryoSerializationException {
        return form instanceof RestingValue resting ? codec.wake(resting) : form;
    }
}
