package org.uitto.replicated.internal.idempotency;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SizeLimit;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.copy.DeepCopy;
import org.uitto.replicated.internal.copy.Immutability;
import org.uitto.replicated.internal.copy.PortableResult;

/**
 * Copies records, and serializes the result of a transaction like a reply, in the caller's process. The leader stores
 * the result without its classes. Thread-safe.
 */
public final class ResultCodec {
    private static final SizeLimit LIMIT = new SizeLimit(Integer.MAX_VALUE, "uitto.kryo.limits.max-message-bytes");

    private final ActorSystem<?> system;
    private @Nullable ValueCodec codec;

    public ResultCodec(ActorSystem<?> system) {
        this.system = system;
    }

    private ValueCodec codec() {
        codec = codec == null ? new ValueCodec(system) : codec;
        return codec;
    }

    /** Returns a value that no later change of {@code value} affects. An immutable one is not copied. */
    @SuppressWarnings("unchecked") // A copy has the same class.
    public <T> T copy(T value) {
        if (Immutability.followsFromClass(value)) {
            return value;
        }
        DeepCopy copy = DeepCopy.detached(value, DeclaredType.UNKNOWN, _ -> true);
        return copy.isComplete() ? (T) copy.value() : serializedCopy(value);
    }

    /** Returns whether {@code value} holds an object of a mutable class. It visits the parts, and copies none. */
    public static boolean hasMutablePart(Object value, Class<?> type) {
        if (Immutability.followsFromClass(value)) {
            return false;
        }
        boolean[] isFound = {false};
        var _ = DeepCopy.detached(value, DeclaredType.UNKNOWN, part -> {
            isFound[0] |= type.isInstance(part);
            return false;
        });
        return isFound[0];
    }

    /** Returns {@code value} if it cannot be serialized. The leader then rejects it with the reason. */
    @SuppressWarnings("unchecked") // It is read as its own class.
    private synchronized <T> T serializedCopy(T value) {
        try {
            return (T) codec().readReply(ByteString.fromArrayUnsafe(codec().writeReply(value, LIMIT)));
        } catch (CodecException | RoundTripCheck.RoundTripException _) {
            return value;
        }
    }

    public synchronized byte[] write(Object result) {
        try {
            return codec().writeReply(PortableResult.of(result, KryoCodec.get(system)::isRegistered), LIMIT);
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            throw new IllegalStateException(
                    "The transaction had no effect, because its result must be serializable. " + e.getMessage(), e);
        }
    }

    public synchronized Object read(byte[] bytes) {
        try {
            return codec().readReply(ByteString.fromArray(bytes));
        } catch (CodecException e) {
            throw new ReplicationException.AlreadyHandled(
                    "The transaction has taken effect, now or with the same idempotency key before, but this process cannot read its result. "
                            + e.getMessage());
        }
    }
}
