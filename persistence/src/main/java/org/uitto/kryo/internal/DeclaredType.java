package org.uitto.kryo.internal;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The declared type of a field or of a type argument. A wildcard stands for its upper bound, and a type variable for {@code Object}. Thread-safe. */
public final class DeclaredType {
    /** A type that proves nothing. */
    public static final DeclaredType UNKNOWN = of(Object.class);

    /** The type of a part that is never copied. */
    static final DeclaredType NOT_COPIED = of(void.class);

    private final Class<?> raw;
    private final List<DeclaredType> arguments;

    /** The lower bound of a wildcard, or the bounds of a type variable. */
    private final List<DeclaredType> bounds;

    private @Nullable Boolean isImmutable;

    private DeclaredType(Class<?> raw, List<DeclaredType> arguments, List<DeclaredType> bounds) {
        this.raw = raw;
        this.arguments = arguments;
        this.bounds = bounds;
    }

    public static DeclaredType of(Type type) {
        return of(type, new HashSet<>());
    }

    /** @param variables those whose bounds are included already, because a bound may name its variable */
    private static DeclaredType of(Type type, Set<Type> variables) {
        return switch (type) {
            case ParameterizedType generic ->
                new DeclaredType(
                        (Class<?>) generic.getRawType(), allOf(generic.getActualTypeArguments(), variables), List.of());
            case GenericArrayType array -> {
                DeclaredType component = of(array.getGenericComponentType(), variables);
                yield new DeclaredType(component.raw.arrayType(), List.of(component), List.of());
            }
            case WildcardType wildcard ->
                wildcard.getLowerBounds().length == 0
                        ? of(wildcard.getUpperBounds()[0], variables)
                        : new DeclaredType(Object.class, List.of(), allOf(wildcard.getLowerBounds(), variables));
            case TypeVariable<?> variable ->
                new DeclaredType(
                        Object.class,
                        List.of(),
                        variables.add(variable) ? allOf(variable.getBounds(), variables) : List.of());
            default -> {
                Class<?> plain = (Class<?>) type;
                yield new DeclaredType(
                        plain, plain.isArray() ? List.of(of(plain.getComponentType())) : List.of(), List.of());
            }
        };
    }

    private static List<DeclaredType> allOf(Type[] types, Set<Type> variables) {
        return Arrays.stream(types).map(each -> of(each, variables)).toList();
    }

    /** Returns the generic type of a field, or its candidates: Scala 3 writes type arguments only for the accessor and the constructor. */
    public static Stream<DeclaredType> candidatesOf(Field field) {
        Class<?> erased = field.getType();
        if (!field.getGenericType().equals(erased) || erased.getTypeParameters().length == 0) {
            return Stream.of(of(field.getGenericType()));
        }
        List<Type> candidates = new ArrayList<>();
        try {
            for (Method method : field.getDeclaringClass().getDeclaredMethods()) {
                if (method.getName().equals(field.getName())) {
                    candidates.add(method.getGenericReturnType());
                }
            }
            for (Constructor<?> constructor : field.getDeclaringClass().getDeclaredConstructors()) {
                candidates.addAll(List.of(constructor.getGenericParameterTypes()));
            }
        } catch (LinkageError | TypeNotPresentException _) {
            // A method names an absent library, which the field does not need.
        }
        candidates.removeIf(type -> !(type instanceof ParameterizedType generic
                && generic.getRawType().equals(erased)));
        return Stream.concat(Stream.of(erased), candidates.stream()).map(DeclaredType::of);
    }

    /** Returns the types that {@code subclass} passes to the type parameters of its superclass {@code base}. */
    public static Type[] argumentsOf(Class<?> subclass, Class<?> base) {
        Map<Type, Type> bound = new HashMap<>();
        for (Class<?> type = subclass; type != null && type != base; type = type.getSuperclass()) {
            if (type.getGenericSuperclass() instanceof ParameterizedType generic) {
                Type[] passed = generic.getActualTypeArguments();
                for (int i = 0; i < passed.length; i++) {
                    bound.put(type.getSuperclass().getTypeParameters()[i], bound.getOrDefault(passed[i], passed[i]));
                }
            }
        }
        return Arrays.stream(base.getTypeParameters())
                .map(each -> bound.getOrDefault(each, each))
                .toArray(Type[]::new);
    }

