package org.uitto.testkit.internal.released;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.Reflection;
import org.uitto.kryo.internal.jackson.JacksonMapper;
import org.uitto.kryo.internal.schema.FieldConversion;

/**
 * Describes what an {@code ObjectMapper} writes for a class, and compares such a description with what it reads today.
 *
 * <p>A description is the name of a library's class, the list of an enum's constants, or a map from each property, subtype or kind of element to its description.
 */
final class JacksonStructure {
    private static final String RECURSIVE = "(recursive)";
    private static final String ELEMENT = "[]";
    private static final String SET_ELEMENT = "[set]";
    private static final List<Class<?>> PRIMITIVES = List.of(
            boolean.class, char.class, byte.class, short.class, int.class, long.class, float.class, double.class);

    private final JacksonObject mapper;
    private final JacksonObject config;

    /** The types that enclose the one that is being compared. */
    private final Deque<Declared> compared = new ArrayDeque<>();

    /**
     * A declared type.
     *
     * @param isExact whether the values have exactly this class, because it is one of the subtypes of the declared one
     */
    private record Declared(JacksonObject javaType, boolean isExact) {
        Class<?> raw() {
            return (Class<?>) javaType.get("getRawClass").value();
        }
    }

    JacksonStructure(JacksonMapper mapper) {
        this.mapper = new JacksonObject(mapper.mapper());
        this.config = this.mapper.get("getDeserializationConfig");
    }

    Object describe(Class<?> type) {
        return describe(declared(mapper.get("constructType", type)), new HashSet<>());
    }

    /** Returns the parts of a description that {@code type} would lose, change or fail to read. */
    List<String> differences(Object stored, Class<?> type) {
        List<String> found = new ArrayList<>();
        compare(stored, declared(mapper.get("constructType", type)), type.getSimpleName(), found);
        return found;
    }

    private Object describe(Declared type, Set<Declared> enclosing) {
        if (type.raw().isEnum()) {
            return Stream.of(type.raw().getEnumConstants())
                    .map(constant ->
                            mapper.get("convertValue", constant, Object.class).value())
                    .sorted(Comparator.comparing(Object::toString))
                    .toList();
        } else if (isScalar(type)) {
            return type.raw().getTypeName();
        } else if (!enclosing.add(type)) {
            return RECURSIVE;
        }
        Map<String, Object> description = new TreeMap<>();
        partsOf(type, false).forEach((name, part) -> description.put(name, describe(part, enclosing)));
        enclosing.remove(type);
        return description;
    }

    private void compare(Object stored, Declared type, String path, List<String> found) {
        if (stored instanceof List<?> constants && type.raw().isEnum()) {
            constants.stream()
                    .filter(each -> !isConstant(each, type))
                    .forEach(each -> found.add(path + " has no constant " + each));
            findReusedConstants(constants, type, path, found);
        } else if (stored instanceof Map<?, ?> parts && !isScalar(type)) {
            Map<String, Declared> present = partsOf(type, true);
            compareAddedProperties(parts.keySet(), present.keySet(), type, path, found);
            compared.push(type);
            new TreeMap<Object, Object>(parts).forEach((key, part) -> {
                String name = key.toString();
                String inner = path + (name.startsWith("[") || name.startsWith("(") ? "" : ".") + name;
                if (present.containsKey(name)) {
                    compare(part, present.get(name), inner, found);
                } else if (name.startsWith("[")) {
                    found.add(path + " is no longer the same kind of collection");
                } else if (!ignoredNamesOf(type).contains(name)) {
                    found.add(inner + " no longer exists");
                }
            });
            compared.pop();
        } else if (stored.equals(RECURSIVE) ? !compared.contains(type) : !holds(type.raw(), stored)) {
            found.add(path + " is now " + type.raw().getTypeName() + ", not " + stored);
        }
    }

