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
import org.uitto.pieces.PieceMessage.Heard;
import org.uitto.pieces.PieceMessage.Piece;

/**
 * Cuts what is too large for a message into pieces for the hub of another system, and puts together what comes from there. To each system one
 * urgent message goes at a time, and one of all others, a few pieces of it under way. Like remoting itself it may lose messages, and leaves
 * nothing behind of those; whoever sends them sends them again.
 */
final class ChunkingActor extends AbstractBehavior<Object> {
    /** Its name in each system. */
    static final String NAME = "uitto-pieces";

    /** Urgent messages and others don't wait for each other. */
    private record Way(Address system, boolean isUrgent) {}

    private enum Tick implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private static final int PIECE_BYTES = 64 * 1024;
    private static final int PIECES_UNDER_WAY = 4;
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final long GIVE_UP_AFTER_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long FORGET_AFTER_NANOS = Duration.ofSeconds(15).toNanos();

    private final TimerScheduler<Object> timers;
    private final ActorRefResolver resolver;
    private final KryoCodec codec;
    private final int wholeBytes;
    private final int pieceBytes;
    private final Consumer<QueuedMessage> over;
    private final BiConsumer<String, Address> comes;
    private final Reassembler arrivals;
    private final Reassembler urgentArrivals;
    private final Map<Way, PeerQueue> lanes = new HashMap<>();
    private final Map<Long, PeerQueue> byNumber = new HashMap<>();
    private long nextNumber = 1;
    private boolean hasToldOfTooLarge;

    private ChunkingActor(
            ActorContext<Object> context,
            TimerScheduler<Object> timers,
            long roomBytes,
            Consumer<QueuedMessage> over,
            BiConsumer<String, Address> comes) {
        super(context);
        Config config = context.getSystem().settings().config();
        this.timers = timers;
        this.resolver = ActorRefResolver.get(context.getSystem());
        this.codec = KryoCodec.get(context.getSystem());
        this.wholeBytes = LargeMessages.wholeBytes(config);
        this.pieceBytes = MessageRoom.atMost(PIECE_BYTES, config);
        this.over = over;
        this.comes = comes;
        this.arrivals = new Reassembler(roomBytes, FORGET_AFTER_NANOS);
        this.urgentArrivals = new Reassembler(roomBytes, FORGET_AFTER_NANOS);
    }

