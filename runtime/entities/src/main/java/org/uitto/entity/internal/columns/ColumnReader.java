package org.uitto.entity.internal.columns;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.json.JsonParser;
import org.uitto.entity.internal.json.JsonReader;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ScalaClasses;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The inverse of a {@link ColumnWriter}: builds a value of a declared type from a result of {@link JsonParser}. It never
 * guesses a class, and refuses with an {@link IllegalArgumentException} that names the path.
 */
final class ColumnReader {
    private static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, scala.Option.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

    private ColumnReader() {}

    static boolean isOptional(Class<?> type) {
        return OPTIONALS.contains(type);
    }

    /** @param column null within a column of type JSON, whose values have the form of an export */
    static @Nullable Object read(@Nullable Object json, DeclaredType declared, @Nullable Column column, String path) {
        Class<?> type = declared.raw();
        if (isOptional(type)) {
            return optional(json, declared, column, path);
        }
        boolean isJson = column == null || column.type().equals(Column.JSON);
        Object value;
        if (json == null) {
            value = null;
        } else if (ScalarReader.includes(type) && (column == null || !isJson)) {
            value = json instanceof Map<?, ?> && isJson
                    ? composite(json, declared, null, path)
                    : ScalarReader.read(json, type, isJson, path);
        } else if (json instanceof String text && column != null) {
            Object parsed = text.isBlank() ? null : parse(text, path);
            value = isJson ? read(parsed, declared, null, path) : composite(parsed, declared, column, path);
        } else {
            value = composite(json, declared, isJson ? null : column, path);
        }
        if (value == null && type.isPrimitive()) {
            throw refusal(path, "it is empty, but a field of type " + type + " needs a value");
        }
        return value;
    }

    private static @Nullable Object parse(String text, String path) {
        try {
            return JsonParser.parse(text);
        } catch (IllegalArgumentException _) {
            throw refusal(
                    path,
                    ScalarReader.quote(text) + " is not a list such as [a, b], or JSON with the fields of its class");
        }
    }

    private static Object optional(@Nullable Object json, DeclaredType declared, @Nullable Column column, String path) {
        Class<?> type = declared.raw();
        if (type == OptionalInt.class) {
            return read(json, DeclaredType.of(Integer.class), column, path) instanceof Integer number
                    ? OptionalInt.of(number)
                    : OptionalInt.empty();
        } else if (type == OptionalLong.class) {
            return read(json, DeclaredType.of(Long.class), column, path) instanceof Long number
                    ? OptionalLong.of(number)
                    : OptionalLong.empty();
        } else if (type == OptionalDouble.class) {
            return read(json, DeclaredType.of(Double.class), column, path) instanceof Double number
                    ? OptionalDouble.of(number)
                    : OptionalDouble.empty();
        }
        Object content = read(json, declared.argument(0, 1), column, path);
        return type == Optional.class ? Optional.ofNullable(content) : scala.Option.apply(content);
    }

    private static @Nullable Object composite(
            @Nullable Object json, DeclaredType declared, @Nullable Column column, String path) {
        Class<?> type = declared.raw();
        if (json == null) {
            return null;
        } else if (type == Object.class) {
            throw refusal(
                    path,
                    "its class does not declare the type of this value. In Scala, which erases that of"
                            + " Option[Int], declare Option[java.lang.Integer]");
        } else if (Map.class.isAssignableFrom(type) || scala.collection.Map.class.isAssignableFrom(type)) {
            return map(json, declared, column, path);
        } else if (type.isArray()
                || Collection.class.isAssignableFrom(type)
                || scala.collection.Iterable.class.isAssignableFrom(type)) {
            if (!(json instanceof List<?> elements)) {
                throw refusal(path, "it must be a list, such as [a, b]");
            }
            return collection(elements, declared, partOf(column, 0), path);
        } else if (json instanceof Map<?, ?> fields) {
            return struct(fields, type, column, path);
        }
        throw refusal(path, ScalarReader.quote(json) + " cannot be read as a " + type.getName());
    }

    private static @Nullable Column partOf(@Nullable Column column, int index) {
        return column == null ? null : column.parts().get(index);
    }

    @SuppressWarnings("unchecked") // The container is empty.
    private static Object collection(List<?> json, DeclaredType declared, @Nullable Column element, String path) {
        Class<?> type = declared.raw();
        List<@Nullable Object> items = new ArrayList<>(json.size());
        json.forEach(item -> items.add(read(item, declared.argument(0, 1), element, path + "[" + items.size() + "]")));
        if (type.isArray()) {
            Object array = Array.newInstance(type.getComponentType(), items.size());
            IntStream.range(0, items.size()).forEach(i -> Array.set(array, i, items.get(i)));
            return array;
        } else if ((Set.class.isAssignableFrom(type) || scala.collection.Set.class.isAssignableFrom(type))
                && new LinkedHashSet<>(items).size() < items.size()) {
            throw refusal(path, "it is a set, but has an element twice");
        } else if (JsonReader.emptyContainer(type) instanceof Collection<?> empty) {
            return fill(path, () -> ((Collection<@Nullable Object>) empty).addAll(items), empty);
        }
        var buffer = CollectionConverters.asScala(items);
        return firstOf(type, Stream.of(buffer.toList(), buffer.toVector(), buffer.toSet()), path);
    }

