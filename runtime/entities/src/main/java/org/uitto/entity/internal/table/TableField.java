package org.uitto.entity.internal.table;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.replicated.InvalidArgumentException;

/** A component of a table's record, or a parameter of its case class. Thread-safe. */
public final class TableField {
    /** The class of its values, without an {@code Optional} or a collection around them. */
    final Class<?> element;

    final boolean isCollection;

    private final Class<?> table;
    private final FieldModel field;
    private final AnnotatedElement declaration;
    private final Optional<KeyKind> kind;

    TableField(Class<?> table, FieldModel field, AnnotatedElement declaration, Type type) {
        this.table = table;
        this.field = field;
        this.declaration = declaration;
        Class<?> raw = field.type();
        this.isCollection =
                Collection.class.isAssignableFrom(raw) || scala.collection.Iterable.class.isAssignableFrom(raw);
        List<DeclaredType> arguments = DeclaredType.of(type).arguments();
        this.element = (isCollection || raw == Optional.class || raw == scala.Option.class) && arguments.size() == 1
                ? arguments.getFirst().raw()
                : raw;
        this.kind = table.isRecord() || raw == Object.class ? KeyKind.of(element) : KeyKind.ofScala(element);
    }

    public String name() {
        return field.name();
    }

    /** Returns its name before any rename, so that a rename keeps its index and its constraints. */
    String firstName() {
        return annotation(Formerly.class).map(former -> former.value()[0]).orElse(name());
    }

    <A extends Annotation> Optional<A> annotation(Class<A> type) {
        return Optional.ofNullable(declaration.getAnnotation(type));
    }

    boolean isPrimitive() {
        return field.type().isPrimitive();
    }

    /** Throws unless a key can contain its values. */
    KeyKind kind() {
        return kind.orElseThrow(() -> invalid("cannot be part of a key, because it has the type "
                + field.field().getGenericType().getTypeName()
                + ". Use a string, a number, a boolean, an enum, a UUID or a time of java.time, or declare a View"));
    }

    /** Returns whether Scala has erased the primitive class of its values. */
    boolean isErased() {
        return element == Object.class;
    }

    IllegalArgumentException invalid(String predicate) {
        return new IllegalArgumentException("The field " + this + " " + predicate + ".");
    }

    /** Returns the field's value, or the content of its {@code Optional}. */
    @Nullable
    Object valueIn(Object record) {
        return contentOf(field.read(record));
    }

    private static @Nullable Object contentOf(@Nullable Object value) {
        return switch (value) {
            case Optional<?> optional -> optional.orElse(null);
            case scala.Option<?> option -> option.isEmpty() ? null : option.get();
            case null, default -> value;
        };
    }

    /** Returns the different elements of a collection, or else the one value, which may be null. */
    List<@Nullable Object> valuesIn(Object record) {
        Object value = valueIn(record);
        if (!isCollection) {
            return Collections.singletonList(value);
        }
        return value == null
                ? List.of()
                : Arrays.stream(ClassModel.of(value.getClass()).partsOf(value))
                        .distinct()
                        .toList();
    }

    /** Returns the argument of a query as {@link #valueIn} would, or throws if no record can have it. */
    @Nullable
    Object requireComparable(@Nullable Object argument) {
        Object value = contentOf(argument);
        if (value != null
                && !KeyKind.boxed(element).isInstance(value)
                && (kind() == KeyKind.CONSTANT || !KeyKind.of(value.getClass()).equals(kind))) {
            throw new InvalidArgumentException("The field " + this + " has values of " + element.getName()
                    + ", so it cannot be compared with a " + value.getClass().getName() + ".");
        }
        return value;
    }

    /** Returns a copy of {@code record} whose field is empty or, for a collection, lacks the selected elements. */
    Object without(Object record, Predicate<@Nullable Object> isRemoved) {
        ClassModel model = ClassModel.of(table);
        @Nullable Object[] parts = model.partsOf(record);
        int index = model.fields().indexOf(field);
        parts[index] = switch (parts[index]) {
            case Optional<?> _ -> Optional.empty();
            case scala.Option<?> _ -> scala.Option.empty();
            case Object values when isCollection -> filtered(values, isRemoved);
            case null, default -> null;
        };
        try {
            return model.builder().withParts(record, parts);
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    "Cannot clear " + this + ", because its record refuses that: " + e.getCause()
                            + ". Allow an empty value, or choose another onDelete.",
                    e);
        }
    }

    private static Object filtered(Object collection, Predicate<@Nullable Object> isRemoved) {
        ClassModel model = ClassModel.of(collection.getClass());
        List<@Nullable Object> kept = new ArrayList<>(Arrays.asList(model.partsOf(collection)));
        kept.removeIf(isRemoved);
        return model.builder().withParts(collection, kept.toArray());
    }

    /** Returns the names of the constants that its keys may contain. */
    List<String> constants() {
        return element.isEnum()
                ? ClassModel.of(element).constants().stream()
                        .map(FieldModel::name)
                        .toList()
                : ScalaClasses.hasConstants(element)
                        ? List.copyOf(ScalaClasses.constantsOf(element).keySet())
                        : List.of();
    }

    @Override
    public String toString() {
        return table.getSimpleName() + "." + name();
    }
}
