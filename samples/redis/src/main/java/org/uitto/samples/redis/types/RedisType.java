package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A Redis value type and its snapshot serializer, built on {@link BytesCodec}.
 *
 * @param id stored in snapshots; must never change
 * @param name the reply to {@code TYPE}
 */
public record RedisType<V extends Value>(
        int id, String name, Class<V> type, BiConsumer<Output, V> writer, Function<Input, V> reader) {
    /** Returns all types. */
    static List<RedisType<?>> all() {
        return List.of(RedisString.KIND, Hash.KIND, RedisSet.KIND, RedisSortedSet.KIND, RedisList.KIND, Stream.KIND);
    }

    /** Returns the type with the stored {@code id}. */
    public static RedisType<?> of(int id) {
        for (RedisType<?> kind : all()) {
            if (kind.id == id) {
                return kind;
            }
        }
        throw new KryoException(
                "Unknown Redis value type " + id + ". The data may have been written by a newer version.");
    }

    public void write(Output output, Value value) {
        writer.accept(output, type.cast(value));
    }

    public Value read(Input input) {
        return reader.apply(input);
    }
}
