package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import java.util.function.Function;

/**
 * The registration of a class.
 *
 * @param type the class
 * @param id the id that is written instead of its name
 * @param manifest the id in decimal, which Pekko stores and sends with the bytes
 * @param serializerFactory creates the serializer for one Kryo instance
 * @param origin the source of the registration, for errors
 */
public record RegisteredType(
        Class<?> type,
        int id,
        String manifest,
        Function<Kryo, ? extends Serializer<?>> serializerFactory,
        String origin) {
    /** The first id for applications. */
    public static final int FIRST_USER_ID = 1000;

    /** The first id for Uitto's own messages and events; lower ids belong to the built-in types. */
    public static final int FIRST_UITTO_ID = 100;

    public RegisteredType(
            Class<?> type, int id, Function<Kryo, ? extends Serializer<?>> serializerFactory, String origin) {
        this(type, id, Integer.toString(id), serializerFactory, origin);
    }
}
