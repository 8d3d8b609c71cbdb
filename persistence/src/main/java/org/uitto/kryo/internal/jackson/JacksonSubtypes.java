package org.uitto.kryo.internal.jackson;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.Reflection;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;

/** The subtypes of a type that has {@code @JsonTypeInfo}, on its class or on the property that holds it. Thread-safe. */
final class JacksonSubtypes {
    /** Precedes the class name that stands for the id of a deduced subtype, or for that of a custom resolver. */
    static final String BY_CLASS = "class ";

    /** A subtype may contain its base type with ever longer type arguments. */
    private static final int MAX_GENERIC_TYPES = 5;

    final TypeIdFormat format;
    private final JacksonObject mapper;
    private final JacksonObject config;
    private final Method convertValue;
    private final Declared base;
    private final JacksonObject typeSerializer;

    private JacksonSubtypes(JacksonMapper mapper, Declared base, JacksonObject typeSerializer) {
        this.format = TypeIdFormat.of(typeSerializer);
        this.mapper = new JacksonObject(mapper.mapper());
        this.config = this.mapper.get("getDeserializationConfig");
        this.convertValue = mapper.method(
                "convertValue",
                Object.class,
                mapper.method("constructType", Type.class).getReturnType());
        this.base = base;
        this.typeSerializer = typeSerializer;
    }

    /** Returns the subtypes of {@code type}; empty if it is not polymorphic. */
    static Optional<JacksonSubtypes> of(JacksonMapper mapper, Declared type) {
        if (type.isExact() || type.javaType().is("isContainerType")) {
            return Optional.empty();
        }
        JacksonObject jackson = new JacksonObject(mapper.mapper());
        Optional<JacksonObject> typeSerializer = type.member() == null
                ? jackson.get("getSerializerProviderInstance").find("findTypeSerializer", type.javaType())
                : jackson.get("getSerializerFactory")
                        .find(
                                "findPropertyTypeSerializer",
                                type.javaType(),
                                jackson.get("getSerializationConfig"),
                                type.member().annotated());
        return typeSerializer.map(found -> new JacksonSubtypes(mapper, type, found));
    }

    /** @param isReading whether to include the ids that are only read, such as the former name of a subtype */
    Map<String, Declared> parts(boolean isReading) {
        List<JacksonObject> registered = config
                .get("getSubtypeResolver")
                .list(
                        "collectAndResolveSubtypesByTypeId",
                        config,
                        base.member() == null ? null : base.member().annotated(),
                        base.javaType())
                .stream()
                .filter(named -> base.raw().isAssignableFrom(classOf(named)))
                .toList();
        Stream<Class<?>> candidates = ClassPathIndex.isLibraryClass(base.raw())
                ? registered.stream().map(JacksonSubtypes::classOf)
                : Stream.concat(Stream.of(base.raw()), ClassModel.subtypesOf(base.raw()).stream());
        List<Class<?>> classes = candidates
                .filter(type -> type != Object.class && ClassModel.isConcrete(type))
                .distinct()
                .toList();
        Optional<JacksonObject> names = resolverOfNames();
        Map<String, Declared> parts = new HashMap<>();
        for (Class<?> subtype : classes) {
            String id = typeSerializer
                    .find("getTypeIdResolver")
                    .filter(_ -> !format.hasCustomResolver()) // A custom one may need a value.
                    .flatMap(resolver -> resolver.find("idFromValueAndType", null, subtype))
                    .map(JacksonObject::toString)
                    .orElseGet(() -> BY_CLASS + uniqueName(subtype, classes));
            if (names.isEmpty() || names.get().find("typeFromId", null, id).isPresent() || isDefault(subtype)) {
                parts.put(format.partName(id), declared(subtype));
            }
        }
        if (isReading) {
            registered.forEach(named -> named.find("getName")
                    .ifPresent(id -> parts.putIfAbsent(format.partName(id.toString()), declared(classOf(named)))));
        }
        return parts;
    }

    /** Lets Jackson read a node, and returns its type among {@code parts}; empty if it cannot be read without the enclosing value. */
    Optional<Declared> findByReading(Object node, Collection<Declared> parts) {
        if (base.member() != null) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(Reflection.call(
                            convertValue, mapper.value(), node, base.javaType().value()))
                    .flatMap(value -> parts.stream()
                            .filter(part -> part.raw() == value.getClass())
                            .findFirst());
        } catch (RuntimeException _) {
            return Optional.empty();
        }
    }

    /** A subtype with a logical name is written in any case, but read only if it is registered, as with {@code @JsonSubTypes}. */
    private Optional<JacksonObject> resolverOfNames() {
        return typeDeserializer()
                .flatMap(deserializer -> deserializer.find("getTypeIdResolver"))
                .filter(resolver -> resolver.value().getClass().getSimpleName().equals("TypeNameIdResolver"));
    }

    /** Returns the part that reads an object without the property of the id. */
    Optional<Map.Entry<String, Declared>> defaultPart() {
        return parts(false).entrySet().stream()
                .filter(part -> format.property().isPresent()
                        && isDefault(part.getValue().raw()))
                .findFirst();
    }

    private boolean isDefault(Class<?> subtype) {
        return typeDeserializer()
                .flatMap(deserializer -> deserializer.find("getDefaultImpl"))
                .filter(type -> type.value().equals(subtype))
                .isPresent();
    }

    private Optional<JacksonObject> typeDeserializer() {
        return base.member() == null
                ? config.find("findTypeDeserializer", base.javaType())
                : mapper.get("getDeserializationContext")
                        .get("getFactory")
                        .find(
                                "findPropertyTypeDeserializer",
                                config,
                                base.javaType(),
                                base.member().annotated());
    }

    /** A generic subtype gets the type arguments of the base type. */
    private Declared declared(Class<?> subtype) {
        JacksonObject javaType = mapper.get("constructType", subtype);
        long genericTypes = base.javaType()
                .get("toCanonical")
                .toString()
                .chars()
                .filter(each -> each == '<')
                .count();
        try {
            return new Declared(
                    subtype.getTypeParameters().length == 0 || genericTypes > MAX_GENERIC_TYPES
                            ? javaType
                            : config.get("constructSpecializedType", base.javaType(), subtype),
                    true,
                    null);
        } catch (IllegalStateException incompatibleArguments) {
            return new Declared(javaType, true, null);
        }
    }

    private static Class<?> classOf(JacksonObject namedType) {
        return (Class<?>) namedType.get("getType").value();
    }

    private static String uniqueName(Class<?> type, List<Class<?>> all) {
        boolean isShared = all.stream()
                .anyMatch(other -> !other.equals(type) && other.getSimpleName().equals(type.getSimpleName()));
        return isShared ? type.getName() : type.getSimpleName();
    }
}
