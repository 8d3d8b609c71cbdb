package org.uitto.entity.internal.columns;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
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
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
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
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.json.JsonItems;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ScalaClasses;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Writes the values of one declared type as JSON from which SQL reads them exactly, and describes their
 * {@link Column}. Only integers and finite doubles are JSON numbers, because a parser may round others. Hash tables
 * are sorted, because SQL compares lists and maps by position. Not thread-safe.
 *
 * <p>An {@code Instant} does not become a {@code TIMESTAMPTZ}, which lacks the nanoseconds. DuckDB's date functions do
 * not take {@code TIMESTAMPTZ_NS}.
 */
abstract class ColumnWriter {
    private static final String TIMESTAMP_NS = "TIMESTAMP_NS";
    private static final String TIMESTAMP = "TIMESTAMP";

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

    private static final List<Class<?>> INTEGERS = List.of(Byte.class, Short.class, Integer.class, Long.class);
    private static final List<String> INTEGER_TYPES = List.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT");

    /** The types that have held all values so far. */
    final List<String> types;

    private final Class<?> declared;

    /** Whether a value also excludes the types from which no equal one can be read. */
    boolean isExact;

    private ColumnWriter(Class<?> declared, List<String> types) {
        this.declared = declared;
        this.types = new ArrayList<>(types);
    }

    /** Appends a value, or throws an {@link IllegalArgumentException} if SQL cannot hold it. */
    final void write(@Nullable Object value, StringBuilder json) {
        if (value instanceof Optional<?> optional) {
            write(optional.orElse(null), json);
        } else if (value instanceof scala.Option<?> option) {
            write(option.isEmpty() ? null : option.get(), json);
        } else if (value instanceof OptionalInt optional) {
            write(optional.isPresent() ? optional.getAsInt() : null, json);
        } else if (value instanceof OptionalLong optional) {
            write(optional.isPresent() ? optional.getAsLong() : null, json);
        } else if (value instanceof OptionalDouble optional) {
            write(optional.isPresent() ? optional.getAsDouble() : null, json);
        } else if (value == null) {
            json.append("null");
        } else if (!declared.isInstance(value)) {
            throw undeclared(value);
        } else if (json.length() > JsonWriter.MAX_LINE_CHARS) {
            throw new IllegalArgumentException("its row exceeds " + JsonWriter.MAX_LINE_CHARS + " characters");
        } else {
            writePresent(value, json);
        }
    }

    final IllegalArgumentException undeclared(Object value) {
        return new IllegalArgumentException(
                "it has a " + value.getClass().getName() + " where its class declares a " + declared.getName());
    }

    /** Must precede the first value. */
    final void keepExact() {
        isExact = true;
        types.removeAll(List.of(Column.INEXACT_TIMESTAMP, Column.INEXACT_INTERVAL));
        if (types.contains(Column.DECIMAL)) {
            types.add(Column.JSON); // Its numbers each have their own scale.
        }
        parts().forEach(ColumnWriter::keepExact);
    }

    List<ColumnWriter> parts() {
        return List.of();
    }

    abstract void writePresent(Object value, StringBuilder json);

    Column describe(String name) {
        return new Column(name, List.copyOf(types), 0, 0, List.of());
    }

    static ColumnWriter of(Class<?> type) {
        return of(DeclaredType.of(type), Set.of());
    }

