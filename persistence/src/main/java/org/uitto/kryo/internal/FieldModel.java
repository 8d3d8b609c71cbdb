package org.uitto.kryo.internal;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A field of a {@link ClassModel}. Thread-safe: a race only repeats a computation. */
public final class FieldModel {
    private static final Set<String> IGNORING_ANNOTATIONS = Set.of("JsonIgnore", "JsonIgnoreType", "JacksonInject");

    private final Class<?> owner;
    private final Field field;
    private @Nullable DeclaredType declaredType;
    private @Nullable Boolean isIgnoredByJackson;

    /** @param owner the class that declares or inherits the field */
    FieldModel(Class<?> owner, Field field) {
        this.owner = owner;
        this.field = field;
    }

    public Field field() {
        return field;
    }

    public String name() {
        return field.getName();
    }

    /** Returns {@code class.field}, as messages and settings spell it. */
    public String qualifiedName() {
        return field.getDeclaringClass().getName() + "." + field.getName();
    }

    public Class<?> type() {
        return field.getType();
    }

    public DeclaredType declaredType() {
        DeclaredType known = declaredType;
        if (known == null) {
            known = DeclaredType.of(field.getGenericType());
            declaredType = known;
        }
        return known;
    }

    public @Nullable Object read(Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot read the field " + field, e);
        }
    }

    public boolean isTransient() {
        return Modifier.isTransient(field.getModifiers());
    }

    /** Returns whether the compiler has generated it, for an enclosing instance or a captured variable. */
    public boolean isSynthetic() {
        return field.isSynthetic();
    }

    /** Returns whether Kryo serializes it. */
    public boolean isSerialized() {
        return !isTransient() && !isSynthetic();
    }

    /** Returns whether it keeps the value that it has after construction. */
    public boolean isFinal() {
        return Modifier.isFinal(field.getModifiers()) || ScalaClasses.isTraitVal(field);
    }

    /** Returns whether an annotation of the field, of its type, of an accessor or of its class keeps Jackson from storing it. */
    public boolean isIgnoredByJackson() {
        Boolean known = isIgnoredByJackson;
        if (known == null) {
            boolean isExplicit = Arrays.stream(field.getAnnotations())
                    .anyMatch(each -> nameOf(each).equals("JsonProperty"));
            known = isListedAsIgnored(owner)
                    || ignoringAnnotations(isExplicit ? List.of() : List.of("get", "is", "set", ""))
                            .anyMatch(each -> !valueOf(each).equals(false));
            isIgnoredByJackson = known;
        }
        return known;
    }

    /** Returns whether the digests of a value that Jackson writes omit it. They are stored, so this rule cannot change. */
    public boolean isOmittedFromDigests() {
        return ignoringAnnotations(List.of("get")).findAny().isPresent();
    }

    private Stream<Annotation> ignoringAnnotations(List<String> accessorPrefixes) {
        Stream<Method> accessors = Arrays.stream(owner.getMethods())
                .filter(method -> accessorPrefixes.stream()
                        .anyMatch(prefix -> method.getName().equalsIgnoreCase(prefix + name())));
        return Stream.<AnnotatedElement>concat(Stream.of(field, type()), accessors)
                .flatMap(place -> Arrays.stream(place.getAnnotations()))
                .filter(each -> IGNORING_ANNOTATIONS.contains(nameOf(each)));
    }

    private boolean isListedAsIgnored(Class<?> type) {
        return Arrays.stream(type.getAnnotations())
                        .anyMatch(each -> nameOf(each).equals("JsonIgnoreProperties")
                                && valueOf(each) instanceof String[] names
                                && List.of(names).contains(name()))
                || ClassModel.supertypesOf(type).anyMatch(this::isListedAsIgnored);
    }

    private static String nameOf(Annotation annotation) {
        return annotation.annotationType().getSimpleName();
    }

    private static Object valueOf(Annotation annotation) {
        try {
            return annotation.annotationType().getMethod("value").invoke(annotation);
        } catch (ReflectiveOperationException _) {
            return true; // Another library's annotation of the same name.
        }
    }

    @Override
    public boolean equals(@Nullable Object object) {
        return object instanceof FieldModel other && field.equals(other.field);
    }

    @Override
    public int hashCode() {
        return field.hashCode();
    }

    @Override
    public String toString() {
        return qualifiedName();
    }
}