    @SuppressWarnings("unchecked") // The container is empty.
    private static Object map(Object json, DeclaredType declared, @Nullable Column column, String path) {
        Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        for (Map<?, ?> entry : entriesOf(json, path)) {
            Object key = read(entry.get("key"), declared.argument(0, 2), partOf(column, 0), path);
            if (entries.containsKey(key)) {
                throw refusal(path, "it has the key " + ScalarReader.quote(entry.get("key")) + " twice");
            }
            entries.put(key, read(entry.get("value"), declared.argument(1, 2), partOf(column, 1), path + "." + key));
        }
        if (JsonReader.emptyContainer(declared.raw()) instanceof Map<?, ?> empty) {
            return fill(path, () -> ((Map<@Nullable Object, @Nullable Object>) empty).putAll(entries), empty);
        }
        return firstOf(
                declared.raw(),
                Stream.of(scala.collection.immutable.Map.from(CollectionConverters.asScala(entries))),
                path);
    }

    /** Returns the entries of a map in the form that an export has if the keys are not texts. */
    private static List<Map<?, ?>> entriesOf(Object json, String path) {
        List<Map<?, ?>> entries = new ArrayList<>();
        if (json instanceof Map<?, ?> fields) {
            fields.forEach((key, value) ->
                    entries.add(value == null ? Map.of("key", key) : Map.of("key", key, "value", value)));
            return entries;
        }
        for (Object item : json instanceof List<?> items ? items : List.of(json)) {
            if (!(item instanceof Map<?, ?> entry) || !entry.keySet().equals(Set.of("key", "value"))) {
                throw refusal(path, "it must be a map, such as {\"a\": 1}");
            }
            entries.add(entry);
        }
        return entries;
    }

    /** A sorted container or a queue refuses some elements. */
    private static Object fill(String path, Runnable addAll, Object container) {
        try {
            addAll.run();
            return container;
        } catch (RuntimeException e) {
            throw refusal(path, "a " + container.getClass().getName() + " cannot hold its elements: " + e);
        }
    }

    private static Object firstOf(Class<?> type, Stream<Object> containers, String path) {
        return containers
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow(() -> refusal(path, "a " + type.getName() + " cannot be built from a file"));
    }

    private static @Nullable Object struct(Map<?, ?> json, Class<?> declared, @Nullable Column column, String path) {
        Object name = json.get(JsonReader.CLASS);
        Class<?> type = name == null
                ? declared
                : Stream.concat(
                                Stream.of(declared),
                                ClassModel.isJdk(declared) ? Stream.empty() : ClassModel.subtypesOf(declared).stream())
                        .filter(each -> each.getName().equals(name))
                        .findFirst()
                        .orElseThrow(() -> refusal(
                                path, ScalarReader.quote(name) + " is not a subclass of " + declared.getName()));
        if (type.isEnum() && json.get("value") instanceof String constant) {
            return ScalarReader.read(constant, type, true, path);
        } else if (Modifier.isAbstract(type.getModifiers())) {
            throw refusal(path, "a " + type.getName() + " needs an \"@class\"");
        } else if (!RowWriter.hasFields(type) || ClassModel.isJdk(type)) {
            throw refusal(path, "a " + type.getName() + " cannot be built from a file");
        }
        List<String> names = column == null
                ? ClassModel.of(type).serializedFields().stream()
                        .map(FieldModel::name)
                        .toList()
                : column.parts().stream().map(Column::name).toList();
        for (Object key : json.keySet()) {
            if (!names.contains(key) && !JsonReader.CLASS.equals(key)) {
                throw refusal(path, "it has no field " + ScalarReader.quote(key) + ", only " + names);
            }
        }
        return object(type, column == null ? null : column.parts(), i -> json.get(names.get(i)), path);
    }

    /** @param values returns the JSON for each serialized field, in the order of {@code columns} */
    static Object object(
            Class<?> type, @Nullable List<Column> columns, IntFunction<@Nullable Object> values, String path) {
        Object module = type.isRecord() ? null : ScalaClasses.moduleOf(type);
        if (module != null) {
            return module;
        }
        ClassModel model = ClassModel.of(type);
        @Nullable Object[] parts = new Object[model.fields().size()];
        int index = 0;
        for (int i = 0; i < parts.length; i++) {
            FieldModel field = model.fields().get(i);
            if (field.isSerialized()) {
                parts[i] = read(
                        values.apply(index),
                        ColumnWriterFactory.typeOf(field),
                        columns == null ? null : columns.get(index),
                        path.isEmpty() ? field.name() : path + "." + field.name());
                index++;
            } else {
                parts[i] = Array.get(Array.newInstance(field.type(), 1), 0);
            }
        }
        try {
            return model.builder().withParts(type, parts);
        } catch (RuntimeException e) {
            throw refusal(
                    path,
                    "the constructor of " + type.getSimpleName() + " rejects it: "
                            + Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    static IllegalArgumentException refusal(String path, String problem) {
        return new IllegalArgumentException(path.isEmpty() ? problem : path + ": " + problem);
    }
}
