package org.uitto.kryo.internal;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;

/** Creates exceptions without running a constructor of their class. */
public final class ExceptionBuilder {
    private ExceptionBuilder() {}

    /** Returns the superclass of the JDK whose fields a new exception of this class would lack, as {@code SQLException}; null if there is none. */
    public static @Nullable Class<?> inaccessibleBaseOf(Class<?> type) {
        for (Class<?> base = ClassModel.jdkBase(type); base != Throwable.class; base = base.getSuperclass()) {
            if (Arrays.stream(base.getDeclaredFields())
                    .anyMatch(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)) {
                return base;
            }
        }
        return null;
    }

    /** Returns an exception like {@code original}, whose own fields are not yet set. */
    static Throwable like(Throwable original, @Nullable Throwable cause) throws ReflectiveOperationException {
        Throwable copy = create(original.getClass(), ownMessageOf(original), cause, true);
        copy.setStackTrace(original.getStackTrace());
        Arrays.stream(original.getSuppressed()).forEach(copy::addSuppressed);
        return copy;
    }

    /** Returns the message that the constructor got, which an overriding {@code getMessage} may extend. */
    public static @Nullable String ownMessageOf(Throwable exception) throws ReflectiveOperationException {
        Class<?> type = exception.getClass();
        if (ClassModel.isJdk(type)) {
            return exception.getMessage();
        }
        while (!ClassModel.isJdk(type.getSuperclass())) {
            type = type.getSuperclass();
        }
        try {
            return (String) PrivateAccess.lookupIn(type)
                    .findSpecial(Throwable.class, "getMessage", MethodType.methodType(String.class), type)
                    .invoke(exception);
        } catch (Throwable e) {
            throw new InvocationTargetException(ApplicationExceptionPolicy.contain(e), e.getMessage());
        }
    }

    /** Runs only a constructor of {@code Throwable}. The compiler refuses to link to the factory, which the JDK exports for serializers. */
    public static Throwable create(
            Class<? extends Throwable> type, @Nullable String message, @Nullable Throwable cause, boolean hasStackTrace)
            throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Constructor<?> constructor =
                (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                        .invoke(
                                factory.getMethod("getReflectionFactory").invoke(null),
                                type,
                                Throwable.class.getDeclaredConstructor(
                                        String.class, Throwable.class, boolean.class, boolean.class));
        return type.cast(constructor.newInstance(message, cause, true, hasStackTrace));
    }
}
