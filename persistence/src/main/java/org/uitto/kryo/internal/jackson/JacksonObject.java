package org.uitto.kryo.internal.jackson;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.Reflection;
import org.uitto.kryo.internal.schema.FieldConversion;

/** An object of Jackson, whose public methods are called by name, because Jackson is no dependency. */
public record JacksonObject(Object value) {
    /** Calls a method; empty if it returns null. */
    Optional<JacksonObject> find(String name, @Nullable Object... arguments) {
        Object[] plain = Stream.of(arguments)
                .map(each -> each instanceof JacksonObject object ? object.value : each)
                .toArray();
        Method method = Stream.<Class<?>>iterate(value.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getMethods()))
                .filter(each -> each.getName().equals(name) && isApplicable(each, plain))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("This version of Jackson is not supported: "
                        + value.getClass().getName() + " lacks " + name));
        return Optional.ofNullable(Reflection.call(method, value, plain)).map(JacksonObject::new);
    }

    private static boolean isApplicable(Method method, Object[] arguments) {
        Class<?>[] types = method.getParameterTypes();
        return Modifier.isPublic(method.getDeclaringClass().getModifiers())
                && types.length == arguments.length
                && IntStream.range(0, types.length)
                        .allMatch(i -> arguments[i] == null
                                || FieldConversion.wrapperOf(types[i]).isInstance(arguments[i]));
    }

    public JacksonObject get(String name, @Nullable Object... arguments) {
        return find(name, arguments).orElseThrow();
    }

    boolean is(String name) {
        return (Boolean) get(name).value;
    }

    /** Calls a method that returns a collection or null. */
    List<JacksonObject> list(String name, @Nullable Object... arguments) {
        return find(name, arguments).stream()
                .flatMap(all -> ((Collection<?>) all.value).stream())
                .map(JacksonObject::new)
                .toList();
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
