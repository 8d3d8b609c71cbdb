package org.uitto.kryo.internal.jackson;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.Reflection;

/**
 * Describes what an {@code ObjectMapper} writes for a class, and compares such a description with what it reads today.
 *
 * <p>A description is the name of a library's class, the list of an enum's constants, or a map from each property, subtype or kind of element to its description.
 */
public final class JacksonStructure {
    static final String RECURSIVE = "(recursive)";
    static final String KEY = "[key]";
    static final String VALUE = "[value]";
    static final String UNWRAPPED = " unwrapped as ";

    /** Precedes an alias, whose description is the name of its property, or a removed property, whose description is empty. */
    static final String FORMER = "(former) ";

    /** Classes that all refer to each other have a description of exponential size. */
    private static final int MAX_OBJECTS = 20_000;

    private static final Pattern ALIAS = Pattern.compile(Pattern.quote(FORMER) + "([^\"]+)\":\"([^\"]+)\"");
    private static final String NUMBER_OR_BOOLEAN =
            "(?i:(java\\.lang\\.)?(boolean|byte|short|int|integer|long|float|double)|java\\.math\\.Big\\w+)";
    private static final String REMOVED = "org.uitto.kryo.Removed";
    private static final String ELEMENT = "[]";
    private static final String SET_ELEMENT = "[set]";

    final JacksonObject mapper;
    final JacksonObject config;
    private final Method convertValue;

    /** The properties in the descriptions so far. */
    final Set<String> names = new TreeSet<>();

    /** The aliases in them, and the names in {@code @Removed}. */
    final Set<String> formerNames = new TreeSet<>();

    /** The names in their {@code @JsonIgnoreProperties}. */
    final Set<String> ignoredNames = new TreeSet<>();

    private boolean includesFormerNames;
    private int objectCount;

    /**
     * A declared type.
     *
     * @param isExact whether the values have exactly this class, because it is one of the subtypes of the declared one
     */
    record Declared(JacksonObject javaType, boolean isExact) {
        Class<?> raw() {
            return (Class<?>) javaType.get("getRawClass").value();
        }
    }

    public JacksonStructure(JacksonMapper mapper) {
        this.mapper = new JacksonObject(mapper.mapper());
        this.convertValue = mapper.method(
                "convertValue",
                Object.class,
                mapper.method("constructType", Type.class).getReturnType());
        this.config = this.mapper.get("getDeserializationConfig");
    }

    /** Returns the description of a class as JSON. */
    public String describe(Class<?> type) {
        return ConfigValueFactory.fromAnyRef(describe(declared(type), new HashSet<>()))
                .render(ConfigRenderOptions.concise());
    }

    /** Also includes the former names, because a node may have data that is older than any description. */
    String describeWithFormerNames(Class<?> type) {
        includesFormerNames = true;
        return describe(type);
    }

    /** Returns whether a description has this alias at any depth. */
    static boolean hasAlias(String description, String name) {
        return aliasesIn(description).anyMatch(alias -> alias.getKey().equals(name));
    }

    /** Returns whether a description declares this name as removed at any depth. */
    static boolean hasRemoved(String description, String name) {
        return description.contains(FORMER + name + "\":\"\"");
    }

    /** Returns whether a description declares this name as removed, and has no such property anymore. */
    static boolean hasDeleted(String description, String name) {
        return hasRemoved(description, name) && !hasProperty(description, name);
    }

    static boolean hasProperty(String description, String name) {
        return description.contains('"' + name + "\":");
    }

    static boolean hasNumberOrBoolean(String description, String name) {
        return Pattern.compile(Pattern.quote('"' + name + "\":\"") + NUMBER_OR_BOOLEAN + '"')
                .matcher(description)
                .find();
    }

    /** Returns the aliases in a description at any depth, each with the name of its property. */
    private static Stream<Map.Entry<String, String>> aliasesIn(String description) {
        return ALIAS.matcher(description).results().map(alias -> Map.entry(alias.group(1), alias.group(2)));
    }

