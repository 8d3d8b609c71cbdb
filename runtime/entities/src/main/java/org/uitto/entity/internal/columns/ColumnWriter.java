package org.uitto.entity.internal.columns;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.json.JsonItems;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.DeclaredType;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Writes the values of one declared type as JSON from which SQL reads them exactly, and describes their
 * {@link Column}. Only integers and finite doubles are JSON numbers, because a parser may round others. Hash tables
 * are sorted, because SQL compares lists and maps by position. Not thread-safe.
 */
abstract class ColumnWriter {
    static final List<Class<?>> INTEGERS = List.of(Byte.class, Short.class, Integer.class, Long.class);

    /** The types that have held all values so far. */
    final List<String> types;

    private final Class<?> declared;

    ColumnWriter(Class<?> declared, List<String> types) {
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

    abstract void writePresent(Object value, StringBuilder json);

    Column describe(String name) {
        return new Column(name, List.copyOf(types), 0, 0, List.of());
    }

    static final class Literal extends ColumnWriter {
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

    static class Text extends ColumnWriter {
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
    static final class Erased extends Text {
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

    static final class Elements extends ColumnWriter {
        private final ColumnWriter element;

        Elements(ColumnWriter element) {
            super(Object.class, List.of(Column.LIST));
            this.element = element;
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

    static final class Entries extends ColumnWriter {
        private final ColumnWriter keys;
        private final ColumnWriter values;

        Entries(ColumnWriter keys, ColumnWriter values) {
            super(Object.class, List.of(Column.MAP));
            this.keys = keys;
            this.values = values;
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
}
