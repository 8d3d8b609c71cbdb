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
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.MessageRoom;
import org.uitto.kryo.SizeLimit;

/**
 * The way of messages that may be larger than a frame of Pekko remoting. What fits into one goes as ever; what does not travels in pieces, if
 * the other system takes them. A message may get lost, as with remoting itself. One for each actor system. Thread-safe.
 */
public final class LargeMessages implements Extension {
    /** How large a command may be, or the events of one with its reply, where pieces are taken. */
    public static final String MAX_BYTES = "uitto.pieces.max-bytes";

    private static final ExtensionId ID = new ExtensionId();

    /** How many replies of the largest size may wait here, and as many messages be put together. */
    private static final int ROOM = 8;

    /** So that there is room for any that another node may send, by whatever settings: else its group could not go on. */
    private static final int LEAST_COUNTED = 9 << 20;

    private static final long STILL_COMING_NANOS = Duration.ofSeconds(1).toNanos();

    private final SizeLimit limit;
    private final int wholeBytes;
    private final long roomBytes;
    private final ActorRefResolver resolver;
    private final ActorSystem<?> system;
    private final String dispatcher;

    /** Of messages that may get lost. */
    private final AtomicLong expendableBytes = new AtomicLong();

    /** Of messages without a name; callers give theirs names above 0. */
    private final AtomicLong nextName = new AtomicLong(-1);

    /** How many messages wait for each actor: what is to come behind them has to wait as well. */
    private final Map<ActorRef<?>, Integer> waiting = new ConcurrentHashMap<>();

    /** @param to the path of the actor that a message is for */
    private record Coming(String to, Address from) {}

    /** When a piece came last. */
    private final Map<Coming, Long> comingAtNanos = new ConcurrentHashMap<>();

    private @Nullable ActorRef<Object> hub;

    private LargeMessages(ActorSystem<?> system) {
        Config config = system.settings().config();
        long largest = Math.min(
                config.getBytes(MAX_BYTES), config.getBytes(MessageRoom.MESSAGE_SIZE) - MessageRoom.HEADER_BYTES);
        this.limit = new SizeLimit((int) largest, MAX_BYTES);
        this.wholeBytes = wholeBytes(config);
        this.roomBytes = (long) ROOM * Math.max(limit.maxBytes(), LEAST_COUNTED);
        this.resolver = ActorRefResolver.get(system);
        this.system = system;
        this.dispatcher = config.getString("uitto.raft.dispatcher");
    }

    /**
     * How much goes in one message. What the settings let a message carry does, with what little comes to it: an earlier version takes nothing
     * else.
     */
    static int wholeBytes(Config config) {
        return MessageRoom.atMost(Integer.MAX_VALUE, config) + MessageRoom.HEADER_BYTES / 2;
    }

    /** That of {@code system}. */
    public static LargeMessages get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /** The actor that does the work, made with the first call: from then on this system takes pieces. */
    public ActorRef<?> hub() {
        return startedHub();
    }

    private synchronized ActorRef<Object> startedHub() {
        ActorRef<Object> started = hub;
        if (started == null) {
            Behavior<Object> behavior = ChunkingActor.create(roomBytes, this::over, this::comes);
            started = system.systemActorOf(behavior, ChunkingActor.NAME, DispatcherSelector.fromConfig(dispatcher));
            hub = started;
        }
        return started;
    }

    /** Whether nothing waits here or is on its way. */
    boolean isIdle() {
        return waiting.isEmpty() && expendableBytes.get() == 0;
    }

    /** What may be as large as {@code whole} in a message, or larger if that is what may travel in pieces. */
    public SizeLimit atLeast(SizeLimit whole) {
        return whole.maxBytes() >= limit.maxBytes() ? whole : limit;
    }

    /** Sends {@code message}, which has about {@code lengthBytes}. Of many and large ones that wait, the latest are lost. */
    public <T> void tell(ActorRef<T> to, T message, int lengthBytes) {
        if (lengthBytes <= wholeBytes || isLocal(to)) {
            to.tell(message);
        } else {
            hold(new QueuedMessage(to.unsafeUpcast(), message, lengthBytes, nextName.getAndDecrement(), false));
        }
    }

    /**
     * Sends {@code message} behind all that was sent to {@code to} in this way before. Whoever does so sees to it that only a few wait, see
     * {@link #waitingFor}.
     *
     * @param name 0 or more; if a message of this name is on its way to {@code to}, this one is not needed
     */
    public <T> void tellInOrder(ActorRef<T> to, T message, int lengthBytes, long name) {
        tellInOrder(to, message, lengthBytes, name, false);
    }

    /** Does the same for what a whole group waits for: it waits for no other messages, nor do these take its room there. */
    public <T> void tellUrgently(ActorRef<T> to, T message, int lengthBytes, long name) {
        tellInOrder(to, message, lengthBytes, name, true);
    }

    private <T> void tellInOrder(ActorRef<T> to, T message, int lengthBytes, long name, boolean isUrgent) {
        if ((lengthBytes <= wholeBytes && (waiting.isEmpty() || !waiting.containsKey(to))) || isLocal(to)) {
            to.tell(message);
        } else {
            hold(new QueuedMessage(to.unsafeUpcast(), message, lengthBytes, name, isUrgent));
        }
    }

    /** How many messages for {@code to} wait here or are on their way. */
    public int waitingFor(ActorRef<?> to) {
        return waiting.getOrDefault(to, 0);
    }

    /** Whether a message for {@code actor}, which is of this system, is on its way here in pieces. */
    public boolean isComing(ActorRef<?> actor) {
        return isComing(actor, from -> true);
    }

    /** Whether one from the system of {@code sender} is. */
    public boolean isComing(ActorRef<?> actor, ActorRef<?> sender) {
        return isComing(actor, sender.path().address()::equals);
    }

    private boolean isComing(ActorRef<?> actor, Predicate<Address> isFrom) {
        if (comingAtNanos.isEmpty()) {
            return false;
        }
        String to = resolver.toSerializationFormat(actor);
        long now = System.nanoTime();
        return comingAtNanos.entrySet().stream()
                .anyMatch(coming -> coming.getKey().to().equals(to)
                        && isFrom.test(coming.getKey().from())
                        && now - coming.getValue() < STILL_COMING_NANOS);
    }

    private void comes(String to, Address from) {
        long now = System.nanoTime();
        comingAtNanos.put(new Coming(to, from), now);
        comingAtNanos.values().removeIf(atNanos -> now - atNanos >= STILL_COMING_NANOS);
    }

    private static boolean isLocal(ActorRef<?> to) {
        return to.path().address().hasLocalScope();
    }

    private void hold(QueuedMessage sending) {
        waiting.merge(sending.to(), 1, Integer::sum);
        if (!sending.isExpendable() || expendableBytes.addAndGet(sending.lengthBytes()) <= roomBytes) {
            startedHub().tell(sending);
        } else {
            over(sending); // Lost, as if on the way.
        }
    }

    private void over(QueuedMessage sending) {
        expendableBytes.addAndGet(sending.isExpendable() ? -sending.lengthBytes() : 0);
        waiting.merge(sending.to(), -1, Integer::sum);
        waiting.remove(sending.to(), 0);
    }

    private static final class ExtensionId extends AbstractExtensionId<LargeMessages> {
        @Override
        public LargeMessages createExtension(ExtendedActorSystem system) {
            return new LargeMessages(Adapter.toTyped(system));
        }
    }
}
