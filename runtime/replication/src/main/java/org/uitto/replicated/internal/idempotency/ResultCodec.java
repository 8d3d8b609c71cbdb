package org.uitto.replicated.internal.idempotency;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SizeLimit;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.RoundTripComparisonRules;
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

    /** Covers the declared types of the fields too, because a copy does not visit their immutable values. */
    private static final ClassValue<Boolean> HAS_TRANSIENT_FIELD = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return declaresTransientField(DeclaredType.of(type), new HashSet<>());
        }
    };

    private final ActorSystem<?> system;
    private @Nullable RoundTripCheck check;
    private @Nullable ValueCodec codec;

    public ResultCodec(ActorSystem<?> system) {
        this.system = system;
    }

    private static boolean declaresTransientField(DeclaredType declared, Set<Class<?>> seen) {
        Class<?> type = declared.raw();
        return declared.arguments().stream().anyMatch(argument -> declaresTransientField(argument, seen))
                || (!type.isPrimitive()
                        && !type.isArray()
                        && !type.isEnum()
                        && !ClassPathIndex.isLibraryClass(type)
                        && seen.add(type)
                        && (RoundTripComparisonRules.mayLoseTransientField(type, _ -> false)
                                || ClassModel.of(type).serializedFields().stream()
                                        .anyMatch(field -> declaresTransientField(field.declaredType(), seen))));
    }

    private ValueCodec codec() {
        codec = codec == null ? new ValueCodec(system) : codec;
        return codec;
    }

    /** Returns a value that no later change of {@code value} affects. An immutable one is not copied. */
    public <T> T copy(T value) {
        return copy(value, _ -> true);
    }

    /** Like {@link #copy}, but throws a {@link ReplicationException.Rejected} if storing it would lose a transient field. */
    public <T> T copyOfRecord(T record) {
        boolean[] hasTransientField = {HAS_TRANSIENT_FIELD.get(record.getClass())};
        T copy = copy(record, part -> {
            hasTransientField[0] |= HAS_TRANSIENT_FIELD.get(part.getClass());
            return true;
        });
        if (hasTransientField[0]) {
            requireNoLoss(record);
        }
        return copy;
    }

    @SuppressWarnings("unchecked") // A copy has the same class.
    private <T> T copy(T value, Predicate<Object> mayChange) {
        if (Immutability.followsFromClass(value)) {
            return value;
        }
        DeepCopy copy = DeepCopy.detached(value, DeclaredType.UNKNOWN, mayChange);
        return copy.isComplete() ? (T) copy.value() : serializedCopy(value);
    }

    /** The leader's check cannot find this loss, because it gets a record as the record's serializer has read it. */
    private synchronized void requireNoLoss(Object record) {
        check = check == null ? new RoundTripCheck("record", system, true, () -> 0) : check;
        try {
            var _ = check.copyOf(record);
        } catch (RoundTripCheck.RoundTripException e) {
            throw new ReplicationException.Rejected(String.valueOf(e.getMessage()));
        }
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
