package org.uitto.testkit.internal.released;

import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Currency;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ValueBuilder;
import org.uitto.kryo.internal.schema.RecordField;

/**
 * Makes up arguments that a validating constructor is likely to accept.
 *
 * @param text the value of each string
 * @param hasElements whether lists, sets and maps have an element
 */
record SampleValues(String text, boolean hasElements) {
    static final List<SampleValues> VARIANTS = List.of(
            new SampleValues("a", true), new SampleValues("anna@example.com", true), new SampleValues("1", false));

    private static final int MAX_DEPTH = 4;
    private static final ZonedDateTime TIME =
            Instant.parse("2020-01-01T00:00:00Z").atZone(ZoneOffset.UTC);

    private static final Map<Class<?>, Object> PRIMITIVES = Map.of(
            boolean.class,
            true,
            char.class,
            'a',
            byte.class,
            (byte) 1,
            short.class,
            (short) 1,
            int.class,
            1,
            long.class,
            1L,
            float.class,
            1f,
            double.class,
            1d);

    private static final List<Object> CONSTANTS = Stream.concat(
                    PRIMITIVES.values().stream(),
                    Stream.of(
                            BigDecimal.ONE,
                            BigInteger.ONE,
                            new UUID(0, 1),
                            Currency.getInstance("EUR"),
                            Duration.ofSeconds(1),
                            TIME,
                            TIME.toInstant(),
                            TIME.toOffsetDateTime(),
                            TIME.toLocalDateTime(),
                            TIME.toLocalDate(),
                            TIME.toLocalTime()))
            .toList();

    /** Returns arguments for the canonical constructor of {@code record}; null for one of a class that has no sample. */
    @Nullable
    Object[] argumentsOf(Class<?> record) {
        return argumentsOf(record, 0);
    }

    private @Nullable Object[] argumentsOf(Class<?> record, int depth) {
        return Stream.of(record.getRecordComponents())
                .map(component -> of(component.getGenericType(), depth))
                .toArray();
    }

    private @Nullable Object of(Type declared, int depth) {
        Type[] arguments =
                declared instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
        if (!((declared instanceof ParameterizedType generic ? generic.getRawType() : declared)
                instanceof Class<?> type)) {
            return text;
        } else if (type.isPrimitive()) {
            return PRIMITIVES.get(type);
        } else if (type.isArray()) {
            return Array.newInstance(type.getComponentType(), 0);
        } else if (type.isEnum()) {
            return Stream.of(type.getEnumConstants()).findFirst().orElse(null);
        } else if (type.isRecord()) {
            return depth < MAX_DEPTH ? newRecord(type, depth) : null;
        }
        return Stream.of(Stream.of(text), CONSTANTS.stream(), containers(arguments, depth))
                .flatMap(candidates -> candidates)
                .filter(type::isInstance)
                .<Object>map(found -> found)
                .findFirst()
                .orElseGet(() -> ofOtherType(type, depth));
    }

    private Stream<Object> containers(Type[] arguments, int depth) {
        List<Object> elements = !hasElements || depth >= MAX_DEPTH
                ? List.of()
                : Stream.of(arguments)
                        .map(argument -> of(argument, depth + 1))
                        .filter(Objects::nonNull)
                        .toList();
        List<Object> one = elements.size() == 1 ? elements : List.of();
        Map<Object, Object> entry = elements.size() == 2 ? Map.of(elements.getFirst(), elements.getLast()) : Map.of();
        return Stream.of(
                new ArrayList<>(one),
                new LinkedHashSet<>(one),
                new LinkedHashMap<>(entry),
                new TreeSet<>(),
                new TreeMap<>());
    }

    private @Nullable Object ofOtherType(Class<?> type, int depth) {
        if (type.isSealed()) {
            return of(type.getPermittedSubclasses()[0], depth);
        } else if (type.isInterface()) { // Such as an actor reference, which constructors only check for null.
            return Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (_, method, _) ->
                            method.getReturnType() == void.class ? null : RecordField.absent(method.getReturnType()));
        }
        return RecordField.absent(type);
    }

    private @Nullable Object newRecord(Class<?> type, int depth) {
        try {
            return ValueBuilder.canonicalConstructorOf(type).newInstance(argumentsOf(type, depth + 1));
        } catch (ReflectiveOperationException _) {
            return null;
        }
    }
}
