package org.uitto.kryo.internal.schema;

import java.lang.invoke.MethodType;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the stored values of a field to its present type, without ever changing one.
 *
 * @param type the present class of the field; the wrapper class if it is primitive
 * @param isNumeric whether both types are primitive numbers or their wrappers
 */
public record FieldConversion(Fit fit, Class<?> type, boolean isPrimitive, boolean isNumeric) {
    /** The types that hold every value of a type exactly. */
    private static final Map<Class<?>, Set<Class<?>>> WIDER = Map.of(
            Byte.class, Set.of(Short.class, Integer.class, Long.class, Float.class, Double.class),
            Short.class, Set.of(Integer.class, Long.class, Float.class, Double.class),
            Integer.class, Set.of(Long.class, Double.class),
            Float.class, Set.of(Double.class));

    /** The stored values that the present type can hold. */
    public enum Fit {
        ALL,
        /** The change undoes one that fits all values, as a rollback does. */
        SOME,
        NONE
    }

    /** Compares a stored field with the local one, whose class is {@code declared}. */
    public static FieldConversion of(
            FieldSchema stored, FieldSchema local, Class<?> declared, RegistrationTable table) {
        Class<?> from = stored.valueClass(table);
        Class<?> to = wrapperOf(declared);
        boolean isNumeric = from != null && (widens(from, to) || widens(to, from));
        boolean mayLoseNull = declared.isPrimitive() && stored.kind() == RecordField.Kind.OBJECT;
        boolean holdsAll = from != null && !mayLoseNull && (to.isAssignableFrom(from) || widens(from, to));
        Fit fit;
        if (local.isCompatibleWith(stored, table)) {
            boolean isUnrelated = from != null && !holdsAll && local.type().id() == TypeSignature.ANY;
            fit = isUnrelated || local.type().isNarrowerThan(stored.type()) ? Fit.SOME : Fit.ALL;
        } else if (!isNumeric && local.kind() == stored.kind()) {
            fit = Fit.NONE;
        } else if (holdsAll) {
            fit = Fit.ALL;
        } else {
            boolean wasOpen = from == null && stored.type().equals(TypeSignature.UNKNOWN);
            fit = isNumeric || from == to || wasOpen ? Fit.SOME : Fit.NONE;
        }
        return new FieldConversion(fit, to, declared.isPrimitive(), isNumeric);
    }

    /** Returns whether {@code to} is another class of numbers, which holds every value of {@code from} exactly. */
    public static boolean widens(Class<?> from, Class<?> to) {
        return WIDER.getOrDefault(from, Set.of()).contains(to);
    }

    /** Returns the wrapper class of a primitive type, and any other class itself. */
    public static Class<?> wrapperOf(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /** Returns whether the field can hold exactly this value. */
    public boolean accepts(@Nullable Object value) {
        if (isNumeric && value instanceof Number number) {
            return cast(cast(number, type), number.getClass()).equals(number);
        }
        return value == null ? !isPrimitive : type.isInstance(value);
    }

    /** Converts a value that it {@linkplain #accepts accepts}. */
    public @Nullable Object apply(@Nullable Object value) {
        return isNumeric && value instanceof Number number ? cast(number, type) : value;
    }

    private static Number cast(Number number, Class<?> type) {
        if (type == Byte.class) {
            return number.byteValue();
        } else if (type == Short.class) {
            return number.shortValue();
        } else if (type == Integer.class) {
            return number.intValue();
        } else if (type == Long.class) {
            return number.longValue();
        } else if (type == Float.class) {
            return number.floatValue();
        }
        return number.doubleValue();
    }
}