    public Class<?> raw() {
        return raw;
    }

    /** Returns the type arguments, or the component type of an array. */
    public List<DeclaredType> arguments() {
        return arguments;
    }

    /** Returns one of {@code count} arguments; {@link #UNKNOWN} if it has another number of them. */
    public DeclaredType argument(int index, int count) {
        return arguments.size() == count ? arguments.get(index) : UNKNOWN;
    }

    /** Returns whether {@code value} is null or of this type, as must be the elements of a library's container, at any depth. */
    public boolean isInstance(@Nullable Object value) {
        if (value == null || !raw.isInstance(value)) {
            return value == null;
        }
        // The arguments of a multimap, or of an application's collection, need not be the types of its items.
        boolean declaresItems = !arguments.isEmpty()
                && ClassPathIndex.isLibraryClass(raw)
                && !raw.getName().endsWith("Multimap");
        CollectionContents contents = declaresItems ? CollectionContents.of(value) : null;
        return contents == null
                || contents.toList().stream()
                        .allMatch(item -> contents.isMap()
                                ? argument(0, 2).isInstance(contents.keyOf(item))
                                        && argument(1, 2).isInstance(((Map.Entry<?, ?>) item).getValue())
                                : argument(0, 1).isInstance(item));
    }

    /** Returns its class and those of its arguments, at any depth. */
    public Stream<Class<?>> classes() {
        return classes(_ -> true);
    }

    /** Like {@link #classes()}, but omits each type that is not {@code included}, with its arguments. */
    public Stream<Class<?>> classes(Predicate<DeclaredType> included) {
        return included.test(this)
                ? Stream.concat(Stream.of(raw), arguments.stream().flatMap(each -> each.classes(included)))
                : Stream.empty();
    }

    /** Like {@link #classes()}, but also returns lower bounds, and the bounds of type variables. */
    public Stream<Class<?>> classesWithBounds() {
        return Stream.concat(
                Stream.of(raw),
                Stream.concat(arguments.stream(), bounds.stream()).flatMap(DeclaredType::classesWithBounds));
    }

    /** Returns whether every value of this type is deeply immutable, so that none needs an inspection. */
    public boolean isImmutable() {
        Boolean known = isImmutable;
        if (known == null) {
            known = isImmutable(new HashSet<>());
            isImmutable = known;
        }
        return known;
    }

    /** @param enclosing the classes under analysis; a recursive type is immutable if the rest of it is */
    private boolean isImmutable(Set<Class<?>> enclosing) {
        if (!arguments.isEmpty() && LibraryTypeClassifier.isImmutableContainer(raw)) {
            return arguments.stream().allMatch(each -> each.isImmutable(enclosing));
        } else if (LibraryTypeClassifier.isValue(raw) || enclosing.contains(raw)) {
            return true;
        }
        boolean isClosed = raw.isSealed() || Modifier.isFinal(raw.getModifiers());
        if (LibraryTypeClassifier.isAnnotatedImmutable(raw)
                && ClassModel.of(raw).kind() == ClassModel.Kind.VALUE) {
            return true;
        } else if (!isClosed || raw.isArray() || ClassModel.isJdk(raw) || ClassModel.inheritsJdkState(raw)) {
            return false;
        }
        enclosing.add(raw);
        boolean hasImmutableParts = ClassModel.of(raw).fields().stream()
                        .allMatch(
                                field -> field.isFinal() && field.declaredType().isImmutable(enclosing))
                && ClassModel.permittedBy(raw).allMatch(each -> of(each).isImmutable(enclosing));
        enclosing.remove(raw);
        return hasImmutableParts;
    }

    /** Returns whether this is a collection, not an array, that holds only immutable values. */
    public boolean hasImmutableElements() {
        for (int i = 0; i < arguments.size(); i++) {
            if (!arguments.get(i).isImmutable()) {
                return false;
            }
        }
        return !arguments.isEmpty() && !raw.isArray();
    }
}
