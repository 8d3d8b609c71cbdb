package org.uitto.entity.internal.json;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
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
import java.util.function.IntFunction;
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
public final class JsonReader {
    public static final String CLASS = "@class";

    private static final String AMBIGUOUS =
            "it is unclear which old element this is, and the old ones differ in classes or comparators that JSON does not show."
                    + " Change one element in each repair, and move or remove none with it";

    private final Function<String, Optional<Class<?>>> declaredClasses;

    /** @param declaredClasses finds the classes that an {@code @class} may name */
    public JsonReader(Function<String, Optional<Class<?>>> declaredClasses) {
        this.declaredClasses = declaredClasses;
    }

    /** Returns the value of {@code json}, a result of {@link JsonParser}, which replaces {@code old}. */
    @Nullable
    public Object read(@Nullable Object json, DeclaredType declared, @Nullable Object old, String path) {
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
            require(
                    old != null || !(container instanceof TreeSet || container instanceof TreeMap),
                    path,
                    "JSON does not show the comparator of a new " + type.getTypeName());
            return container(json, declared, container, path);
        } else if (json instanceof Map<?, ?> fields) {
            return object(fields, classOf(fields, type, old, path), old, path);
        }
        return scalar(json, old == null ? type : classOf(old), false, path);
    }

    private static @Nullable Object jsonOf(@Nullable Object value, DeclaredType declared) {
        return JsonParser.parse(JsonWriter.toJson(value, declared));
    }

    public static Class<?> classOf(Object value) {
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
        List<?> before = old == null
                ? List.of()
                : IntStream.range(0, Array.getLength(old))
                        .mapToObj(i -> Array.get(old, i))
                        .toList();
        @Nullable Object[] elements = elements(json, declared.argument(0, 1), before, path);
        Object array = Array.newInstance(declared.raw().getComponentType(), elements.length);
        for (int i = 0; i < elements.length; i++) {
            Array.set(array, i, elements[i]);
        }
        return array;
    }

    /** Returns a new, mutable collection or map of the JDK with a declared type; null if it knows none. */
    @SuppressWarnings("JdkObsolete") // A field may be declared as a LinkedList.
    public static @Nullable Object emptyContainer(Class<?> type) {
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

    private @Nullable Object[] elements(List<?> json, DeclaredType declared, List<?> old, String path) {
        return elements(json, declared, old, i -> path + "[" + i + "]");
    }

    /** Finds the unchanged elements wherever they have moved, and reads the others. Refuses to choose among old elements if the result depends on it. */
    private @Nullable Object[] elements(List<?> json, DeclaredType declared, List<?> old, IntFunction<String> paths) {
        List<@Nullable Object> oldJson = new ArrayList<>();
        Map<@Nullable Object, Queue<Integer>> indexes = new HashMap<>();
        for (int i = 0; i < old.size(); i++) {
            oldJson.add(jsonOf(old.get(i), declared));
            indexes.computeIfAbsent(oldJson.get(i), _ -> new ArrayDeque<>(1)).add(i);
        }
        @Nullable Object[] elements = new Object[json.size()];
        boolean isMixed = old.size() > 1 && HiddenTypes.differIn(old);
        if (isMixed && isInPlace(json, oldJson)) {
            for (int i = 0; i < elements.length; i++) {
                elements[i] = read(json.get(i), declared, i < old.size() ? old.get(i) : null, paths.apply(i));
            }
            return elements;
        } else if (isMixed) {
            indexes.forEach((element, same) -> {
                if (same.size() > 1
                        && HiddenTypes.differIn(same.stream().map(old::get).toList())
                        && json.contains(element)) {
                    throw refusal(paths.apply(json.indexOf(element)), AMBIGUOUS);
                }
            });
        }
        Map<Integer, @Nullable Object> edited = new TreeMap<>();
        for (int i = 0; i < elements.length; i++) {
            Queue<Integer> same = indexes.get(json.get(i));
            if (same == null || same.isEmpty()) {
                edited.put(i, json.get(i));
            } else {
                elements[i] = old.get(same.remove());
            }
        }
        Map<Integer, @Nullable Object> remaining = new TreeMap<>();
        indexes.forEach((element, unused) -> unused.forEach(i -> remaining.put(i, element)));
        Map<Integer, Integer> origins = originsOf(edited, remaining, isMixed);
        DeclaredType type = narrowed(declared, old);
        for (int i : edited.keySet()) {
            Integer origin = origins.get(i);
            require(!isMixed || origin != null || origins.size() == remaining.size(), paths.apply(i), AMBIGUOUS);
            elements[i] = read(json.get(i), type, origin == null ? null : old.get(origin), paths.apply(i));
        }
        return elements;
    }

    /** Returns whether only one element was changed, or elements were only appended. */
    private static boolean isInPlace(List<?> json, List<?> old) {
        return json.size() >= old.size()
                && IntStream.range(0, old.size())
                                .filter(i -> !Objects.equals(json.get(i), old.get(i)))
                                .count()
                        <= (json.size() == old.size() ? 1 : 0);
    }

    /**
     * Maps the index of each edited element to that of the old one that it replaces: the only one with which it shares a unique field value, such as
     * an id. The rest are paired in order if their numbers are equal, and otherwise count as new.
     *
     * @param isMixed whether a wrong pair would change a class. Only a string then identifies an element, and the order does not
     */
    private static Map<Integer, Integer> originsOf(
            Map<Integer, @Nullable Object> edited, Map<Integer, @Nullable Object> old, boolean isMixed) {
        Map<Object, Integer> oldFields = uniqueFields(old);
        oldFields.keySet().removeIf(field -> isMixed && !(((Map.Entry<?, ?>) field).getValue() instanceof String));
        Map<Integer, Set<Integer>> candidates = new TreeMap<>();
        uniqueFields(edited).forEach((field, i) -> {
            if (oldFields.containsKey(field)) {
                candidates.computeIfAbsent(i, _ -> new TreeSet<>()).add(oldFields.get(field));
            }
        });
        Map<Integer, Integer> origins = new HashMap<>();
        Set<Integer> unpaired = new TreeSet<>(old.keySet());
        candidates.forEach((i, found) -> {
            if (found.size() == 1 && unpaired.removeAll(found)) {
                origins.put(i, found.iterator().next());
            }
        });
        if (!isMixed && edited.size() == old.size()) {
            Iterator<Integer> rest = unpaired.iterator();
            for (int i : edited.keySet()) {
                origins.computeIfAbsent(i, _ -> rest.next());
            }
        }
        return origins;
    }

    /** Returns each pair of a name and a value that only one element has, with that element's index. */
    private static Map<Object, Integer> uniqueFields(Map<Integer, @Nullable Object> elements) {
        Map<Object, Integer> owners = new HashMap<>();
        elements.forEach((i, element) -> {
            if (element instanceof Map<?, ?> fields) {
                fields.entrySet().forEach(field -> owners.merge(field, i, (_, _) -> -1));
            }
        });
        owners.values().removeIf(i -> i < 0);
        return owners;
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
            Map<String, Object> byName = new LinkedHashMap<>();
            oldKeys.forEach(key ->
                    byName.put(key instanceof Number ? key.toString() : String.valueOf(jsonOf(key, keyType)), key));
            // Tools sort the fields of an object, and the difference does not show their order.
            Iterator<String> inOldOrder =
                    byName.keySet().stream().filter(fields::containsKey).iterator();
            names = fields.keySet().stream()
                    .map(name -> byName.containsKey(name) ? inOldOrder.next() : name.toString())
                    .toList();
            values = names.stream().map(fields::get).toList();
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
        List<Integer> added = new ArrayList<>();
        for (int i = 0; i < keys.length; i++) {
            parts[2 * i] = keys[i];
            if (old.containsKey(keys[i])) {
                parts[2 * i + 1] = read(values.get(i), valueType, old.remove(keys[i]), path + "." + names.get(i));
            } else {
                added.add(i);
            }
        }
        // A new key may be a corrected one. A removed value says nothing about the class of an undeclared one.
        List<?> removed = valueType.raw() == Object.class ? List.of() : new ArrayList<>(old.values());
        @Nullable
        Object[] addedValues = elements(
                added.stream().map(values::get).toList(),
                valueType,
                removed,
                n -> path + "." + names.get(added.get(n)));
        for (int n = 0; n < addedValues.length; n++) {
            parts[2 * added.get(n) + 1] = addedValues[n];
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
        return declared.raw() == Object.class && classes.size() == 1 && JsonScalars.includes(classes.getFirst())
                ? DeclaredType.of(classes.getFirst())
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
