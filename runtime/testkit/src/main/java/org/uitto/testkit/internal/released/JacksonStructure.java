package org.uitto.testkit.internal.released;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassPathIndex;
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
        } else if (stored instanceof Map<?, ?> parts && !isScalar(type)) {
            Map<String, Declared> present = partsOf(type, true);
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
        } else if (stored.equals(RECURSIVE) ? isScalar(type) : !holds(type.raw(), stored)) {
            found.add(path + " is now " + type.raw().getTypeName() + ", not " + stored);
        }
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
                    subtypes.put("(" + property + id + ")", new Declared(mapper.get("constructType", subtype), true));
                });
        return subtypes;
    }

    private Map<String, Declared> propertiesOf(Declared type, boolean isReading) {
        Map<String, Declared> properties = new HashMap<>();
        for (JacksonObject property : config.get("introspect", type.javaType).list("findProperties")) {
            if (property.is("couldDeserialize")) {
                Declared declared = declared(property.get("getPrimaryType"));
                properties.put(property.get("getName").toString(), declared);
                if (isReading) {
                    config.get("getAnnotationIntrospector")
                            .list("findPropertyAliases", property.get("getPrimaryMember"))
                            .forEach(alias -> properties.putIfAbsent(alias.toString(), declared));
                }
            }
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
