package org.uitto.entity.internal.rebuild;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ScalaClasses;

/**
 * Builds a value from the edited JSON of an old one. A part whose JSON is unchanged is taken from the old value, so it keeps what JSON does not
 * show. An edited part gets its declared class, or else that of the part that it replaces. Anything else is refused with an
 * {@link IllegalArgumentException} that names the path.
 */
final class JsonReader {
    static final String CLASS = "@class";

    private final Function<String, Optional<Class<?>>> declaredClasses;

    /** @param declaredClasses finds the classes that an {@code @class} may name */
    JsonReader(Function<String, Optional<Class<?>>> declaredClasses) {
        this.declaredClasses = declaredClasses;
    }

    /** Returns the value of {@code json}, a result of {@link JsonParser}, which replaces {@code old}. */
    @Nullable
    Object read(@Nullable Object json, DeclaredType declared, @Nullable Object old, String path) {
        Class<?> type = declared.raw();
        if (old != null && Objects.equals(json, jsonOf(old, declared))) {
            return old;
        } else if (type == Optional.class || old instanceof Optional) {
            Object content = old instanceof Optional<?> optional ? optional.orElse(null) : null;
            return Optional.ofNullable(read(json, declared.argument(0, 1), content, path));
        } else if (type == scala.Option.class || old instanceof scala.Option) {
            Object content = old instanceof scala.Option<?> option && option.isDefined() ? option.get() : null;
            return scala.Option.apply(read(json, declared.argument(0, 1), content, path));
        } else if (json == null) {
            require(!type.isPrimitive(), path, "a " + type + " cannot be null");
            return null;
        } else if (JsonScalars.includes(type)) {
            return scalar(json, type, false, path);
        } else if (json instanceof List<?> elements && type.isArray()) {
            return array(elements, declared, old, path);
        }
        Object container = old != null && CollectionContents.of(old) != null ? old : emptyContainer(type);
        if (container != null) {
            return container(json, declared, container, path);
        } else if (json instanceof Map<?, ?> fields) {
            return object(fields, classOf(fields, type, old, path), old, path);
        }
        return scalar(json, old == null ? type : classOf(old), false, path);
    }

    private static @Nullable Object jsonOf(@Nullable Object value, DeclaredType declared) {
        return JsonParser.parse(JsonWriter.toJson(value, declared));
    }

    static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    private static Object scalar(Object json, Class<?> type, boolean isName, String path) {
        requireSupported(JsonScalars.includes(type), type, path);
        Object value = JsonScalars.read(json, type, isName);
        if (value == null) {
            throw refusal(path, JsonWriter.toJson(json) + " is not a value of " + type.getTypeName());
        }
        return value;
    }

    private Class<?> classOf(Map<?, ?> fields, Class<?> declared, @Nullable Object old, String path) {
        if (!fields.containsKey(CLASS)) {
            return declared;
        }
        String name = String.valueOf(fields.get(CLASS));
        if (old != null && classOf(old).getName().equals(name)) {
            return classOf(old);
        }
        return declaredClasses
                .apply(name)
                .filter(declared::isAssignableFrom)
                .orElseThrow(() -> refusal(path, name + " is not a declared subclass of " + declared.getName()));
    }

    private Object object(Map<?, ?> json, Class<?> type, @Nullable Object old, String path) {
        if (type.isEnum()) {
            return scalar(String.valueOf(json.get("value")), type, false, path);
        }
        ClassModel model = ClassModel.of(type);
        require(!Modifier.isAbstract(type.getModifiers()), path, "a " + type.getTypeName() + " needs an \"@class\"");
        requireSupported(
                model.isObject() && !Throwable.class.isAssignableFrom(type) && !ScalaClasses.isSingleton(type),
                type,
                path);
        Map<String, FieldModel> byName = new LinkedHashMap<>();
        model.serializedFields()
                .forEach(field ->
                        byName.put(byName.containsKey(field.name()) ? field.qualifiedName() : field.name(), field));
        for (Object name : json.keySet()) {
            require(
                    CLASS.equals(name) || byName.containsKey(name),
                    path + "." + name,
                    "there is no such field, only " + byName.keySet());
        }
        boolean hasOld = old != null && old.getClass() == type;
        @Nullable
        Object[] parts = old != null && hasOld
                ? model.partsOf(old)
                : model.fields().stream()
                        .map(field -> Array.get(Array.newInstance(field.type(), 1), 0))
                        .toArray();
        byName.forEach((name, field) -> {
            require(json.containsKey(name), path + "." + name, "this field is missing");
            int index = model.fields().indexOf(field);
            boolean staysNull = hasOld && parts[index] == null && json.get(name) == null;
            if (!staysNull) {
                parts[index] = read(json.get(name), field.declaredType(), parts[index], path + "." + name);
            }
        });
        return build(model, type, parts, path); // Only an exception needs an instance to be like.
    }