    /** Jackson prefers a name to an alias, so old values would go to a property that reuses the name of a renamed one. */
    private void compareAddedProperties(
            Set<?> stored, Set<String> present, Declared type, String path, List<String> found) {
        if (type.javaType.is("isContainerType")) {
            return;
        }
        Set<String> written = partsOf(type, false).keySet();
        for (JacksonObject property : config.get("introspect", type.javaType).list("findProperties")) {
            String name = property.get("getName").toString();
            if (present.contains(name) && !stored.contains(name)) {
                List<String> aliases =
                        aliasesOf(property).stream().filter(stored::contains).toList();
                aliases.stream().filter(written::contains).forEach(alias -> found.add(reusedName(path, alias, name)));
                if (aliases.isEmpty() && property.is("isRequired") && property.is("hasConstructorParameter")) {
                    found.add(path + "." + name + " is required, but was not stored");
                }
            }
        }
    }

    private void findReusedConstants(List<?> stored, Declared type, String path, List<String> found) {
        for (FieldModel constant : ClassModel.of(type.raw()).constants()) {
            Stream.of(constant.field().getAnnotations())
                    .filter(each -> each.annotationType().getSimpleName().equals("JsonAlias")
                            && !stored.contains(constant.name()))
                    .flatMap(each -> Stream.of(
                            (String[]) Reflection.call(Reflection.method(each.annotationType(), "value"), each)))
                    .filter(alias -> stored.contains(alias) && isConstant(alias, type))
                    .filter(alias -> !mapper.get("convertValue", alias, type.raw())
                            .get("name")
                            .toString()
                            .equals(constant.name()))
                    .forEach(alias -> found.add(reusedName(path, alias, constant.name())));
        }
    }

    private static String reusedName(String path, String name, String renamed) {
        return path + "." + name + " needs another name, because it would get the old values of " + renamed;
    }

    private List<String> aliasesOf(JacksonObject property) {
        return config
                .get("getAnnotationIntrospector")
                .list("findPropertyAliases", property.get("getPrimaryMember"))
                .stream()
                .map(JacksonObject::toString)
                .toList();
    }

    /** A subtype with a logical name is written in any case, but read only if it is registered, as with {@code @JsonSubTypes}. */
    private boolean isReadableSubtype(Class<?> base, String id) {
        return config.find("findTypeDeserializer", mapper.get("constructType", base))
                .flatMap(deserializer -> deserializer.find("getTypeIdResolver"))
                .filter(resolver -> resolver.value().getClass().getSimpleName().equals("TypeNameIdResolver"))
                .map(resolver -> resolver.find("typeFromId", null, id).isPresent())
                .orElse(true);
    }

    private boolean isConstant(Object stored, Declared type) {
        try {
            return mapper.find("convertValue", stored, type.raw()).isPresent();
        } catch (IllegalStateException unknown) {
            return false;
        }
    }

    /** Returns whether a class holds all values of the one named {@code stored}. Jackson reads null as 0, so no primitive holds a wrapper. */
    private static boolean holds(Class<?> type, Object stored) {
        Class<?> to = FieldConversion.wrapperOf(type);
        return type.getTypeName().equals(stored)
                || PRIMITIVES.stream().anyMatch(primitive -> {
                    Class<?> from = FieldConversion.wrapperOf(primitive);
                    return (primitive.getName().equals(stored)
                                    || (from.getName().equals(stored) && !type.isPrimitive()))
                            && (from == to || FieldConversion.widens(from, to));
                });
    }

    private static boolean isScalar(Declared type) {
        Class<?> raw = type.raw();
        return raw.isEnum()
                || raw == byte[].class
                || raw == char[].class
                || (!type.javaType.is("isContainerType") && !raw.isRecord() && ClassPathIndex.isLibraryClass(raw));
    }

    /** An optional value, and a class with {@code @JsonValue}, are written as their content. */
    private Declared declared(JacksonObject javaType) {
        Declared type = new Declared(javaType, false);
        if (javaType.is("isReferenceType")) {
            return declared(javaType.get("getReferencedType"));
        }
        return isScalar(type) || javaType.is("isContainerType")
                ? type
                : mapper.get("getSerializationConfig")
                        .get("introspect", javaType)
                        .find("findJsonValueAccessor")
                        .map(accessor -> declared(accessor.get("getType")))
                        .orElse(type);
    }

