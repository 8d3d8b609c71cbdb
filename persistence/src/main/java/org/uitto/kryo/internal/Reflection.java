package org.uitto.kryo.internal;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Calls the public API of libraries that Uitto is not compiled against. Thread-safe. */
public final class Reflection {
    private static final ClassValue<Map<List<Object>, Method>> METHODS = new ClassValue<>() {
        @Override
        protected Map<List<Object>, Method> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private Reflection() {}

    /** Loads a class of a library. */
    public static Class<?> load(ClassLoader loader, String name) {
        try {
            return Class.forName(name, true, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "The data contains a " + name + ", and its library is not on the class path of this node", e);
        }
    }

    /** Calls a method without parameters that the named public type declares. */
    public static Object get(Object target, String owner, String name) {
        return call(method(load(target.getClass().getClassLoader(), owner), name), target);
    }

    /** Returns a public method. */
    public static Method method(Class<?> owner, String name, Class<?>... parameters) {
        return METHODS.get(owner).computeIfAbsent(List.of(name, Arrays.asList(parameters)), _ -> {
            try {
                return owner.getMethod(name, parameters);
            } catch (NoSuchMethodException e) {
                throw unsupported(owner.getName(), e);
            }
        });
    }

    /** Calls a method, and wraps what it throws in an {@code IllegalStateException}. */
    public static Object call(Method method, @Nullable Object target, @Nullable Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(method + " failed: " + e.getCause(), e.getCause());
        } catch (IllegalAccessException e) {
            throw unsupported(method.getDeclaringClass().getName(), e);
        }
    }

    /** Calls the constructor that takes as many objects as there are arguments. */
    static Object construct(ClassLoader loader, String type, List<Object> arguments) {
        Class<?>[] parameters = new Class<?>[arguments.size()];
        Arrays.fill(parameters, Object.class);
        try {
            Constructor<?> constructor = load(loader, type).getConstructor(parameters);
            return constructor.newInstance(arguments.toArray());
        } catch (ReflectiveOperationException e) {
            throw unsupported(type, e);
        }
    }

    static Object constant(ClassLoader loader, String type, String name) {
        try {
            return load(loader, type).getField(name).get(null);
        } catch (ReflectiveOperationException e) {
            throw unsupported(type, e);
        }
    }

    private static IllegalStateException unsupported(String type, Exception cause) {
        return new IllegalStateException(
                "This version of " + type + " is not supported (" + cause + "). Register the class in a KryoRegistrar",
                cause);
    }
}
