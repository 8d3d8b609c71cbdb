package org.uitto.kryo.internal.jackson;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ConstantInitializers;
import org.uitto.kryo.internal.ConstructorDefault;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;
import org.uitto.kryo.internal.schema.FieldConversion;
import org.uitto.kryo.internal.schema.RecordField;

/** Finds what the properties of one class do not show: its defaults, and whether code of the application reads or writes it. For a single use. */
final class JacksonClass {
    /** Stands for the default of a property that the class has removed. */
    static final String REMOVED = "";

    /** Stands for the default of a property that only a getter has, so that any value of it can be dropped. */
    static final String DERIVED = "=";

    /** Stands for a default that may vary, so that no value equals it. */
    private static final String VARYING = "?";

    /** A signature accompanies each message, so a longer constant counts as a value. */
    private static final int MAX_CONSTANT_CHARS = 128;

    private static final String BEAN_DESERIALIZER = "com.fasterxml.jackson.databind.deser.BeanDeserializer";
    private static final Set<String> PLAIN = Set.of(
            BEAN_DESERIALIZER,
            "com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer",
            "com.fasterxml.jackson.databind.ser.BeanSerializer");

    private final JacksonStructure structure;
    private final Declared type;
    private final JacksonObject emptyObject;
    private final JacksonObject context;

    /** Ignores type ids. Null if Jackson cannot read the class. */
    private final @Nullable JacksonObject deserializer;

    /** The instance that Jackson creates from an empty object. */
    private Optional<Object> blank = Optional.empty();

    private boolean hasReadBlank;

    JacksonClass(JacksonStructure structure, Declared type) {
        this.structure = structure;
        this.type = type;
        this.emptyObject = structure.mapper.get("treeAsTokens", structure.mapper.get("createObjectNode"));
        this.context = structure
                .mapper
                .get("getDeserializationContext")
                .get("createInstance", structure.config, emptyObject, null);
        this.deserializer = tryCall(context, "findNonContextualValueDeserializer", type.javaType())
                .orElse(null);
    }

    /** Returns whether it may write or read other properties than those of its structure. */
    boolean hasCustomCode() {
        JacksonObject annotations = structure.config.get("getAnnotationIntrospector");
        JacksonObject bean = structure.config.get("introspect", type.javaType());
        return deserializer == null
                || !PLAIN.contains(deserializer.value().getClass().getName())
                || deserializer.get("getValueInstantiator").is("canCreateUsingDelegate")
                || tryCall(
                                structure.mapper.get("getSerializerProviderInstance"),
                                "findValueSerializer",
                                type.javaType())
                        .filter(found -> PLAIN.contains(found.value().getClass().getName()))
                        .isEmpty()
                || bean.find("findAnySetterAccessor").isPresent()
                || bean.find("findAnyGetter").isPresent()
                || structure.definitionsOf(type).stream()
                        .anyMatch(property -> Stream.of(
                                        "findDeserializer",
                                        "findContentDeserializer",
                                        "findDeserializationConverter",
                                        "findDeserializationContentConverter",
                                        "findSerializer",
                                        "findContentSerializer",
                                        "findSerializationConverter",
                                        "findSerializationContentConverter")
                                .anyMatch(finder -> annotations
                                        .find(finder, property.get("getPrimaryMember"))
                                        .isPresent()));
    }

    /** Returns the removed properties, and the default of each for which a reader would wrongly take 0, false, null or an empty collection. */
    Map<String, String> defaults() {
        Map<String, String> defaults = new TreeMap<>();
        Set<String> present = structure.partsOf(type, true).keySet();
        structure.ignoredNamesOf(type).stream()
                .filter(name -> !present.contains(name))
                .forEach(name -> defaults.put(name, REMOVED));
        for (JacksonObject property : structure.definitionsOf(type)) {
            String name = property.get("getName").toString();
            if (present.contains(name)) {
                defaultOf(property).ifPresent(text -> defaults.putIfAbsent(name, text));
            }
        }
        return defaults;
    }

    /** Returns the properties that the class writes and does not read. */
    List<String> derivedProperties() {
        return getterOnlyProperties().filter(name -> !isRead(name)).toList();
    }

    /** Returns whether Jackson fills a collection through its getter. The structure lacks such a property. */
    boolean hasSetterlessProperty() {
        return getterOnlyProperties().anyMatch(this::isRead);
    }

