package org.uitto.samples.redis;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.samples.redis.replica.CommandsExecuted;
import org.uitto.samples.redis.replica.Request;
import org.uitto.samples.redis.replica.RequestResult;
import org.uitto.samples.redis.types.Keyspace;

/**
 * Registers the Kryo ids and serializers of the state, the event and the message contents. Named in
 * {@code redis-kryo.conf}.
 */
public final class RedisRegistrar implements KryoRegistrar {
    private static final int KEYSPACE = 1200;
    private static final int COMMANDS_EXECUTED = 1201;
    private static final int REQUEST = 1202;
    private static final int REQUEST_RESULT = 1203;

    /** Called when the actor system starts. */
    public RedisRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(
                Keyspace.class, KEYSPACE, serializer((output, keys) -> keys.write(output), Keyspace::read));
        registrations.register(
                CommandsExecuted.class, COMMANDS_EXECUTED, serializer(CommandsExecuted::write, CommandsExecuted::read));
        registrations.register(Request.class, REQUEST, serializer(Request::write, Request::read));
        registrations.register(
                RequestResult.class, REQUEST_RESULT, serializer(RequestResult::write, RequestResult::read));
    }

    private static <T> ImmutableSerializer<T> serializer(BiConsumer<Output, T> writer, Function<Input, T> reader) {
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
