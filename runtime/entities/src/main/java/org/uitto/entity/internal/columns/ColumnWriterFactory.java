package org.uitto.entity.internal.columns;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.ColumnWriter.Elements;
import org.uitto.entity.internal.columns.ColumnWriter.Entries;
import org.uitto.entity.internal.columns.ColumnWriter.Erased;
import org.uitto.entity.internal.columns.ColumnWriter.Literal;
import org.uitto.entity.internal.columns.ColumnWriter.Text;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ScalaClasses;
import scala.concurrent.duration.FiniteDuration;

/**
 * Selects the {@link ColumnWriter} of a declared type.
 *
 * @param isExact whether a value also excludes the SQL types from which no equal one can be read
 */
record ColumnWriterFactory(boolean isExact) {
    /** The types whose text is their whole value, and for which SQL has no exact type. */
    private static final Set<Class<?>> TEXTS =
            Set.of(String.class, Character.class, URI.class, Currency.class, scala.Enumeration.Value.class);

    private static final Set<Class<?>> DECIMALS =
            Set.of(BigDecimal.class, BigInteger.class, scala.math.BigDecimal.class, scala.math.BigInt.class);

    private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS = Map.of(
            OptionalInt.class, Integer.class, OptionalLong.class, Long.class, OptionalDouble.class, Double.class);

    /** The types of the keys of an SQL map. Different keys of these have different texts. */
    private static final Set<Class<?>> KEYS = Set.of(
            String.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            UUID.class,
            Currency.class);

    private static final List<String> INTEGER_TYPES = List.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT");

    ColumnWriter of(Class<?> type) {
        return of(DeclaredType.of(type), Set.of());
    }

    /** @param enclosing the classes whose fields are being described. A recursive type has no SQL type */
    private ColumnWriter of(DeclaredType declared, Set<Class<?>> enclosing) {
        Class<?> type = MethodType.methodType(declared.raw()).wrap().returnType();
        ColumnWriter scalar = scalarOf(OPTIONAL_NUMBERS.getOrDefault(type, type));
        if (scalar != null) {
            return scalar;
        } else if (type == Optional.class || type == scala.Option.class) {
            return ofArgument(declared, 0, 1, enclosing);
        }
        // The type arguments of an application's collection need not be those of its elements.
        boolean isLibrary = ClassPathIndex.isLibraryClass(type);
        boolean isMap = Map.class.isAssignableFrom(type) || scala.collection.Map.class.isAssignableFrom(type);
        boolean isList =
                Collection.class.isAssignableFrom(type) || scala.collection.Iterable.class.isAssignableFrom(type);
        Class<?> key = declared.argument(0, 2).raw();
        if (isLibrary && isMap && (KEYS.contains(key) || key.isEnum())) {
            return new Entries(of(key), ofArgument(declared, 1, 2, enclosing));
        } else if (type.isArray() || (isLibrary && isList && !isMap)) {
            return new Elements(ofArgument(declared, 0, 1, enclosing));
        } else if (!isMap && !isList && !enclosing.contains(type) && isStruct(type)) {
            StructWriter struct = new StructWriter(type);
            addFields(struct, type, value -> value, enclosing);
            return struct;
        }
        return new Text(
                Object.class,
                List.of(Column.JSON),
                value -> JsonWriter.toExactJson(value, declared, JsonWriter.MAX_LINE_CHARS));
    }

    /** @param owner returns the object with these fields, given the value that is written */
    void addFields(StructWriter struct, Class<?> type, Function<Object, Object> owner, Set<Class<?>> enclosing) {
        Set<Class<?>> inner = new HashSet<>(enclosing);
        inner.add(type);
        for (FieldModel field : ClassModel.of(type).serializedFields()) {
            struct.add(field.name(), value -> field.read(owner.apply(value)), of(typeOf(field), inner));
        }
    }

    private ColumnWriter ofArgument(DeclaredType container, int index, int count, Set<Class<?>> enclosing) {
        DeclaredType argument = container.argument(index, count);
        return argument.raw() == Object.class && ScalaClasses.isOfLibrary(container.raw())
                ? new Erased()
                : of(argument, enclosing);
    }