    /** Returns the properties of {@code type} that its earlier descriptions have only under one of their aliases. */
    public List<String> renamedSince(List<String> stored, Class<?> type) {
        String all = String.join("", stored);
        return aliasesIn(describeWithFormerNames(type))
                .filter(alias -> hasProperty(all, alias.getKey()) && !hasProperty(all, alias.getValue()))
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
    }

    /** Describes a property of a description that {@code type} has removed, if a migration from it may have been skipped. */
    public Optional<String> skippedMigration(String stored, Class<?> type) {
        return JacksonDifferences.skippedMigrations(type, JacksonComparison.of(this, stored, type).all, List.of())
                .findFirst();
    }

    /** Returns the parts of a description that {@code type} would lose, change or fail to read. */
    public List<String> differences(String stored, Class<?> type) {
        return JacksonComparison.of(this, stored, type).all.stream()
                .filter(each -> Set.of(
                                JacksonDifferences.Kind.CHANGED,
                                JacksonDifferences.Kind.MISREAD,
                                JacksonDifferences.Kind.UNKNOWN)
                        .contains(each.kind()))
                .map(JacksonDifferences.Difference::text)
                .distinct()
                .toList();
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
        } else if (++objectCount > MAX_OBJECTS) {
            throw new IllegalStateException("The properties of a Jackson class lead to more than " + MAX_OBJECTS
                    + " objects, among them " + type.raw().getName());
        }
        Map<String, Object> description = new TreeMap<>();
        partsOf(type, false).forEach((name, part) -> description.put(name, describe(part, enclosing)));
        names.addAll(description.keySet());
        if (includesFormerNames) {
            Map<String, String> former = aliasesOf(type);
            formerNames.addAll(former.keySet());
            formerNames.addAll(namesIn(type.raw(), REMOVED));
            ignoredNames.addAll(ignoredByJackson(type));
            ignoredNamesOf(type).forEach(name -> former.putIfAbsent(name, ""));
            former.forEach((name, present) -> description.put(FORMER + name, present));
        }
        enclosing.remove(type);
        return description;
    }

    /** Returns the name of the property of each alias. */
    Map<String, String> aliasesOf(Declared type) {
        Map<String, String> aliases = new TreeMap<>();
        definitionsOf(type)
                .forEach(property -> aliasesOf(property)
                        .forEach(alias ->
                                aliases.put(alias, property.get("getName").toString())));
        return aliases;
    }

    private List<String> aliasesOf(JacksonObject property) {
        return config
                .get("getAnnotationIntrospector")
                .list("findPropertyAliases", property.get("getPrimaryMember"))
                .stream()
                .map(JacksonObject::toString)
                .toList();
    }

    /** Returns Jackson's definitions of the properties that are read. */
    List<JacksonObject> definitionsOf(Declared type) {
        return type.javaType.is("isContainerType")
                ? List.of()
                : config.get("introspect", type.javaType).list("findProperties").stream()
                        .filter(property -> property.is("couldDeserialize"))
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

    static boolean isScalar(Declared type) {
        Class<?> raw = type.raw();
        return raw.isEnum()
                || raw == byte[].class
                || raw == char[].class
                || (!type.javaType.is("isContainerType") && !raw.isRecord() && ClassPathIndex.isLibraryClass(raw));
    }

    Declared declared(Class<?> type) {
        return declared(mapper.get("constructType", type));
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
    Map<String, Declared> partsOf(Declared type, boolean isReading) {
        if (type.javaType.is("isContainerType")) {
            Declared content = declared(type.javaType.get("getContentType"));
            if (type.javaType.is("isMapLikeType")) {
                return Map.of(KEY, declared(type.javaType.get("getKeyType")), VALUE, content);
            } else if (Set.class.isAssignableFrom(type.raw())
                    || scala.collection.Set.class.isAssignableFrom(type.raw())) {
                return Map.of(SET_ELEMENT, content);
            }
            return isReading ? Map.of(ELEMENT, content, SET_ELEMENT, content) : Map.of(ELEMENT, content);
        }
        return typeSerializerOf(type)
                .map(serializer -> subtypesOf(type.raw(), serializer, isReading))
                .orElseGet(() -> propertiesOf(type, isReading));
    }

    /** Lets Jackson read an object that has no id, or that of a custom resolver; empty if it cannot be read without the enclosing value. */
    Optional<Class<?>> classOf(Object node, Declared base) {
        try {
            return Optional.ofNullable(Reflection.call(
                            convertValue, mapper.value(), node, base.javaType().value()))
                    .map(Object::getClass);
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** Returns the writer of the type id; empty unless the parts of {@code type} are its subtypes. */
    Optional<JacksonObject> typeSerializerOf(Declared type) {
        return type.isExact || type.javaType.is("isContainerType")
                ? Optional.empty()
                : mapper.get("getSerializerProviderInstance").find("findTypeSerializer", type.javaType);
    }

    private Map<String, Declared> subtypesOf(Class<?> base, JacksonObject typeSerializer, boolean isReading) {
        Map<String, Declared> subtypes = new HashMap<>();
        TypeIdFormat format = TypeIdFormat.of(typeSerializer);
        List<Class<?>> classes = Stream.<Class<?>>concat(Stream.of(base), ClassModel.subtypesOf(base).stream())
                .filter(ClassModel::isConcrete)
                .distinct()
                .toList();
        classes.forEach(subtype -> {
            String id = typeSerializer
                    .find("getTypeIdResolver")
                    .filter(resolver -> !format.hasCustomResolver()) // A custom one may need a value.
                    .flatMap(resolver -> resolver.find("idFromValueAndType", null, subtype))
                    .map(JacksonObject::toString)
                    .orElseGet(() -> uniqueName(subtype, classes));
            if (isReadableSubtype(base, id)) {
                subtypes.put(format.partName(id), new Declared(mapper.get("constructType", subtype), true));
            }
        });
        if (isReading) { // A renamed subtype is also registered under its former names.
            JacksonObject annotations =
                    config.get("introspectClassAnnotations", base).get("getClassInfo");
            for (JacksonObject named :
                    config.get("getSubtypeResolver").list("collectAndResolveSubtypesByTypeId", config, annotations)) {
                named.find("getName")
                        .filter(id -> base.isAssignableFrom(
                                (Class<?>) named.get("getType").value()))
                        .ifPresent(id -> subtypes.putIfAbsent(
                                format.partName(id.toString()),
                                new Declared(mapper.get("constructType", named.get("getType")), true)));
            }
        }
        return subtypes;
    }

    private static String uniqueName(Class<?> type, List<Class<?>> all) {
        boolean isShared = all.stream()
                .anyMatch(other -> !other.equals(type) && other.getSimpleName().equals(type.getSimpleName()));
        return isShared ? type.getName() : type.getSimpleName();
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
                                .map(names -> "(" + name + UNWRAPPED + names.get("transform", "*") + ")")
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
        ignoredByJackson(type).forEach(properties::remove);
        return properties;
    }

    /** Returns the properties that are declared as removed. */
    List<String> ignoredNamesOf(Declared type) {
        return Stream.concat(ignoredByJackson(type).stream(), namesIn(type.raw(), REMOVED).stream())
                .toList();
    }

    /** Returns the value of an annotation whose package this one must not depend on. */
    static List<String> namesIn(AnnotatedElement element, String annotation) {
        return Stream.of(element.getAnnotations())
                .filter(each -> each.annotationType().getName().equals(annotation))
                .flatMap(each ->
                        Stream.of((String[]) Reflection.call(Reflection.method(each.annotationType(), "value"), each)))
                .toList();
    }

    /** Returns the names in {@code @JsonIgnoreProperties}. */
    private List<String> ignoredByJackson(Declared type) {
        JacksonObject annotations =
                config.get("introspectClassAnnotations", type.javaType).get("getClassInfo");
        return config.find("getDefaultPropertyIgnorals", type.raw(), annotations).stream()
                .flatMap(ignorals -> ignorals.list("findIgnoredForDeserialization").stream())
                .map(JacksonObject::toString)
                .toList();
    }
}
