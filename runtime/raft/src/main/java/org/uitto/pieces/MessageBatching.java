package org.uitto.pieces;

import java.security.SecureRandom;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;

/**
 * Receives the batches in which Uitto 0.3 sends the messages of many groups. Later releases send none. One instance
 * per actor system. Thread-safe.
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

    private final ExtendedActorSystem system;

    // Guarded by this object's lock. The first number is random, so that another process is unlikely to use the same.
    private int nextIncarnation = 1 + new SecureRandom().nextInt(MAX_FIRST_INCARNATION);
    private int latestReceiver = -1;

    private MessageBatching(ExtendedActorSystem system) {
        this.system = system;
        CallingThreadExecutor.register(system.dispatchers());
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

    private static final class ExtensionId extends AbstractExtensionId<MessageBatching> {
        @Override
        public MessageBatching createExtension(ExtendedActorSystem system) {
            return new MessageBatching(system);
        }
    }
}
