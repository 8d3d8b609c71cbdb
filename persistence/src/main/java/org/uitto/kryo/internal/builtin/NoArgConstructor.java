package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.KryoException;
import java.lang.reflect.Constructor;
import java.util.function.Supplier;
import org.apache.pekko.ConfigurationException;
import org.objenesis.instantiator.ObjectInstantiator;
import org.objenesis.strategy.StdInstantiatorStrategy;

/** Creates the empty objects, collections and maps that deserialization fills. */
public final class NoArgConstructor {
    private NoArgConstructor() {}

    /**
     * Calls the constructor without parameters, whatever its visibility, or no constructor if there is none. Kryo's own strategy
     * generates a class that cannot access a non-public class of another class loader.
     */
    public static <T> ObjectInstantiator<T> instantiator(Class<T> type) {
        try {
            return NoArgConstructor.<T>of(type)::get;
        } catch (ConfigurationException _) {
            return new StdInstantiatorStrategy().newInstantiatorOf(type);
        }
    }

    static <T> Supplier<T> of(Class<? extends T> type) {
        Constructor<? extends T> constructor;
        try {
            constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
        } catch (NoSuchMethodException | RuntimeException e) {
            throw new ConfigurationException(
                    type.getName() + " has no accessible no-argument constructor, so it cannot be read"
                            + " element by element. Register it in a KryoRegistrar with a serializer of its own.",
                    e);
        }
        return () -> {
            try {
                return constructor.newInstance();
            } catch (ReflectiveOperationException e) {
                throw new KryoException("The constructor of " + type.getName() + " failed.", e);
            }
        };
    }
}