    private Stream<String> getterOnlyProperties() {
        Set<String> present = structure.partsOf(type, true).keySet();
        return structure
                .mapper
                .get("getSerializationConfig")
                .get("introspect", type.javaType())
                .list("findProperties")
                .stream()
                .filter(property -> !property.is("couldDeserialize"))
                .map(property -> property.get("getName").toString())
                .filter(name -> !present.contains(name));
    }

    private boolean isRead(String name) {
        return deserializer != null
                && tryCall(deserializer, "findProperty", name).isPresent();
    }

    private Optional<String> defaultOf(JacksonObject property) {
        String name = property.get("getInternalName").toString();
        FieldModel field = ClassModel.of(type.raw()).fields().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(null);
        Optional<String> notZero = Optional.of("null")
                .filter(_ -> mayBeZero(structure.typeOf(property).raw()));
        if (field == null) {
            return notZero;
        }
        Optional<String> ofType = notZero.filter(_ -> !field.type().isPrimitive());
        if (isJavaParameter(property, field)) {
            // A constructor that replaces the default leaves no value with it, so only a constant matters.
            return Stream.ofNullable(type.raw().getRecordComponents())
                    .flatMap(Stream::of)
                    .filter(component -> component.getName().equals(name))
                    .flatMap(component ->
                            ConstructorDefault.of(type.raw(), component, RecordField.absent(field.type())).stream())
                    .filter(constant -> !constant.equals(RecordField.absent(field.type())))
                    .map(constant -> textOf(constant, true))
                    .findFirst()
                    .or(() -> ofType);
        } else if (blank().isEmpty()) {
            return notZero;
        }
        Object initial = field.read(blank().orElseThrow());
        return initial == null || (initial.equals(RecordField.absent(field.type())) && hasTypeOf(property, field))
                ? ofType
                : Optional.of(textOf(initial, isInitializedWithConstant(field)));
    }

    /** A Scala constructor may have default arguments, and one with a boxed parameter can tell 0 from an absent property. */
    private boolean isJavaParameter(JacksonObject property, FieldModel field) {
        return isBean()
                && property.is("hasConstructorParameter")
                && hasTypeOf(property, field)
                && !scala.Product.class.isAssignableFrom(type.raw());
    }

    private static boolean hasTypeOf(JacksonObject property, FieldModel field) {
        return property.get("getRawPrimaryType").value().equals(field.type());
    }

    private boolean isInitializedWithConstant(FieldModel field) {
        return isBean()
                && !Objects.requireNonNull(deserializer)
                        .get("getValueInstantiator")
                        .is("canCreateFromObjectWith")
                && ConstantInitializers.isConstant(type.raw(), field.field());
    }

    private boolean isBean() {
        return deserializer != null && deserializer.value().getClass().getName().equals(BEAN_DESERIALIZER);
    }

    private static boolean mayBeZero(Class<?> written) {
        Class<?> boxed = FieldConversion.wrapperOf(written);
        return Number.class.isAssignableFrom(boxed)
                || boxed.isAssignableFrom(Boolean.class)
                || boxed.getName().startsWith(Optional.class.getName());
    }

    private String textOf(Object initial, boolean isConstant) {
        return tryCall(structure.mapper, "valueToTree", initial)
                .map(node -> String.valueOf(structure.jackson.toPlain(node.value())))
                .filter(text -> isConstant || JacksonSignature.ASSUMED_DEFAULTS.contains(text))
                .filter(text -> text.length() <= MAX_CONSTANT_CHARS && !text.contains(JacksonSignature.SEPARATOR))
                .orElse(VARYING);
    }

    private Optional<Object> blank() {
        if (!hasReadBlank) {
            hasReadBlank = true;
            var _ = emptyObject.get("nextToken");
            blank = Optional.ofNullable(deserializer)
                    .flatMap(found -> tryCall(found, "deserialize", emptyObject, context))
                    .map(JacksonObject::value)
                    .filter(type.raw()::isInstance);
        }
        return blank;
    }

    private static Optional<JacksonObject> tryCall(JacksonObject target, String method, Object... arguments) {
        try {
            return target.find(method, arguments);
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // The application's code may reject a made-up value.
            return Optional.empty();
        }
    }
}
