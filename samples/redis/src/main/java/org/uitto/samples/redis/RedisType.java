package org.uitto.samples.redis;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One kind of values, and how a snapshot holds them; {@link Layout} has what these need.
 *
 * @param id the same for ever
 * @param name what {@code TYPE} says
 */
record RedisType<V extends Value>(
        int id, String name, Class<V> type, BiConsumer<Output, V> writer, Function<Input, V> reader) {
    /** All there are. */
    static List<RedisType<?>> all() {
        return List.of(RedisString.KIND, Hash.KIND, RedisSet.KIND, RedisSortedSet.KIND, RedisList.KIND, Stream.KIND);
    }

    /** The one of a snapshot's {@code id}. */
    static RedisType<?> of(int id) {
        for (RedisType<?> kind : all()) {
            if (kind.id == id) {
                return kind;
            }
        }
        throw new KryoException("There are no values of kind " + id + ". Are they of a newer version?");
    }

    void write(Output output, Value value) {
        writer.accept(output, type.cast(value));
    }

    Value read(Input input) {
        return reader.apply(input);
    }
}
