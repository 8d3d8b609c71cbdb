package org.uitto.samples.redis;

import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.kryo.internal.builtin.LeafValueSerializer;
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
                Keyspace.class,
                KEYSPACE,
                new LeafValueSerializer<>((output, keys) -> keys.write(output), Keyspace::read));
        registrations.register(
                CommandsExecuted.class,
                COMMANDS_EXECUTED,
                new LeafValueSerializer<>(CommandsExecuted::write, CommandsExecuted::read));
        registrations.register(Request.class, REQUEST, new LeafValueSerializer<>(Request::write, Request::read));
        registrations.register(
                RequestResult.class,
                REQUEST_RESULT,
                new LeafValueSerializer<>(RequestResult::write, RequestResult::read));
    }
}
