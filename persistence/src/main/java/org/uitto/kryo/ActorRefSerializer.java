package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.uitto.kryo.internal.builtin.LeafValueSerializer;

/**
 * Serializes an actor reference as a string: its path with address and uid, or the shorter form of {@link AskHome}.
 * Thread-safe.
 *
 * <p>There is no cache here: with remoting, Pekko itself caches the references that a thread has resolved.
 */
public final class ActorRefSerializer extends ImmutableSerializer<ActorRef<?>> {
    private final ExtendedActorSystem system;
    private final ActorRefResolver resolver;

    ActorRefSerializer(ExtendedActorSystem system) {
        this.system = system;
        this.resolver = ActorRefResolver.get(Adapter.toTyped(system));
    }

    /** Returns the actor system in which references are resolved. */
    public ActorSystem<Void> system() {
        return Adapter.toTyped(system);
    }

    /** Writes a reference. */
    public void writeRef(Output output, ActorRef<?> ref) {
        output.writeString(AskHome.encode(ref, resolver::toSerializationFormat));
    }

    /**
     * Reads a reference.
     *
     * @param <T> the actor's message type, which is not serialized and cannot be checked
     */
    public <T> ActorRef<T> readRef(Input input) {
        return AskHome.read(
                readPath(input),
                path -> Adapter.toTyped(system.provider().resolveActorRef(path)),
                resolver::resolveActorRef);
    }

    @Override
    public void write(Kryo kryo, Output output, ActorRef<?> ref) {
        writeRef(output, ref);
    }

    @Override
    public ActorRef<?> read(Kryo kryo, Input input, Class<? extends ActorRef<?>> type) {
        return readRef(input);
    }

    /** Returns the serializer of classic actor references, which uses the same string. */
    Serializer<org.apache.pekko.actor.ActorRef> classic() {
        return new LeafValueSerializer<>(
                (output, ref) -> output.writeString(Serialization.serializedActorPath(ref)),
                input -> Adapter.toClassic(resolver.resolveActorRef(readPath(input))));
    }

    private static String readPath(Input input) {
        String path = input.readString();
        if (path == null) {
            throw new KryoException("Cannot deserialize an actor reference: its path is null.");
        }
        return path;
    }
}
