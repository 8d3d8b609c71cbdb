package org.uitto.pieces;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.MessageRoom;
import org.uitto.pieces.PieceMessage.Ack;
import org.uitto.pieces.PieceMessage.Chunk;

/**
 * Splits messages that exceed the frame size into chunks for the chunking actor of another system, and reassembles
 * incoming ones. At most one urgent and one normal message are in transfer to each system, each with a few chunks in
 * flight. Like remoting, it delivers at most once and keeps no state for a lost message; the sender retries.
 *
 * <p>Replies and event pages are dropped while too many of them are queued.
 */
final class ChunkingActor extends AbstractBehavior<Object> {
    /** The actor's name in every system. */
    static final String NAME = "uitto-pieces";

    /** The key of a queue. Urgent and normal messages do not wait for each other. */
    private record QueueKey(Address system, boolean isUrgent) {}

    private enum Tick implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int MAX_CHUNKS_IN_FLIGHT = 4;
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final long SEND_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long RECEIVE_TIMEOUT_NANOS = Duration.ofSeconds(15).toNanos();

    private final TimerScheduler<Object> timers;
    private final ActorRefResolver resolver;
    private final KryoCodec codec;
    private final int maxUnchunkedBytes;
    private final int chunkBytes;
    private final Consumer<QueuedMessage> onDone;
    private final BiConsumer<String, Address> onIncoming;
    private final Reassembler reassembler;
    private final Reassembler urgentReassembler;
    private final Map<QueueKey, PeerQueue> queues = new HashMap<>();
    private final Map<Long, PeerQueue> byNumber = new HashMap<>();
    private long nextNumber = 1;
    private boolean hasLoggedTooLarge;

    private ChunkingActor(
            ActorContext<Object> context,
            TimerScheduler<Object> timers,
            long capacityBytes,
            Consumer<QueuedMessage> onDone,
            BiConsumer<String, Address> onIncoming) {
        super(context);
        context.setLoggerName(ChunkingActor.class);
        Config config = context.getSystem().settings().config();
        this.timers = timers;
        this.resolver = ActorRefResolver.get(context.getSystem());
        this.codec = KryoCodec.get(context.getSystem());
        this.maxUnchunkedBytes = LargeMessages.maxUnchunkedBytes(config);
        this.chunkBytes = MessageRoom.atMost(CHUNK_BYTES, config);
        this.onDone = onDone;
        this.onIncoming = onIncoming;
        this.reassembler = new Reassembler(capacityBytes, RECEIVE_TIMEOUT_NANOS);
        this.urgentReassembler = new Reassembler(capacityBytes, RECEIVE_TIMEOUT_NANOS);
    }

