package org.uitto.replicated.internal.idempotency;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.KeyOwner;

/**
 * The row of an idempotency key. Layout in protocol version 4: the expiry time and the fingerprint (8 bytes each), then the reply. From version 5 on, the
 * time has its first bit set, and {@code hasEffect} and the rest of the command precede the reply. In version 9 its second bit is set too, the
 * command has a {@link Salt}, and the owner follows that.
 *
 * @param version the protocol version of its layout, or a later one with the same layout
 * @param hasEffect whether the command is known to have stored events or messages
 * @param reply with its schemas; empty if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record KeyOutcome(
        int version, long expiresAtMillis, FirstCommand command, boolean hasEffect, KeyOwner owner, byte[] reply) {
    static final byte[] NO_REPLY = {};

    private static final long FIFTH_VERSION = 1L << 63;
    private static final long NINTH_VERSION = 1L << 62;

    /** Returns the expiry time in an outcome or a link. */
    static long expiryIn(byte[] value) {
        return ByteBuffer.wrap(value).getLong() & ~(FIFTH_VERSION | NINTH_VERSION);
    }

    static boolean hasExpired(byte @Nullable [] value, long nowMillis) {
        return value != null && expiryIn(value) <= nowMillis;
    }

    /** Returns the outcome in a row; null if there is no row, or it has expired. */
    static @Nullable KeyOutcome validIn(byte @Nullable [] value, long nowMillis) {
        return value == null || hasExpired(value, nowMillis) ? null : of(value);
    }

    static KeyOutcome of(byte[] value) {
        long flags = ByteBuffer.wrap(value).getLong();
        long fingerprint = ByteBuffer.wrap(value).getLong(Long.BYTES);
        boolean isOfFifth = (flags & FIFTH_VERSION) != 0;
        boolean isOfNinth = (flags & NINTH_VERSION) != 0;
        Input input = new Input(value);
        input.skip(2 * Long.BYTES);
        boolean hasEffect = isOfFifth && input.readBoolean();
        FirstCommand command = isOfFifth ? FirstCommand.read(fingerprint, input) : new FirstCommand(fingerprint, null);
        KeyOwner owner = isOfNinth && input.readBoolean()
                ? new KeyOwner(input.readLong(), input.readLongs(input.readVarInt(true)))
                : KeyOwner.ANY;
        return new KeyOutcome(
                isOfNinth ? ProtocolVersion.NINTH : isOfFifth ? ProtocolVersion.FIFTH : ProtocolVersion.FOURTH,
                expiryIn(value),
                command,
                hasEffect,
                owner,
                Arrays.copyOfRange(value, input.position(), value.length));
    }

    /** Returns the outcome of a first command with {@code key}, without what protocol {@code version} cannot store. */
    static KeyOutcome first(
            int version,
            String key,
            long expiresAtMillis,
            FirstCommand command,
            boolean hasEffect,
            KeyOwner owner,
            byte[] reply) {
        return version >= ProtocolVersion.NINTH
                ? new KeyOutcome(
                        version, expiresAtMillis, command.with(Salt.of(key, expiresAtMillis)), hasEffect, owner, reply)
                : new KeyOutcome(version, expiresAtMillis, command, hasEffect, KeyOwner.ANY, reply);
    }

    static byte[] serialize(ValueCodec codec, Object reply) {
        try {
            return codec.write(List.of(reply));
        } catch (CodecException e) {
            throw new IllegalStateException(
                    "The reply to a command with an idempotency key must be serializable: " + e.getMessage(), e);
        }
    }

    /** Returns the salt of its command. */
    Salt salt(String key) {
        return version >= ProtocolVersion.NINTH ? Salt.of(key, expiresAtMillis) : Salt.NONE;
    }

    KeyOutcome withReply(byte[] late) {
        return new KeyOutcome(version, expiresAtMillis, command, hasEffect, owner, late);
    }

    /** Returns what an erasure leaves: that the key is used, until when, and by which owner. */
    KeyOutcome erased() {
        return new KeyOutcome(version, expiresAtMillis, FirstCommand.ERASED, false, owner, NO_REPLY);
    }

    boolean isErased() {
        return reply.length == 0 && command.equals(FirstCommand.ERASED);
    }

    void requireNotErased() {
        if (isErased()) {
            throw new ReplicationException.IdempotencyKeyReused(
                    "This idempotency key was used before the erasure of an entity, which has dropped its stored reply. This request had no effect."
                            + " If it is a repeat, do not send it under another key: that would store the erased data again. See docs/guide/erasure.md.");
        }
    }

    byte[] toBytes() {
        boolean isOfFifth = version >= ProtocolVersion.FIFTH;
        boolean isOfNinth = version >= ProtocolVersion.NINTH;
        Output output = new Output(64 + reply.length, -1);
        output.writeBytes(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(expiresAtMillis | (isOfFifth ? FIFTH_VERSION : 0) | (isOfNinth ? NINTH_VERSION : 0))
                .putLong(command.fingerprint())
                .array());
        if (isOfFifth) {
            output.writeBoolean(hasEffect);
            command.write(output);
        }
        if (isOfNinth) {
            output.writeBoolean(!owner.isAny());
        }
        if (!owner.isAny()) {
            output.writeLong(owner.hash());
            output.writeVarInt(owner.procedure().length, true);
            output.writeLongs(owner.procedure(), 0, owner.procedure().length);
        }
        output.writeBytes(reply);
        return output.toBytes();
    }
}