    private static Object build(ClassModel model, Object like, @Nullable Object[] parts, String path) {
        try {
            return model.builder().withParts(like, parts);
        } catch (RuntimeException e) {
            throw refusal(path, "its class rejects the value: " + Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private Object array(List<?> json, DeclaredType declared, @Nullable Object old, String path) {
        List<?> before = old instanceof Object[] objects ? Arrays.asList(objects) : List.of();
        @Nullable Object[] elements = elements(json, declared.argument(0, 1), before, path);
        Object array = Array.newInstance(declared.raw().getComponentType(), elements.length);
        for (int i = 0; i < elements.length; i++) {
            Array.set(array, i, elements[i]);
        }
        return array;
    }

    @SuppressWarnings("JdkObsolete") // A field may be declared as a LinkedList.
    private static @Nullable Object emptyContainer(Class<?> type) {
        return !ClassModel.isCollection(type)
                ? null
                : Stream.<Object>of(
                                new ArrayList<>(),
                                new LinkedHashSet<>(),
                                new LinkedHashMap<>(),
                                new TreeSet<>(),
                                new TreeMap<>(),
                                new ArrayDeque<>(),
                                new LinkedList<>())
                        .filter(type::isInstance)
                        .findFirst()
                        .orElse(null);
    }

    private Object container(Object json, DeclaredType declared, Object old, String path) {
        ClassModel model = ClassModel.of(old.getClass());
        requireSupported(!model.isObject() && model.builder().canBuild(), old.getClass(), path);
        CollectionContents contents = Objects.requireNonNull(CollectionContents.of(old));
        require(
                json instanceof List || (contents.isMap() && json instanceof Map),
                path,
                contents.isMap() ? "an object is needed" : "an array is needed");
        @Nullable
        Object[] parts = contents.isMap()
                ? entries(json, declared, contents, path)
                : elements((List<?>) json, declared.argument(0, 1), contents.toList(), path);
        Object built = build(model, old, parts, path);
        int size = Objects.requireNonNull(CollectionContents.of(built)).toList().size();
        require(size == parts.length / (contents.isMap() ? 2 : 1), path, "it has a duplicate");
        return built;
    }

    /** Finds the unchanged elements wherever they have moved. The others replace the remaining old ones, in order. */
    private @Nullable Object[] elements(List<?> json, DeclaredType declared, List<?> old, String path) {
        Map<@Nullable Object, Queue<Integer>> indexes = new HashMap<>();
        for (int i = 0; i < old.size(); i++) {
            indexes.computeIfAbsent(jsonOf(old.get(i), declared), absent -> new ArrayDeque<>(1))
                    .add(i);
        }
        @Nullable Object[] elements = new Object[json.size()];
        List<Integer> edited = new ArrayList<>();
        for (int i = 0; i < elements.length; i++) {
            Queue<Integer> same = indexes.get(json.get(i));
            if (same == null || same.isEmpty()) {
                edited.add(i);
            } else {
                elements[i] = old.get(same.remove());
            }
        }
        List<Integer> remaining =
                indexes.values().stream().flatMap(Queue::stream).sorted().toList();
        DeclaredType type = narrowed(declared, old);
        for (int n = 0; n < edited.size(); n++) {
            int i = edited.get(n);
            boolean replaces =
                    n < remaining.size() && (remaining.size() == edited.size() || type.raw() != Object.class);
            elements[i] = read(json.get(i), type, replaces ? old.get(remaining.get(n)) : null, path + "[" + i + "]");
        }
        return elements;
    }

    /** Returns the keys and values, alternating. */
    private @Nullable Object[] entries(Object json, DeclaredType declared, CollectionContents contents, String path) {
        Map<Object, Object> old = new LinkedHashMap<>();
        contents.items().forEach(item -> old.put(contents.keyOf(item), ((Map.Entry<?, ?>) item).getValue()));
        List<Object> oldKeys = new ArrayList<>(old.keySet());
        DeclaredType keyType = narrowed(declared.argument(0, 2), oldKeys);
        List<?> names;
        List<?> values;
        @Nullable Object[] keys;
        if (json instanceof Map<?, ?> fields) {
            Map<String, Object> byName = new HashMap<>();
            oldKeys.forEach(key ->
                    byName.put(key instanceof Number ? key.toString() : String.valueOf(jsonOf(key, keyType)), key));
            names = new ArrayList<>(fields.keySet());
            values = new ArrayList<>(fields.values());
            keys = names.stream()
                    .map(name -> byName.containsKey(name) ? byName.get(name) : scalar(name, keyType.raw(), true, path))
                    .toArray();
        } else {
            values = column((List<?>) json, "value", path);
            names = IntStream.range(0, values.size()).boxed().toList();
            keys = elements(column((List<?>) json, "key", path), keyType, oldKeys, path);
        }
        DeclaredType valueType = narrowed(declared.argument(1, 2), new ArrayList<>(old.values()));
        @Nullable Object[] parts = new Object[2 * keys.length];
        for (int i = 0; i < keys.length; i++) {
            parts[2 * i] = keys[i];
            parts[2 * i + 1] = read(values.get(i), valueType, old.get(keys[i]), path + "." + names.get(i));
        }
        return parts;
    }

    private static List<?> column(List<?> entries, String name, String path) {
        List<@Nullable Object> column = new ArrayList<>();
        for (Object entry : entries) {
            if (!(entry instanceof Map<?, ?> fields) || !fields.keySet().equals(Set.of("key", "value"))) {
                throw refusal(path, "each entry needs a \"key\" and a \"value\"");
            }
            column.add(fields.get(name));
        }
        return column;
    }

    /** Returns the one scalar class of all {@code old} values if the declaration names none, as for a {@code List[Long]} in Scala. */
    private static DeclaredType narrowed(DeclaredType declared, List<?> old) {
        List<Class<?>> classes = old.stream()
                .filter(Objects::nonNull)
                .<Class<?>>map(JsonReader::classOf)
                .distinct()
                .toList();
        return declared.raw() == Object.class && classes.size() == 1 && JsonScalars.includes(classes.get(0))
                ? DeclaredType.of(classes.get(0))
                : declared;
    }

    private static void requireSupported(boolean isSupported, Class<?> type, String path) {
        require(isSupported, path, "a " + type.getTypeName() + " cannot be built exactly from this JSON");
    }

    private static void require(boolean holds, String path, String problem) {
        if (!holds) {
            throw refusal(path, problem);
        }
    }

    private static IllegalArgumentException refusal(String path, String problem) {
        return new IllegalArgumentException(path + ": " + problem);
    }
}