    /**
     * Creates the behavior.
     *
     * @param capacityBytes the maximum total size of messages being reassembled, for urgent and normal messages each
     * @param onDone receives each message that was delivered or dropped
     * @param onIncoming receives the recipient and the sender's address of each incoming chunk
     */
    static Behavior<Object> create(
            long capacityBytes, Consumer<QueuedMessage> onDone, BiConsumer<String, Address> onIncoming) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new ChunkingActor(context, timers, capacityBytes, onDone, onIncoming)));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Chunk.class, handledBy(this::onChunk))
                .onMessage(Ack.class, handledBy(this::onAck))
                .onMessage(QueuedMessage.class, handledBy(this::onQueued))
                .onMessageEquals(Tick.INSTANCE, this::onTick)
                .build();
    }

    private <M> org.apache.pekko.japi.function.Function<M, Behavior<Object>> handledBy(Consumer<M> handler) {
        return message -> {
            handler.accept(message);
            return this;
        };
    }

    /** Uses a selection, because the name is the same in every system and a selection also reaches a restarted one. */
    private ActorSelection peerActorOf(Address system) {
        return Adapter.toClassic(getContext())
                .actorSelection(new RootActorPath(system, "/").child("system").child(NAME));
    }

    private void tell(ActorSelection peer, Object message) {
        peer.tell(message, Adapter.toClassic(getContext().getSelf()));
    }

    private void onQueued(QueuedMessage queued) {
        Address system = queued.to().path().address();
        PeerQueue queue = queues.computeIfAbsent(
                new QueueKey(system, queued.isUrgent()), _ -> new PeerQueue(peerActorOf(system)));
        if (queue.add(queued)) {
            startNext(queue);
        } else {
            onDone.accept(queued);
        }
        keepTicking();
    }

    /**
     * Starts the next transfer, unless one is in progress. A message that fits into a frame was queued only to preserve
     * the order.
     */
    private void startNext(PeerQueue queue) {
        for (QueuedMessage next = queue.next(); next != null; next = queue.next()) {
            if (next.lengthBytes() <= maxUnchunkedBytes) {
                next.to().tell(next.message());
                onDone.accept(next);
            } else {
                startTransfer(queue, next);
            }
        }
    }

    private void startTransfer(PeerQueue queue, QueuedMessage queued) {
        try {
            byte[] bytes = codec.toBytes(queued.message());
            OutgoingTransfer progress = new OutgoingTransfer(bytes.length, chunkBytes, MAX_CHUNKS_IN_FLIGHT);
            long number = nextNumber++;
            String to = resolver.toSerializationFormat(queued.to());
            PeerQueue.ActiveTransfer transfer =
                    new PeerQueue.ActiveTransfer(queued, number, to, codec.idOf(queued.message()), bytes, progress);
            queue.start(transfer, System.nanoTime());
            byNumber.put(number, queue);
            send(queue, transfer, progress.probe());
        } catch (KryoSerializationException e) {
            getContext().getLog().error("Cannot serialize a message of {} bytes", queued.lengthBytes(), e);
            onDone.accept(queued);
        }
    }

    private void send(PeerQueue queue, PeerQueue.ActiveTransfer transfer, OutgoingTransfer.Range part) {
        byte[] bytes = Arrays.copyOfRange(transfer.bytes(), part.offset(), part.offset() + part.lengthBytes());
        tell(
                queue.peer(),
                new Chunk(
                        getContext().getSelf(),
                        transfer.number(),
                        transfer.to(),
                        transfer.queued().isUrgent(),
                        transfer.type(),
                        transfer.bytes().length,
                        part.offset(),
                        bytes));
    }

    private void onAck(Ack ack) {
        PeerQueue queue = byNumber.get(ack.number());
        PeerQueue.ActiveTransfer transfer = queue == null ? null : queue.active();
        if (queue == null || transfer == null) {
            return; // The transfer has already ended.
        }
        queue.onAck(transfer.progress().onAck(ack.upTo()), System.nanoTime());
        if (transfer.progress().isComplete() || ack.upTo() == Ack.UNKNOWN) {
            byNumber.remove(transfer.number());
            queue.finish();
            onDone.accept(transfer.queued());
            startNext(queue);
        } else {
            transfer.progress().next().forEach(part -> send(queue, transfer, part));
        }
    }

    private void onChunk(Chunk chunk) {
        Reassembler target = chunk.isUrgent() ? urgentReassembler : reassembler;
        int upTo = isTooLarge(chunk)
                ? Ack.UNKNOWN
                : target.accept(chunk, System.nanoTime(), whole -> deliver(chunk, whole));
        chunk.from().tell(new Ack(chunk.number(), upTo));
        if (upTo != Ack.UNKNOWN) {
            onIncoming.accept(chunk.to(), chunk.from().path().address());
        }
        keepTicking();
    }

    /**
     * Returns whether the message exceeds this node's size limit. Logs it only once, because the sender may retry
     * indefinitely.
     */
    private boolean isTooLarge(Chunk chunk) {
        int maxBytes = codec.limits().maxMessageBytes();
        boolean isTooLarge = chunk.totalBytes() > maxBytes;
        if (isTooLarge && !hasLoggedTooLarge) {
            hasLoggedTooLarge = true;
            getContext()
                    .getLog()
                    .error(
                            "Rejected a message of {} bytes for {}: it exceeds {} = {}. This node may be unable to follow its groups: set the limit to the value of the other nodes, and restart this one.",
                            chunk.totalBytes(),
                            chunk.to(),
                            MessageRoom.MESSAGE_SIZE,
                            maxBytes);
        }
        return isTooLarge;
    }

    private void deliver(Chunk last, byte[] whole) {
        try {
            Object message = codec.fromBytes(last.type(), whole, 0, whole.length);
            resolver.resolveActorRef(last.to()).tell(message);
        } catch (KryoSerializationException e) {
            getContext().getLog().error("Cannot deserialize a message of {} bytes for {}", whole.length, last.to(), e);
        }
    }

    private void keepTicking() {
        if (!timers.isTimerActive(Tick.INSTANCE)
                && !(queues.isEmpty() && reassembler.isEmpty() && urgentReassembler.isEmpty())) {
            timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
        }
    }

    /** Probes stalled transfers, and drops the messages for peers that have been unresponsive for too long. */
    private Behavior<Object> onTick() {
        long now = System.nanoTime();
        reassembler.evictIdle(now);
        urgentReassembler.evictIdle(now);
        for (PeerQueue queue : queues.values()) {
            PeerQueue.ActiveTransfer transfer = queue.active();
            if (transfer != null && queue.isUnresponsiveFor(SEND_TIMEOUT_NANOS, now)) {
                byNumber.remove(transfer.number());
                queue.clear().forEach(onDone);
            } else if (transfer != null && queue.isStalledFor(INTERVAL.toNanos(), now)) {
                send(queue, transfer, transfer.progress().probe());
            }
        }
        queues.values().removeIf(PeerQueue::isEmpty);
        keepTicking();
        return this;
    }
}
