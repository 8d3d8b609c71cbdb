package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The registry to which a {@link KryoRegistrar} adds its classes.
 *
 * <p>The id replaces the class name on the wire and on disk, so it must never be reused for another class. Ids from
 * 1000 on are for applications; lower ones belong to Uitto. Every method throws
 * {@link org.apache.pekko.ConfigurationException} if the id or the class is already registered, which prevents the
 * actor system from starting.
 *
 * <p>A custom serializer must write sequentially. Large objects, such as snapshots, are streamed in chunks, so it
 * cannot move the position of the output back.
 */
public interface KryoRegistrations {
    /**
     * Registers a class with the default serializer for its kind: a record by component, an enum by name, an array,
     * collection or map by element, and any other class by field.
     *
     * @throws org.apache.pekko.ConfigurationException also if the class cannot have direct instances
     */
    void register(Class<?> type, int id);

    /**
     * Registers a class with a custom serializer.
     *
     * @param serializer shared by all threads, so it must not hold per-message state
     */
    <T> void register(Class<T> type, int id, Serializer<? super T> serializer);

    /**
     * Registers a class with a custom serializer that is not thread-safe, and so is created for each Kryo instance.
     *
     * @param factory called for each new Kryo instance
     */
    <T> void register(Class<T> type, int id, Function<Kryo, ? extends Serializer<? super T>> factory);

    /**
     * Registers a collection that cannot be filled in place, such as a persistent collection of a library. Its elements
     * are written in iteration order or, if it is unordered, in an order that is the same for equal collections.
     *
     * @param maker creates the collection from its elements
     */
    <E, C extends Collection<?>> void registerCollection(Class<C> type, int id, Function<List<E>, ? extends C> maker);

    /**
     * Registers a map that cannot be filled in place, like {@link #registerCollection}.
     *
     * @param maker creates the map from the entries of another, as in {@code (Map<String, Object> entries) ->
     *     TreePMap.from(entries)}
     */
    <K, V, M extends Map<?, ?>> void registerMap(Class<M> type, int id, Function<Map<K, V>, ? extends M> maker);

    /** Returns the serializer of typed actor references, for use in a custom serializer. */
    ActorRefSerializer actorRefs();

    /** Returns the limits, with which a custom serializer writes counts and validates those that it reads. */
    KryoLimits limits();
}
