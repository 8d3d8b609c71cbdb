package org.uitto.replicated.internal.behavior;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Status;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.apache.pekko.remote.RemoteActorRef;
import org.apache.pekko.serialization.Serializer;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.SerializerBindings;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/**
 * Lets the recipient check a Jackson reply that bypasses its proxy, as one from {@code thenRun} does. Pekko would pass it to Jackson, which
 * ignores unknown properties. So it is sent in an {@link Envelope}, if a proxy has shown that its actor system reads one; Uitto 0.8 and a system
 * without Uitto do not. One instance per actor system. Thread-safe.
 */
public final class CheckedReplies implements Extension {
    /** Bounds the memory for clients that come and go. Each active one is known again after its next command. */
    private static final int MAX_SYSTEMS = 100_000;

    private static final AbstractExtensionId<CheckedReplies> ID = new AbstractExtensionId<>() {
        @Override
        public CheckedReplies createExtension(ExtendedActorSystem system) {
            return new CheckedReplies(KryoCodec.get(system));
        }
    };

    private enum Recipient {
        READS_ENVELOPES,
        OLDER,
        /** It has sent its command to an earlier leader. */
        UNKNOWN_CALLER
    }

    /** Is deserialized as its reply. If that is refused, an ask fails, and Pekko logs and drops a message to another actor. */
    public record Envelope(Object reply, boolean isForAsk) implements KryoSerializable {}

    private final KryoCodec kryo;
    private final SerializerBindings bindings;
    private final Map<Address, Recipient> systems = new ConcurrentHashMap<>();

    private CheckedReplies(KryoCodec kryo) {
        this.kryo = kryo;
        this.bindings = kryo.bindings();
    }

    public static CheckedReplies get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /** Records the version of the actor system that has sent commands through a remote {@code proxy}. */
    public void onCommandsFrom(ActorRef<?> proxy, boolean readsEnvelopes) {
        Recipient recipient = readsEnvelopes ? Recipient.READS_ENVELOPES : Recipient.OLDER;
        Address address = proxy.path().address();
        if (systems.get(address) != recipient) {
            if (systems.size() >= MAX_SYSTEMS) {
                systems.clear();
            }
            systems.put(address, recipient);
        }
    }

    /** Records the remote caller of a stashed command. */
    public void onStashedCommandFrom(ActorRef<?> replyTo) {
        systems.putIfAbsent(replyTo.path().address(), Recipient.UNKNOWN_CALLER);
    }

    /** Sends a message from a handler or a side effect. A subclass of the adapter observes the message, and then calls this again. */
    static void tell(ActorRef<Object> target, Object message) {
        if (target.getClass() == ActorRefAdapter.class
                && ((ActorRefAdapter<Object>) target).classicRef() instanceof RemoteActorRef remote) {
            get(remote.provider().serializationInformation().system())
                    .formsOf(message, target)
                    .forEach(target::tell);
        } else {
            target.tell(message);
        }
    }

    /** Returns the messages that bring {@code reply} to a remote {@code target}. An ask takes the first that its version can read. */
    public List<Object> formsOf(Object reply, ActorRef<?> target) {
        Recipient recipient = systems.getOrDefault(target.path().address(), Recipient.OLDER);
        if (recipient == Recipient.OLDER || bindings.schemasOf(reply).isEmpty()) {
            return List.of(reply);
        }
        Envelope envelope = new Envelope(reply, ReplyTargets.isAsk(target));
        return recipient == Recipient.READS_ENVELOPES
                ? List.of(envelope)
                : envelope.isForAsk ? List.of(envelope, reply) : List.of(reply);
    }

    /** Layout: whether it is for an ask, the serializer id (varint), the manifest, and the schemas and the bytes, each after its length. */
    public void write(Output output, Envelope envelope) {
        Serializer serializer = Objects.requireNonNull(bindings.boundTo(envelope.reply.getClass()));
        output.writeBoolean(envelope.isForAsk);
        output.writeVarInt(serializer.identifier(), true);
        output.writeString(bindings.manifestOf(serializer, envelope.reply));
        for (byte[] part :
                List.of(bindings.schemasOf(envelope.reply).toBytes(), bindings.toBinary(serializer, envelope.reply))) {
            output.writeVarInt(part.length, true);
            output.writeBytes(part);
        }
    }

    /** Returns the reply in an envelope, or the failure of its ask. */
    public Object read(Input input) {
        boolean isForAsk = input.readBoolean();
        int serializerId = input.readVarInt(true);
        String manifest = Objects.requireNonNullElse(input.readString(), "");
        byte[] schemas = input.readBytes(kryo.limits().readLength(input));
        byte[] bytes = input.readBytes(kryo.limits().readLength(input));
        try {
            Object reply = bindings.fromBinary(serializerId, manifest, bytes);
            ClassShapes writtenAs = ClassShapes.ofBytes(schemas, 0, schemas.length);
            bindings.checkRead(reply, serializerId, manifest, bytes, writtenAs, ReadMode.MESSAGE);
            return reply;
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            String reason = "The command was handled, but its reply cannot be deserialized here: " + e.getMessage();
            if (!isForAsk) {
                throw new KryoException(reason, e);
            }
            return new Status.Failure(
                    ErrorCode.NOT_SERIALIZABLE.attachTo(new ReplicationException.UnknownOutcome(reason)));
        }
    }
}
