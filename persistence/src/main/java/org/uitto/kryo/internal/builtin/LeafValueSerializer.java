package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Serializes a value that contains no other registered values. */
public final class LeafValueSerializer<T> extends ImmutableSerializer<T> {
    private final BiConsumer<Output, T> writer;
    private final Function<Input, ? extends T> reader;

    public LeafValueSerializer(BiConsumer<Output, T> writer, Function<Input, ? extends T> reader) {
        this.writer = writer;
        this.reader = reader;
    }

    /** Returns the serializer of a singleton, which writes nothing but its class id. */
    public static <T> LeafValueSerializer<T> constant(T value) {
        return new LeafValueSerializer<>((_, _) -> {}, _ -> value);
    }

    @Override
    public void write(Kryo kryo, Output output, T value) {
        writer.accept(output, value);
    }

    @Override
    public T read(Kryo kryo, Input input, Class<? extends T> type) {
        return reader.apply(input);
    }
}