    /** @param enclosing the classes whose fields are being described. A recursive type has no SQL type */
    private static ColumnWriter of(DeclaredType declared, Set<Class<?>> enclosing) {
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
            Struct struct = new Struct(type);
            struct.addFieldsOf(type, value -> value, enclosing);
            return struct;
        }
        return new Text(
                Object.class,
                List.of(Column.JSON),
                value -> JsonWriter.toExactJson(value, declared, JsonWriter.MAX_LINE_CHARS));
    }

    private static ColumnWriter ofArgument(DeclaredType container, int index, int count, Set<Class<?>> enclosing) {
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

    private static @Nullable ColumnWriter scalarOf(Class<?> type) {
        if (type == Boolean.class) {
            return new Literal(type, List.of("BOOLEAN"));
        } else if (INTEGERS.contains(type)) {
            return new Literal(type, INTEGER_TYPES.subList(INTEGERS.indexOf(type), INTEGERS.size()));
        } else if (type == Float.class || type == Double.class) {
            return new Literal(type, type == Float.class ? List.of("FLOAT", "DOUBLE") : List.of("DOUBLE"));
        } else if (DECIMALS.contains(type)) {
            return new Decimal(type);
        } else if (type == Instant.class
                || type == LocalDateTime.class
                || type == Date.class
                || type == OffsetDateTime.class
                || type == ZonedDateTime.class) {
            return new Time(type, TIMESTAMP_NS, TIMESTAMP, Column.INEXACT_TIMESTAMP);
        } else if (type == LocalDate.class) {
            return new Time(type, "DATE");
        } else if (type == LocalTime.class) {
            return new Time(type, "TIME", "TIME_NS");
        } else if (type == OffsetTime.class) {
            return new Time(type, "TIMETZ");
        } else if (type == Year.class) {
            return new Literal(type, List.of("INTEGER"));
        } else if (type == Duration.class || type == Period.class || type == FiniteDuration.class) {
            return new Interval(type);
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

    private static final class Literal extends ColumnWriter {
        Literal(Class<?> declared, List<String> types) {
            super(declared, types);
        }

        @Override
        void writePresent(Object value, StringBuilder json) {
            if (value instanceof Double || value instanceof Float) {
                double number = ((Number) value).doubleValue();
                json.append(Double.isFinite(number) ? Double.toString(number) : "\"" + number + "\"");
            } else {
                json.append(value);
            }
        }
    }

    private static class Text extends ColumnWriter {
        private final Function<Object, String> toText;

        Text(Class<?> declared, List<String> types, Function<Object, String> toText) {
            super(declared, types);
            this.toText = toText;
        }

        @Override
        void writePresent(Object value, StringBuilder json) {
            String text = toText.apply(value);
            int start = json.length();
            JsonWriter.appendString(json, text);
            boolean hasEscapes = json.length() - start > text.length() + 2;
            if (hasEscapes && text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE)) {
                throw new IllegalArgumentException("it has a text with an unpaired surrogate, which SQL cannot hold");
            }
        }
    }

    /**
     * Writes the contents of a Scala container whose type argument is erased, as that of {@code Option[Int]} is. They
     * are JSON unless all have one kind of primitive class.
     */
    private static final class Erased extends Text {
        Erased() {
            super(
                    Object.class,
                    List.of(Column.JSON, "BIGINT", "DOUBLE", "BOOLEAN"),
                    value -> value instanceof Double || value instanceof Float
                            ? Double.toString(((Number) value).doubleValue())
                            : JsonWriter.toExactJson(value, DeclaredType.UNKNOWN, JsonWriter.MAX_LINE_CHARS));
        }

        @Override
        void writePresent(Object value, StringBuilder json) {
            String own = INTEGERS.contains(value.getClass())
                    ? "BIGINT"
                    : value instanceof Double || value instanceof Float
                            ? "DOUBLE"
                            : value instanceof Boolean ? "BOOLEAN" : "";
            boolean isPossible = types.contains(own);
            types.clear();
            types.addAll(isPossible ? List.of(own, Column.JSON) : List.of(Column.JSON));
            super.writePresent(value, json);
        }
    }

    /** A class does not declare the scale of its decimals, so it is the highest of the values. */
    private static final class Decimal extends ColumnWriter {
        private int integerDigits;
        private int scale;

        Decimal(Class<?> declared) {
            super(declared, List.of(Column.DECIMAL));
        }

        @Override
        void writePresent(Object value, StringBuilder json) {
            Object plain = value instanceof scala.math.ScalaNumber wrapper ? wrapper.underlying() : value;
            BigDecimal number = plain instanceof BigInteger integer ? new BigDecimal(integer) : (BigDecimal) plain;
            long digits = Math.min(Column.MAX_DIGITS + 1, (long) number.precision() - number.scale());
            if (isExact && (number.scale() < 0 || (integerDigits + scale > 0 && number.scale() != scale))) {
                types.remove(Column.DECIMAL);
            }
            integerDigits = (int) Math.max(integerDigits, digits);
            scale = Math.max(scale, number.scale());
            boolean fits = digits <= Column.MAX_DIGITS && number.scale() <= Column.MAX_DIGITS;
            json.append('"')
                    .append(fits && !(isExact && number.scale() < 0) ? number.toPlainString() : number.toString())
                    .append('"');
        }

        @Override
        Column describe(String name) {
            return new Column(name, List.copyOf(types), integerDigits, scale, List.of());
        }
    }

    /** Writes dates and times, instants in UTC. A value excludes the types that lack its range or its precision. */
    private static final class Time extends ColumnWriter {
        private static final int MAX_OFFSET_SECONDS = 16 * 3_600;

        Time(Class<?> declared, String... types) {
            super(declared, List.of(types));
        }

        @Override
        @SuppressWarnings("JavaUtilDate")
        void writePresent(Object value, StringBuilder json) {
            Object time = switch (value) {
                case java.sql.Timestamp exact -> exact.toInstant();
                case Date date -> Instant.ofEpochMilli(date.getTime());
                case OffsetDateTime offset when isExact && !offset.getOffset().equals(ZoneOffset.UTC) -> offset;
                case ZonedDateTime zoned when isExact && !zoned.getZone().equals(ZoneOffset.UTC) -> zoned;
                case OffsetDateTime offset -> offset.toInstant();
                case ZonedDateTime zoned -> zoned.toInstant();
                default -> value;
            };
            if (time instanceof Instant instant && Math.abs(instant.getEpochSecond()) < 1L << 40) {
                time = LocalDateTime.ofEpochSecond(instant.getEpochSecond(), instant.getNano(), ZoneOffset.UTC);
            }
            switch (time) {
                case LocalDateTime local -> {
                    onYear(local.getYear());
                    onNanos(local.get(ChronoField.NANO_OF_SECOND));
                    // DuckDB's date functions round to microseconds, and would put the end of a day into the next one.
                    if (local.get(ChronoField.SECOND_OF_MINUTE) == 59
                            && local.get(ChronoField.NANO_OF_SECOND) >= 999_999_500) {
                        types.remove(TIMESTAMP_NS);
                    }
                }
                case LocalDate date -> onYear(date.getYear());
                case LocalTime local -> onNanos(local.get(ChronoField.NANO_OF_SECOND));
                case OffsetTime offset -> {
                    onNanos(offset.get(ChronoField.NANO_OF_SECOND));
                    // Parquet stores a time in UTC.
                    if (Math.abs(offset.getOffset().getTotalSeconds()) >= (isExact ? 1 : MAX_OFFSET_SECONDS)) {
                        types.clear();
                    }
                    time = DateTimeFormatter.ISO_OFFSET_TIME.format(offset).replace("Z", "+00:00");
                }
                default -> types.clear();
            }
            json.append('"').append(time).append('"');
        }

        private void onYear(int year) {
            if (year < 1 || year > 9999) {
                types.clear();
            } else if (year < 1678 || year > 2261) {
                types.remove(TIMESTAMP_NS);
            }
        }

        private void onNanos(int nanos) {
            if (nanos % 1_000 != 0) {
                types.removeAll(List.of(TIMESTAMP, "TIME", "TIMETZ"));
            }
        }
    }

    /** Writes a duration as hours, minutes and seconds, and a period as months and days. */
    private static final class Interval extends ColumnWriter {
        /** DuckDB reads at most nine digits of hours. */
        private static final long MAX_SECONDS = 999_999_999L * 3_600;

        Interval(Class<?> declared) {
            super(declared, List.of("INTERVAL", Column.INEXACT_INTERVAL));
        }

        @Override
        void writePresent(Object value, StringBuilder json) {
            String text = switch (value) {
                case Period period -> textOf(period);
                case FiniteDuration finite -> textOf(Duration.ofNanos(finite.toNanos()));
                default -> textOf((Duration) value);
            };
            json.append('"').append(text).append('"');
        }

        private String textOf(Period period) {
            if (isExact && !period.normalized().equals(period)) {
                types.clear();
                return period.toString();
            } else if (Math.abs(period.toTotalMonths()) > Integer.MAX_VALUE) {
                types.clear();
            }
            return (isExact
                            ? period.getYears() + " years " + period.getMonths()
                            : String.valueOf(period.toTotalMonths()))
                    + " months " + period.get(ChronoUnit.DAYS) + " days";
        }

        private String textOf(Duration duration) {
            if (duration.toSeconds() > MAX_SECONDS || duration.toSeconds() < -MAX_SECONDS) {
                types.clear();
                return duration.toString();
            } else if (duration.toNanosPart() % 1_000 != 0) {
                types.remove("INTERVAL");
            }
            Duration length = duration.abs();
            String withinHour = LocalTime.MIDNIGHT
                    .plus(length)
                    .format(DateTimeFormatter.ISO_LOCAL_TIME)
                    .substring(2);
            return (duration.isNegative() ? "-" : "") + length.toHours() + withinHour;
        }
    }

    private static final class Elements extends ColumnWriter {
        private final ColumnWriter element;

        Elements(ColumnWriter element) {
            super(Object.class, List.of(Column.LIST));
            this.element = element;
        }

        @Override
        List<ColumnWriter> parts() {
            return List.of(element);
        }

        @Override
        void writePresent(Object value, StringBuilder json) {
            Iterable<?> items = value.getClass().isArray()
                    ? IntStream.range(0, Array.getLength(value))
                            .mapToObj(i -> Array.get(value, i))
                            .toList()
                    : value instanceof scala.collection.Iterable<?> elements // The items of a range are its bounds.
                            ? CollectionConverters.asJava(elements)
                            : (Collection<?>) value;
            CollectionContents contents = CollectionContents.of(value);
            boolean sorts = contents != null && !contents.isOrdered();
            JsonItems.append(json.append('['), items, sorts, item -> element.write(item, json));
            json.append(']');
        }

        @Override
        Column describe(String name) {
            return new Column(name, List.copyOf(types), 0, 0, List.of(element.describe("element")));
        }
    }

    private static CollectionContents contentsOf(Object container) {
        CollectionContents contents = CollectionContents.of(container);
        if (contents == null) {
            throw new IllegalArgumentException(
                    "the elements of its " + container.getClass().getName() + " are unknown");
        }
        return contents;
    }

    private static final class Entries extends ColumnWriter {
        private final ColumnWriter keys;
        private final ColumnWriter values;

        Entries(ColumnWriter keys, ColumnWriter values) {
            super(Object.class, List.of(Column.MAP));
            this.keys = keys;
            this.values = values;
        }

        @Override
        List<ColumnWriter> parts() {
            return List.of(keys, values);
        }

        @Override
        void writePresent(Object map, StringBuilder json) {
            String quote = keys instanceof Literal ? "\"" : "";
            CollectionContents contents = contentsOf(map);
            JsonItems.append(json.append('{'), contents.items(), !contents.isOrdered(), item -> {
                Map.Entry<?, ?> entry = (Map.Entry<?, ?>) item;
                if (entry.getKey() == null) {
                    throw new IllegalArgumentException("it has a map with a null key, which SQL cannot hold");
                }
                keys.write(entry.getKey(), json.append(quote));
                values.write(entry.getValue(), json.append(quote).append(':'));
            });
            json.append('}');
        }

        @Override
        Column describe(String name) {
            return new Column(name, List.copyOf(types), 0, 0, List.of(keys.describe("key"), values.describe("value")));
        }
    }

    /** Writes an object with named fields. */
    static final class Struct extends ColumnWriter {
        /** @param prefix the JSON before its value */
        private record Field(
                String name, String prefix, Function<Object, @Nullable Object> getter, ColumnWriter writer) {}

        private final Class<?> exactClass;
        private final List<Field> fields = new ArrayList<>();

        /** @param exactClass that of all values; {@code Object} if the caller checks it */
        Struct(Class<?> exactClass) {
            super(exactClass, List.of(Column.STRUCT));
            this.exactClass = exactClass;
        }

        /** Adds a field. SQL ignores the case of names, so one that is taken gets a number, as in {@code id_1}. */
        void add(String name, Function<Object, @Nullable Object> getter, ColumnWriter writer) {
            String unique = name;
            for (int number = 1; has(unique); number++) {
                unique = name + "_" + number;
            }
            StringBuilder prefix = new StringBuilder(fields.isEmpty() ? "{" : ",");
            JsonWriter.appendString(prefix, unique);
            fields.add(new Field(unique, prefix.append(':').toString(), getter, writer));
        }

        @Override
        List<ColumnWriter> parts() {
            return fields.stream().map(Field::writer).toList();
        }

        private boolean has(String name) {
            return fields.stream().anyMatch(field -> field.name().equalsIgnoreCase(name));
        }

        /** @param owner returns the object with these fields, given the value that is written */
        void addFieldsOf(Class<?> type, Function<Object, Object> owner, Set<Class<?>> enclosing) {
            Set<Class<?>> inner = new HashSet<>(enclosing);
            inner.add(type);
            for (FieldModel field : ClassModel.of(type).serializedFields()) {
                add(field.name(), value -> field.read(owner.apply(value)), ColumnWriter.of(typeOf(field), inner));
            }
        }

        @Override
        void writePresent(Object value, StringBuilder json) {
            if (exactClass != Object.class && value.getClass() != exactClass) {
                throw undeclared(value);
            }
            for (Field field : fields) {
                field.writer().write(field.getter().apply(value), json.append(field.prefix()));
            }
            json.append('}');
        }

        @Override
        Column describe(String name) {
            return new Column(
                    name,
                    List.copyOf(types),
                    0,
                    0,
                    fields.stream()
                            .map(field -> field.writer().describe(field.name()))
                            .toList());
        }
    }
}