    /** @param isReading whether to include the names that are only read */
    private Map<String, Declared> partsOf(Declared type, boolean isReading) {
        if (type.javaType.is("isContainerType")) {
            Declared content = declared(type.javaType.get("getContentType"));
            if (type.javaType.is("isMapLikeType")) {
                return Map.of("[key]", declared(type.javaType.get("getKeyType")), "[value]", content);
            } else if (Set.class.isAssignableFrom(type.raw())
                    || scala.collection.Set.class.isAssignableFrom(type.raw())) {
                return Map.of(SET_ELEMENT, content);
            }
            return isReading ? Map.of(ELEMENT, content, SET_ELEMENT, content) : Map.of(ELEMENT, content);
        }
        return mapper.get("getSerializerProviderInstance")
                .find("findTypeSerializer", type.javaType)
                .filter(serializer -> !type.isExact)
                .map(serializer -> subtypesOf(type.raw(), serializer))
                .orElseGet(() -> propertiesOf(type, isReading));
    }

    private Map<String, Declared> subtypesOf(Class<?> base, JacksonObject typeSerializer) {
        Map<String, Declared> subtypes = new HashMap<>();
        String property =
                typeSerializer.find("getPropertyName").map(name -> name + "=").orElse("");
        Stream.concat(Stream.of(base), StoredClasses.subtypesOf(base).stream())
                .filter(StoredClasses::isConcrete)
                .forEach(subtype -> {
                    String id = typeSerializer
                            .find("getTypeIdResolver")
                            .filter(resolver -> ClassPathIndex.isLibraryClass(
                                    resolver.value().getClass())) // Others may need a value.
                            .flatMap(resolver -> resolver.find("idFromValueAndType", null, subtype))
                            .map(JacksonObject::toString)
                            .orElse(subtype.getSimpleName());
                    if (isReadableSubtype(base, id)) {
                        subtypes.put(
                                "(" + property + id + ")", new Declared(mapper.get("constructType", subtype), true));
                    }
                });
        return subtypes;
    }

    private Map<String, Declared> propertiesOf(Declared type, boolean isReading) {
        Map<String, Declared> properties = new HashMap<>();
        JacksonObject bean = config.get("introspect", type.javaType);
        for (JacksonObject property : bean.list("findProperties")) {
            if (property.is("couldDeserialize")) {
                Declared declared = declared(property.get("getPrimaryType"));
                String name = property.get("getName").toString();
                // The properties of an unwrapped value are stored in its holder, possibly with a prefix or suffix.
                properties.put(
                        config.get("getAnnotationIntrospector")
                                .find("findUnwrappingNameTransformer", property.get("getPrimaryMember"))
                                .map(names -> "(" + name + " unwrapped as " + names.get("transform", "*") + ")")
                                .orElse(name),
                        declared);
                if (isReading) {
                    aliasesOf(property).forEach(alias -> properties.putIfAbsent(alias, declared));
                }
            }
        }
        if (type.raw().isRecord()) { // Its constructor has a parameter even for an ignored component.
            bean.list("getIgnoredPropertyNames").forEach(name -> properties.remove(name.toString()));
        }
        ignoredNamesOf(type).forEach(properties::remove);
        return properties;
    }

    /** Returns the names in {@code @JsonIgnoreProperties}. */
    private List<String> ignoredNamesOf(Declared type) {
        JacksonObject annotations =
                config.get("introspectClassAnnotations", type.javaType).get("getClassInfo");
        return config.find("getDefaultPropertyIgnorals", type.raw(), annotations).stream()
                .flatMap(ignorals -> ignorals.list("findIgnoredForDeserialization").stream())
                .map(JacksonObject::toString)
                .toList();
    }
}