    /** Scala 3 writes the type arguments only for the accessor. */
    static DeclaredType typeOf(FieldModel field) {
        return field.type().getTypeParameters().length == 0
                        || !field.declaredType().arguments().isEmpty()
                ? field.declaredType()
                : Arrays.stream(field.field().getDeclaringClass().getMethods())
                        .filter(method -> method.getName().equals(field.name())
                                && method.getParameterCount() == 0
                                && method.getReturnType() == field.type())
                        .findFirst()
                        .map(Method::getGenericReturnType)
                        .map(DeclaredType::of)
                        .orElse(field.declaredType());
    }

    /** Returns whether a type is Scala's form of an enum: all its values are case objects. */
    private static boolean hasOnlyCaseObjects(Class<?> type) {
        List<Class<?>> concrete = ClassPathIndex.isLibraryClass(type) || !Modifier.isAbstract(type.getModifiers())
                ? List.of()
                : ClassModel.subtypesOf(type).stream()
                        .filter(each -> !Modifier.isAbstract(each.getModifiers()))
                        .toList();
        return !concrete.isEmpty()
                && concrete.stream()
                        .allMatch(each -> ScalaClasses.isSingleton(each) && scala.Product.class.isAssignableFrom(each));
    }

    private static boolean isStruct(Class<?> type) {
        return ClassModel.of(type).isObject()
                && !Modifier.isAbstract(type.getModifiers())
                && !Throwable.class.isAssignableFrom(type)
                && !ClassModel.of(type).serializedFields().isEmpty()
                && ClassModel.subtypesOf(type).isEmpty();
    }

    private @Nullable ColumnWriter scalarOf(Class<?> type) {
        if (type == Boolean.class) {
            return new Literal(type, List.of("BOOLEAN"));
        } else if (ColumnWriter.INTEGERS.contains(type)) {
            return new Literal(
                    type, INTEGER_TYPES.subList(ColumnWriter.INTEGERS.indexOf(type), ColumnWriter.INTEGERS.size()));
        } else if (type == Float.class || type == Double.class) {
            return new Literal(type, type == Float.class ? List.of("FLOAT", "DOUBLE") : List.of("DOUBLE"));
        } else if (DECIMALS.contains(type)) {
            return new DecimalWriter(type, isExact);
        } else if (type == Instant.class
                || type == LocalDateTime.class
                || type == Date.class
                || type == OffsetDateTime.class
                || type == ZonedDateTime.class) {
            return new TimeWriter(
                    type, isExact, TimeWriter.TIMESTAMP_NS, TimeWriter.TIMESTAMP, Column.INEXACT_TIMESTAMP);
        } else if (type == LocalDate.class) {
            return new TimeWriter(type, isExact, "DATE");
        } else if (type == LocalTime.class) {
            return new TimeWriter(type, isExact, "TIME", "TIME_NS");
        } else if (type == OffsetTime.class) {
            return new TimeWriter(type, isExact, "TIMETZ");
        } else if (type == Year.class) {
            return new Literal(type, List.of("INTEGER"));
        } else if (type == Duration.class || type == Period.class || type == FiniteDuration.class) {
            return new IntervalWriter(type, isExact);
        } else if (type == UUID.class) {
            return new Text(type, List.of("UUID"), Object::toString);
        } else if (type == byte[].class || type == ByteString.class) {
            return new Text(
                    type,
                    List.of(Column.BLOB),
                    value -> HexFormat.of()
                            .withPrefix("\\x")
                            .formatHex(value instanceof ByteString bytes ? bytes.toArrayUnsafe() : (byte[]) value));
        } else if (type.isEnum()) {
            return new Text(type, List.of(Column.TEXT), value -> ((Enum<?>) value).name());
        } else if (hasOnlyCaseObjects(type)) {
            return new Text(type, List.of(Column.TEXT), value -> ((scala.Product) value).productPrefix());
        }
        boolean isText = TEXTS.contains(type) || (type.getPackageName().equals("java.time") && !type.isArray());
        return isText ? new Text(type, List.of(Column.TEXT), Object::toString) : null;
    }
}
