package org.uitto.pieces;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.MessageRoom;
import org.uitto.kryo.SizeLimit;

/**
 * Sends messages that may exceed the frame size of Pekko remoting. A message that fits into a frame is sent normally; a
 * larger one is sent in chunks, if the other system supports that. Delivery is at most once, as with remoting. One
 * instance per actor system. Thread-safe.
 */
@InternalApi
public final class LargeMessages implements Extension {
    /** The setting for the maximum size of a command, or of its events and reply, when chunking is available. */
    public static final String MAX_BYTES = "uitto.pieces.max-bytes";

    private static final String MAX_REPLY_BYTES = "uitto.replica.max-answer-bytes";
    private static final ExtensionId ID = new ExtensionId();

    /**
     * The number of maximum-size replies that may be queued, and of maximum-size messages that may be in reassembly.
     */
    private static final int CAPACITY_MESSAGES = 8;

    /**
     * The minimum size assumed for the capacity, so that any message fits whatever the sender's settings. Otherwise its
     * group could stall.
     */
    private static final int MIN_MESSAGE_CAPACITY_BYTES = 9 << 20;

    private static final long INCOMING_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

    private final SizeLimit limit;
    private final SizeLimit transportLimit;
    private final int maxUnchunkedBytes;
    private final long capacityBytes;
    private final ActorRefResolver resolver;
    private final ActorSystem<?> system;
    private final String dispatcher;

    /** The total size of the queued messages that may be dropped. */
    private final AtomicLong droppableBytes = new AtomicLong();

    /** The next key for a message without a deduplication key. These are negative; callers' keys are not. */
    private final AtomicLong nextKey = new AtomicLong(-1);

    /**
     * The number of queued messages per recipient. Later messages to such a recipient must queue too, to preserve the
     * order.
     */
    private final Map<ActorRef<?>, Integer> waiting = new ConcurrentHashMap<>();

    /**
     * Identifies an incoming transfer.
     *
     * @param to the path of the recipient
     */
    private record Incoming(String to, Address from) {}

    /** The arrival time of the latest chunk of each incoming transfer. */
    private final Map<Incoming, Long> lastChunkNanos = new ConcurrentHashMap<>();

    private @Nullable ActorRef<Object> hub;

    private LargeMessages(ActorSystem<?> system) {
        Config config = system.settings().config();
        long room = Math.min(Integer.MAX_VALUE, config.getBytes(MessageRoom.MESSAGE_SIZE)) - MessageRoom.HEADER_BYTES;
        long largest = Math.min(config.getBytes(MAX_BYTES), room);
        this.transportLimit = new SizeLimit((int) room, MessageRoom.MESSAGE_SIZE);
        this.limit = new SizeLimit((int) largest, MAX_BYTES);
        this.maxUnchunkedBytes = maxUnchunkedBytes(config);
        this.capacityBytes = (long) CAPACITY_MESSAGES * Math.max(limit.maxBytes(), MIN_MESSAGE_CAPACITY_BYTES);
        this.resolver = ActorRefResolver.get(system);
        this.system = system;
        this.dispatcher = config.getString("uitto.raft.dispatcher");
    }

    /**
     * Returns the largest size that is sent unchunked. It covers the configured payload limit plus a little overhead,
     * because earlier versions accept only unchunked messages.
     */
    static int maxUnchunkedBytes(Config config) {
        return MessageRoom.atMost(Integer.MAX_VALUE, config) + MessageRoom.HEADER_BYTES / 2;
    }

    /** Returns the instance of {@code system}. */
    public static LargeMessages get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /** Returns the chunking actor. The first call starts it, and from then on this system accepts chunks. */
    public ActorRef<?> hub() {
        return startedActor();
    }

    private synchronized ActorRef<Object> startedActor() {
        ActorRef<Object> started = hub;
        if (started == null) {
            Behavior<Object> behavior = ChunkingActor.create(capacityBytes, this::onDone, this::onIncoming);
            started = system.systemActorOf(behavior, ChunkingActor.NAME, DispatcherSelector.fromConfig(dispatcher));
            hub = started;
        }
        return started;
    }

    /** Returns whether no message is queued or in transfer. */
    boolean isIdle() {
        return waiting.isEmpty() && droppableBytes.get() == 0;
    }

    /** Returns the limit for a message whose size Uitto bounds itself, so that {@link #MAX_BYTES} does not apply. */
    public SizeLimit transportLimit() {
        return transportLimit;
    }

