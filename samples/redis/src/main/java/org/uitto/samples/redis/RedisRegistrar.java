package org.uitto.samples.redis;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;

/** Gives the state, its events and what is in messages their ids and layouts; named in {@code redis-kryo.conf}. */
public final class RedisRegistrar implements KryoRegistrar {
    private static final int KEYSPACE = 1200;
    private static final int HAPPENED = 1201;
    private static final int REQUEST = 1202;
    private static final int ANSWER = 1203;

    /** Called when the actor system starts. */
    public RedisRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(Keyspace.class, KEYSPACE, layout((output, keys) -> keys.write(output), Keyspace::read));
        registrations.register(
                CommandsExecuted.class, HAPPENED, layout(CommandsExecuted::write, CommandsExecuted::read));
        registrations.register(Request.class, REQUEST, layout(Request::write, Request::read));
        registrations.register(RequestResult.class, ANSWER, layout(RequestResult::write, RequestResult::read));
    }

    private static <T> ImmutableSerializer<T> layout(BiConsumer<Output, T> writer, Function<Input, T> reader) {
        return new ImmutableSerializer<>() {
            @Override
            public void write(Kryo kryo, Output output, T value) {
                writer.accept(output, value);
            }

            @Override
            public T read(Kryo kryo, Input input, Class<? extends T> type) {
                return reader.apply(input);
            }
        };
    }
}
