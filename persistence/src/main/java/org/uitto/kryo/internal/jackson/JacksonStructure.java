package org.uitto.kryo.internal.jackson;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.lang.reflect.AnnotatedElement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

    /** A generic class may contain itself with ever longer type arguments. */
    private static final int MAX_DEPTH = 100;

    private static final Pattern ALIAS = Pattern.compile(Pattern.quote(FORMER) + "([^\"]+)\":\"([^\"]+)\"");
    private static final String NUMBER_OR_BOOLEAN =
            "(?i:(java\\.lang\\.)?(boolean|byte|short|int|integer|long|float|double)|java\\.math\\.Big\\w+)";
    private static final String REMOVED = "org.uitto.kryo.Removed";
    private static final String ELEMENT = "[]";
    private static final String SET_ELEMENT = "[set]";

    final JacksonObject mapper;
    final JacksonObject config;
    final JacksonMapper jackson;

    /** Whether the descriptions so far have a part that may hold classes of the application, and does not show them. */
    boolean isOpaque;

    /** The objects and containers in the descriptions so far. */
    final Set<Declared> described = new LinkedHashSet<>();

    /** The properties in them. */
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
     * @param member the field, method or parameter that holds the values, if it has {@code @JsonTypeInfo}
     */
    record Declared(
            JacksonObject javaType,
            Class<?> raw,
            boolean isExact,
            @Nullable PolymorphicMember member) {
        Declared(JacksonObject javaType, boolean isExact, @Nullable PolymorphicMember member) {
            this(javaType, (Class<?>) javaType.get("getRawClass").value(), isExact, member);
        }
    }

    public JacksonStructure(JacksonMapper mapper) {
        this.mapper = new JacksonObject(mapper.mapper());
        this.jackson = mapper;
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
            List<Object> constants = Stream.of(type.raw().getEnumConstants())
                    .map(constant ->
                            mapper.get("convertValue", constant, Object.class).value())
                    .sorted(Comparator.comparing(Object::toString))
                    .toList();
            // A constant with a type id is no single value.
            return constants.stream().allMatch(Comparable.class::isInstance)
                    ? constants
                    : type.raw().getTypeName();
        } else if (isScalar(type)) {
            isOpaque |= mayHaveProperties(type.raw());
            return type.raw().getTypeName();
        } else if (!enclosing.add(type)) {
            return RECURSIVE;
        } else if (++objectCount > MAX_OBJECTS || enclosing.size() > MAX_DEPTH) {
            throw new IllegalStateException(
                    "The properties of a Jackson class lead to more than " + MAX_OBJECTS + " objects or " + MAX_DEPTH
                            + " levels, among them " + type.raw().getName());
        }
        described.add(type);
        Map<String, Object> description = new TreeMap<>();
        partsOf(type, false).forEach((name, part) -> description.put(name, describe(part, enclosing)));
        names.addAll(description.keySet());
        if (includesFormerNames) {
            Map<String, String> former = aliasesOf(type);
            formerNames.addAll(former.keySet());
            formerNames.addAll(declaredNames(type.raw(), REMOVED));
            ignoredNames.addAll(ignoredByJackson(type));
            ignoredNamesOf(type).forEach(name -> former.putIfAbsent(name, ""));
            former.forEach((name, present) -> description.put(FORMER + name, present));
        }
        enclosing.remove(type);
        return description;
    }

    /** That is {@code Object}, an interface such as {@code Serializable}, or a generic class of a library. */
    private static boolean mayHaveProperties(Class<?> type) {
        return !type.getName().startsWith("org.apache.pekko.actor.")
                && (type == Object.class || type.isInterface() || type.getTypeParameters().length > 0);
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

    /** Returns Jackson's definitions of the properties that are read: those of the class, and then those of its builder that the class writes. */
    List<JacksonObject> definitionsOf(Declared type) {
        if (type.javaType.is("isContainerType")) {
            return List.of();
        }
        JacksonObject bean = config.get("introspect", type.javaType);
        List<JacksonObject> own = bean.list("findProperties");
        Stream<JacksonObject> ofBuilder = bean.find("findPOJOBuilder").stream().flatMap(builder -> {
            List<JacksonObject> written =
                    mapper
                            .get("getSerializationConfig")
                            .get("introspect", type.javaType)
                            .list("findProperties")
                            .stream()
                            .map(property -> property.get("getName"))
                            .toList();
            // An interface without getters does not show what is written.
            return config
                    .get("introspectForBuilder", mapper.get("constructType", builder), bean)
                    .list("findProperties")
                    .stream()
                    .filter(property -> written.isEmpty() || written.contains(property.get("getName")));
        });
        return Stream.concat(own.stream(), ofBuilder)
                .filter(property -> property.is("couldDeserialize"))
                .toList();
    }

    static boolean isScalar(Declared type) {
        Class<?> raw = type.raw();
        return raw.isEnum()
                || raw == byte[].class
                || raw == char[].class
                || (type.member == null
                        && !type.javaType.is("isContainerType")
                        && !raw.isRecord()
                        && ClassPathIndex.isLibraryClass(raw));
    }

    Declared declared(Class<?> type) {
        return declared(mapper.get("constructType", type), null);
    }

    /** An optional value, and a class with {@code @JsonValue}, are written as their content. */
    private Declared declared(JacksonObject javaType, @Nullable PolymorphicMember member) {
        if (javaType.is("isReferenceType")) {
            return contentOf(javaType, member);
        }
        Declared type = new Declared(javaType, false, member);
        if (isScalar(type) || javaType.is("isContainerType")) {
            return type;
        } else if (member != null && ClassPathIndex.isLibraryClass(type.raw)) { // Only registered subtypes are known.
            return subtypesOf(type)
                            .filter(found -> !found.parts(false).isEmpty())
                            .isPresent()
                    ? type
                    : declared(javaType, null);
        }
        JacksonObject bean = mapper.get("getSerializationConfig").get("introspect", javaType);
        return bean.find("findJsonValueAccessor")
                .map(accessor -> {
                    Declared content = declared(accessor.get("getType"), null);
                    // The creator of the class may use only a part of that.
                    isOpaque |= !isScalar(content) || Iterable.class.isAssignableFrom(content.raw);
                    return content;
                })
                .orElseGet(() -> subtypesOf(type).isPresent()
                        ? type
                        : new Declared(refined(javaType, bean.get("getClassInfo")), false, member));
    }

    /** The annotations of a member do not reach the content of a nested container. */
    private Declared contentOf(JacksonObject container, @Nullable PolymorphicMember member) {
        JacksonObject content = container.get("getContentType");
        return declared(content, content.is("isContainerType") ? null : member);
    }

    Declared typeOf(JacksonObject property) {
        JacksonObject member = property.get("getPrimaryMember");
        return declared(refined(property.get("getPrimaryType"), member), PolymorphicMember.of(member));
    }

    /** Applies {@code as}, {@code keyAs} and {@code contentAs} of {@code @JsonDeserialize}. */
    private JacksonObject refined(JacksonObject javaType, JacksonObject annotated) {
        try {
            return config.get("getAnnotationIntrospector")
                    .get("refineDeserializationType", config, annotated, javaType);
        } catch (IllegalStateException inheritedFromSupertype) {
            return javaType;
        }
    }

    /** @param isReading whether to include the names that are only read */
    Map<String, Declared> partsOf(Declared type, boolean isReading) {
        if (type.javaType.is("isContainerType")) {
            Declared content = contentOf(type.javaType, type.member);
            if (type.javaType.is("isMapLikeType")) {
                return Map.of(KEY, declared(type.javaType.get("getKeyType"), null), VALUE, content);
            } else if (Set.class.isAssignableFrom(type.raw())
                    || scala.collection.Set.class.isAssignableFrom(type.raw())) {
                return Map.of(SET_ELEMENT, content);
            }
            return isReading ? Map.of(ELEMENT, content, SET_ELEMENT, content) : Map.of(ELEMENT, content);
        }
        return subtypesOf(type)
                .map(subtypes -> subtypes.parts(isReading))
                .orElseGet(() -> propertiesOf(type, isReading));
    }

    /** Returns the subtypes of {@code type}; empty unless they are its parts. */
    Optional<JacksonSubtypes> subtypesOf(Declared type) {
        return JacksonSubtypes.of(jackson, type);
    }

    private Map<String, Declared> propertiesOf(Declared type, boolean isReading) {
        Map<String, Declared> properties = new HashMap<>();
        Map<String, Declared> aliases = new HashMap<>();
        for (JacksonObject property : definitionsOf(type)) {
            Declared declared = typeOf(property);
            String name = property.get("getName").toString();
            // The properties of an unwrapped value are stored in its holder, possibly with a prefix or suffix.
            properties.putIfAbsent(
                    config.get("getAnnotationIntrospector")
                            .find("findUnwrappingNameTransformer", property.get("getPrimaryMember"))
                            .map(names -> "(" + name + UNWRAPPED + names.get("transform", "*") + ")")
                            .orElse(name),
                    declared);
            if (isReading) {
                aliasesOf(property).forEach(alias -> aliases.putIfAbsent(alias, declared));
            }
        }
        aliases.forEach(properties::putIfAbsent);
        if (type.raw().isRecord()) { // Its constructor has a parameter even for an ignored component.
            JacksonObject bean = config.get("introspect", type.javaType);
            var _ = bean.list("findProperties"); // Collects the ignored names.
            bean.list("getIgnoredPropertyNames").forEach(name -> properties.remove(name.toString()));
        }
        ignoredByJackson(type).forEach(properties::remove);
        return properties;
    }

    /** Returns the properties that are declared as removed. */
    List<String> ignoredNamesOf(Declared type) {
        return Stream.concat(ignoredByJackson(type).stream(), declaredNames(type.raw(), REMOVED).stream())
                .toList();
    }

    /** Returns the names in an annotation of a class, and of a supertype whose {@code @JsonDeserialize} names this class, which may be generated. */
    List<String> declaredNames(Class<?> type, String annotation) {
        Stream<Class<?>> supertypes = Stream.<Class<?>>concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .filter(supertype -> !namesIn(supertype, annotation).isEmpty() && declared(supertype).raw == type);
        return Stream.concat(Stream.of(type), supertypes)
                .flatMap(each -> namesIn(each, annotation).stream())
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