    /** Returns the limit for a reply that is sent whole. */
    public SizeLimit unchunkedReplyLimit() {
        return new SizeLimit(
                system.settings().config().getBytes(MAX_REPLY_BYTES).intValue(), MAX_REPLY_BYTES);
    }

    /** Returns the limit for a reply that may be sent in chunks. */
    public SizeLimit replyLimit() {
        return atLeast(unchunkedReplyLimit());
    }

    /** Returns the larger of {@code whole}, the limit for an unchunked message, and the limit for a chunked one. */
    public SizeLimit atLeast(SizeLimit whole) {
        return whole.maxBytes() >= limit.maxBytes() ? whole : limit;
    }

    /**
     * Sends {@code message}, whose size is about {@code lengthBytes}. Drops it if too many large messages are queued.
     */
    public <T> void tell(ActorRef<T> to, T message, int lengthBytes) {
        if (lengthBytes <= maxUnchunkedBytes || isLocal(to)) {
            to.tell(message);
        } else {
            enqueue(new QueuedMessage(to.unsafeUpcast(), message, lengthBytes, nextKey.getAndDecrement(), false));
        }
    }

    /**
     * Sends {@code message} after all messages previously sent to {@code to} with this method. The caller must keep the
     * queue short; see {@link #waitingFor}.
     *
     * @param name a deduplication key, 0 or more: the message is dropped if one with the same key is already queued for
     *     {@code to}
     */
    public <T> void tellInOrder(ActorRef<T> to, T message, int lengthBytes, long name) {
        tellInOrder(to, message, lengthBytes, name, false);
    }

    /**
     * Like {@link #tellInOrder}, for a message that a whole group waits for. It has its own queue and its own
     * reassembly capacity.
     */
    public <T> void tellUrgently(ActorRef<T> to, T message, int lengthBytes, long name) {
        tellInOrder(to, message, lengthBytes, name, true);
    }

    private <T> void tellInOrder(ActorRef<T> to, T message, int lengthBytes, long name, boolean isUrgent) {
        if ((lengthBytes <= maxUnchunkedBytes && (waiting.isEmpty() || !waiting.containsKey(to))) || isLocal(to)) {
            to.tell(message);
        } else {
            enqueue(new QueuedMessage(to.unsafeUpcast(), message, lengthBytes, name, isUrgent));
        }
    }

    /** Returns the number of messages for {@code to} that are queued or in transfer. */
    public int waitingFor(ActorRef<?> to) {
        return waiting.getOrDefault(to, 0);
    }

    /** Returns whether a chunked message for the local {@code actor} is being received. */
    public boolean isComing(ActorRef<?> actor) {
        return isComing(actor, _ -> true);
    }

    /**
     * Returns whether a chunked message for the local {@code actor} is being received from the system of
     * {@code sender}.
     */
    public boolean isComing(ActorRef<?> actor, ActorRef<?> sender) {
        return isComing(actor, sender.path().address()::equals);
    }

    private boolean isComing(ActorRef<?> actor, Predicate<Address> isFrom) {
        if (lastChunkNanos.isEmpty()) {
            return false;
        }
        String to = resolver.toSerializationFormat(actor);
        long now = System.nanoTime();
        return lastChunkNanos.entrySet().stream()
                .anyMatch(incoming -> incoming.getKey().to().equals(to)
                        && isFrom.test(incoming.getKey().from())
                        && now - incoming.getValue() < INCOMING_TIMEOUT_NANOS);
    }

    private void onIncoming(String to, Address from) {
        long now = System.nanoTime();
        lastChunkNanos.put(new Incoming(to, from), now);
        lastChunkNanos.values().removeIf(atNanos -> now - atNanos >= INCOMING_TIMEOUT_NANOS);
    }

    private static boolean isLocal(ActorRef<?> to) {
        return to.path().address().hasLocalScope();
    }

    private void enqueue(QueuedMessage queued) {
        waiting.merge(queued.to(), 1, Integer::sum);
        if (!queued.isDroppable() || droppableBytes.addAndGet(queued.lengthBytes()) <= capacityBytes) {
            startedActor().tell(queued);
        } else {
            onDone(queued); // Dropped, as if lost in transit.
        }
    }

    private void onDone(QueuedMessage queued) {
        droppableBytes.addAndGet(queued.isDroppable() ? -queued.lengthBytes() : 0);
        waiting.merge(queued.to(), -1, Integer::sum);
        waiting.remove(queued.to(), 0);
    }

    private static final class ExtensionId extends AbstractExtensionId<LargeMessages> {
        @Override
        public LargeMessages createExtension(ExtendedActorSystem system) {
            return new LargeMessages(Adapter.toTyped(system));
        }
    }
}
