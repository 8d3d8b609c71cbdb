package org.uitto.entity.internal.view;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.DeclaredType;

/**
 * Finds the classes whose values Kryo reads back exactly as they were written, so that a function cannot tell a value
 * from its deserialized copy. These are records of scalars, lists and such records. A set or a map may change its
 * order, and a hand-written serializer anything. Thread-safe.
 */
final class LosslessClasses {
    private static final Set<Class<?>> SCALARS = Set.of(
            Boolean.class,
            Byte.class,
            Character.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            String.class,
            BigDecimal.class,
            BigInteger.class,
            UUID.class,
            byte[].class);

    private final KryoCodec codec;
    private final Map<Class<?>, Boolean> known = new ConcurrentHashMap<>();

    LosslessClasses(KryoCodec codec) {
        this.codec = codec;
    }

    boolean contains(Class<?> type) {
        Boolean result = known.get(type);
        if (result == null) {
            result = isLossless(DeclaredType.of(type), codec.classesWithApplicationSerializer(), new HashSet<>());
            known.put(type, result);
        }
        return result;
    }

    /** @param records those that are already being examined */
    private static boolean isLossless(DeclaredType type, List<Class<?>> handWritten, Set<Class<?>> records) {
        Class<?> raw = type.raw();
        if (handWritten.stream().anyMatch(raw::isAssignableFrom)) {
            return false;
        } else if (raw == List.class || raw == Optional.class) {
            return isLossless(type.argument(0, 1), handWritten, records);
        } else if (raw.isRecord()) {
            return !records.add(raw)
                    || Arrays.stream(raw.getRecordComponents())
                            .allMatch(each -> isLossless(DeclaredType.of(each.getGenericType()), handWritten, records));
        }
        return raw.isPrimitive()
                || raw.isEnum()
                || SCALARS.contains(raw)
                || raw.getPackageName().equals("java.time");
    }
}