    /**
     * @param roomBytes how much may be put together here at a time, and as much of urgent messages
     * @param over is told what has arrived or is given up
     * @param comes is told for whom each piece is, and from where
     */
    static Behavior<Object> create(long roomBytes, Consumer<QueuedMessage> over, BiConsumer<String, Address> comes) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new ChunkingActor(context, timers, roomBytes, over, comes)));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Piece.class, stays(this::onPiece))
                .onMessage(Heard.class, stays(this::onHeard))
                .onMessage(QueuedMessage.class, stays(this::onSending))
                .onMessageEquals(Tick.INSTANCE, this::onTick)
                .build();
    }

    private <M> org.apache.pekko.japi.function.Function<M, Behavior<Object>> stays(Consumer<M> handler) {
        return message -> {
            handler.accept(message);
            return this;
        };
    }

    /** By selection: it has the same name in each process, and also one that has started anew is reached. */
    private ActorSelection hubOf(Address system) {
        return Adapter.toClassic(getContext())
                .actorSelection(new RootActorPath(system, "/").child("system").child(NAME));
    }

    private void tell(ActorSelection hub, Object message) {
        hub.tell(message, Adapter.toClassic(getContext().getSelf()));
    }

    private void onSending(QueuedMessage sending) {
        Address system = sending.to().path().address();
        PeerQueue lane =
                lanes.computeIfAbsent(new Way(system, sending.isUrgent()), added -> new PeerQueue(hubOf(system)));
        if (lane.add(sending)) {
            goOn(lane);
        } else {
            over.accept(sending);
        }
        keepTicking();
    }

    /** Begins with the next message, if none has its turn. What fits into a message waited only for what was before it. */
    private void goOn(PeerQueue lane) {
        for (QueuedMessage next = lane.next(); next != null; next = lane.next()) {
            if (next.lengthBytes() <= wholeBytes) {
                next.to().tell(next.message());
                over.accept(next);
            } else {
                begin(lane, next);
            }
        }
    }

    private void begin(PeerQueue lane, QueuedMessage sending) {
        try {
            byte[] bytes = codec.toBytes(sending.message());
            OutgoingTransfer course = new OutgoingTransfer(bytes.length, pieceBytes, PIECES_UNDER_WAY);
            long number = nextNumber++;
            String to = resolver.toSerializationFormat(sending.to());
            PeerQueue.Load load = new PeerQueue.Load(sending, number, to, codec.idOf(sending.message()), bytes, course);
            lane.begin(load, System.nanoTime());
            byNumber.put(number, lane);
            send(lane, load, course.question());
        } catch (KryoSerializationException e) {
            getContext().getLog().error("A message of {} bytes can't be sent", sending.lengthBytes(), e);
            over.accept(sending);
        }
    }

    private void send(PeerQueue lane, PeerQueue.Load load, OutgoingTransfer.Part part) {
        byte[] bytes = Arrays.copyOfRange(load.bytes(), part.offset(), part.offset() + part.lengthBytes());
        tell(
                lane.hub(),
                new Piece(
                        getContext().getSelf(),
                        load.number(),
                        load.to(),
                        load.sending().isUrgent(),
                        load.type(),
                        load.bytes().length,
                        part.offset(),
                        bytes));
    }

    private void onHeard(Heard heard) {
        PeerQueue lane = byNumber.get(heard.number());
        PeerQueue.Load load = lane == null ? null : lane.load();
        if (lane == null || load == null) {
            return; // It is over.
        }
        lane.heard(load.course().heard(heard.upTo()), System.nanoTime());
        if (load.course().hasArrived() || heard.upTo() == Heard.UNKNOWN) {
            byNumber.remove(load.number());
            lane.end();
            over.accept(load.sending());
            goOn(lane);
        } else {
            load.course().next().forEach(part -> send(lane, load, part));
        }
    }

    private void onPiece(Piece piece) {
        Reassembler room = piece.isUrgent() ? urgentArrivals : arrivals;
        int upTo =
                isTooLarge(piece) ? Heard.UNKNOWN : room.take(piece, System.nanoTime(), whole -> deliver(piece, whole));
        piece.from().tell(new Heard(piece.number(), upTo));
        if (upTo != Heard.UNKNOWN) {
            comes.accept(piece.to(), piece.from().path().address());
        }
        keepTicking();
    }

    /** Whether it could not be read here. Its sender may try again for ever: the log says it once. */
    private boolean isTooLarge(Piece piece) {
        int mostBytes = codec.limits().maxMessageBytes();
        boolean isTooLarge = piece.totalBytes() > mostBytes;
        if (isTooLarge && !hasToldOfTooLarge) {
            hasToldOfTooLarge = true;
            getContext()
                    .getLog()
                    .error(
                            "A message of {} bytes for {} is refused: {} = {} allows no such. A node can't follow its groups then: set it to what"
                                    + " the others have, and start this one again.",
                            piece.totalBytes(),
                            piece.to(),
                            MessageRoom.MESSAGE_SIZE,
                            mostBytes);
        }
        return isTooLarge;
    }

    private void deliver(Piece last, byte[] whole) {
        try {
            Object message = codec.fromBytes(last.type(), whole, 0, whole.length);
            resolver.resolveActorRef(last.to()).tell(message);
        } catch (KryoSerializationException e) {
            getContext().getLog().error("A message of {} bytes for {} can't be read", whole.length, last.to(), e);
        }
    }

    private void keepTicking() {
        if (!timers.isTimerActive(Tick.INSTANCE)
                && !(lanes.isEmpty() && arrivals.isEmpty() && urgentArrivals.isEmpty())) {
            timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
        }
    }

    /** Asks those that don't answer how far they are, and gives up on who is silent for too long. */
    private Behavior<Object> onTick() {
        long now = System.nanoTime();
        arrivals.forgetSilent(now);
        urgentArrivals.forgetSilent(now);
        for (PeerQueue lane : lanes.values()) {
            PeerQueue.Load load = lane.load();
            if (load != null && lane.isSilentFor(GIVE_UP_AFTER_NANOS, now)) {
                byNumber.remove(load.number());
                lane.clear().forEach(over);
            } else if (load != null && lane.standsStillFor(INTERVAL.toNanos(), now)) {
                send(lane, load, load.course().question());
            }
        }
        lanes.values().removeIf(PeerQueue::isEmpty);
        keepTicking();
        return this;
    }
}
