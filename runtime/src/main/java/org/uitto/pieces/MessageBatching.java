package org.uitto.pieces;

import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.kryo.MessageRoom;
import org.uitto.pieces.MessageBatch.Item;

/**
 * Sends the messages that many groups have for another actor system as one remote message. This needs protocol version
 * 3 on both sides. One instance per actor system. Thread-safe.
 *
 * <p>A batch goes to a {@link BatchReceiver}. Artery caches a failed resolution of a path, so no sender may know a
 * receiver's name before it exists, not even from an earlier process. The name is therefore derived from the
 * incarnation number in the name of the recipient, {@code NAME~NUMBER}, and {@link #nextIncarnation} starts the
 * receiver before it returns the number.
 */
@InternalApi
public final class MessageBatching implements Extension {
    private static final ExtensionId ID = new ExtensionId();
    private static final String RECEIVER = "uitto-batches~";

    /** Part of the protocol: consecutive incarnation numbers share a receiver. */
    private static final int INCARNATIONS_PER_RECEIVER = 4096;

    /** Leaves room for 100 million incarnations in nine digits. */
    private static final int MAX_FIRST_INCARNATION = 900_000_000;

    private static final int MAX_BATCH_BYTES = 512 * 1024;
    private static final int MAX_CACHED_RECEIVERS = 4096;

    /** The usual size of the names, addresses and numbers in a message. */
    private static final int OVERHEAD_BYTES = 256;

    /** The factor by which a message can exceed its estimated size, with the longest names and no ASCII text. */
    private static final int MAX_UNDERESTIMATE = 4;

    private record Destination(Address system, int receiver) {}

    private final ExtendedActorSystem system;
    private final Batcher<Destination, Item> batcher;

    /** Guarded by the batcher's lock. */
    private final Map<Destination, org.apache.pekko.actor.ActorRef> receivers = new HashMap<>();

    // Guarded by this object's lock. The first number is random, so that another process is unlikely to use the same.
    private int nextIncarnation = 1 + new SecureRandom().nextInt(MAX_FIRST_INCARNATION);
    private int latestReceiver = -1;

    private MessageBatching(ExtendedActorSystem system) {
        this.system = system;
        CallingThreadExecutor.register(system.dispatchers());
        Executor raft = system.dispatchers().lookup(system.settings().config().getString("uitto.raft.dispatcher"));
        int maxBytes = MessageRoom.atMost(MAX_BATCH_BYTES, system.settings().config()) / MAX_UNDERESTIMATE;
        this.batcher = new Batcher<>(maxBytes, raft, this::send);
    }

    /** Returns the instance of {@code system}. */
    public static MessageBatching get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /**
     * Returns a new number for the name of a replica or proxy. The actor and its children can then receive batches.
     *
     * @param onNewReceiver called if this starts an actor, which must live as long as the system
     */
    public synchronized int nextIncarnation(Consumer<ActorRef<?>> onNewReceiver) {
        int receiver = nextIncarnation / INCARNATIONS_PER_RECEIVER;
        if (receiver != latestReceiver) {
            onNewReceiver.accept(Adapter.toTyped(system.systemActorOf(BatchReceiver.props(), RECEIVER + receiver)));
            latestReceiver = receiver;
        }
        return nextIncarnation++;
    }

    /**
     * Returns the route for the messages of {@code group}. Its recipients must be known to support protocol version 3.
     * Local recipients, and those without an incarnation number, get their messages directly.
     */
    public Route routeFor(String group) {
        return new Route() {
            @Override
            public <T> void tell(ActorRef<T> to, T message, int lengthBytes) {
                if (!add(group, to.path(), message, lengthBytes)) {
                    to.tell(message);
                }
            }

            @Override
            public void flush() {
                batcher.flush();
            }
        };
    }

    /** Returns whether the actor at {@code to} can receive batches, and the message was added to one. */
    private boolean add(String group, ActorPath to, Object message, int lengthBytes) {
        boolean isChild = !(to.parent().parent() instanceof RootActorPath);
        String owner = isChild ? to.parent().name() : to.name();
        int incarnation = incarnationOf(owner);
        Address address = to.address();
        if (incarnation == 0 || address.hasLocalScope()) {
            return false;
        }
        batcher.send(
                group,
                new Destination(address, incarnation / INCARNATIONS_PER_RECEIVER),
                new Item(isChild ? owner + "/" + to.name() : owner, message),
                (long) OVERHEAD_BYTES + lengthBytes);
        return true;
    }

    /** Returns the number after the first '~' in {@code name}; 0 if there is none. */
    private static int incarnationOf(String name) {
        int number = 0;
        for (int i = name.indexOf('~') + 1; i > 0 && i < name.length() && Character.isDigit(name.charAt(i)); i++) {
            number = number * 10 + (name.charAt(i) - '0');
        }
        return number;
    }

    private void send(Destination to, List<Item> items) {
        if (receivers.size() > MAX_CACHED_RECEIVERS) {
            receivers.clear(); // Most of them belong to processes that have exited.
        }
        receivers
                .computeIfAbsent(to, this::resolve)
                .tell(new MessageBatch(items), org.apache.pekko.actor.ActorRef.noSender());
    }

    private org.apache.pekko.actor.ActorRef resolve(Destination to) {
        return system.provider()
                .resolveActorRef(
                        new RootActorPath(to.system(), "/").child("system").child(RECEIVER + to.receiver()));
    }

    private static final class ExtensionId extends AbstractExtensionId<MessageBatching> {
        @Override
        public MessageBatching createExtension(ExtendedActorSystem system) {
            return new MessageBatching(system);
        }
    }
}
