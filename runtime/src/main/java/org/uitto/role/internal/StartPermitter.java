package org.uitto.role.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Has the groups of a node begin in portions. Thousands that read their logs and stand for election at once take each other the time in
 * which votes count, and none of them gets a leader that lasts. One for each node.
 */
public final class StartPermitter extends AbstractBehavior<StartPermitter.Message> {
    /** What it hears. */
    public sealed interface Message extends NoSerializationVerificationNeeded {}

    /** {@code raft} is to begin, and waits for {@link RaftInput.StartPermit}. */
    record Waits(ActorRef<RaftInput> raft) implements Message {}

    /** Another node has said something to {@code raft}: there its group has begun. */
    record Called(ActorRef<RaftInput> raft) implements Message {}

    /** Somebody wants something of the group for which the actor at {@code raft} takes part. */
    public record Asked(ActorPath raft) implements Message {}

    /** {@code raft} knows a leader, or takes no part. */
    record Through(ActorRef<RaftInput> raft) implements Message {}

    private enum Tick implements Message {
        INSTANCE
    }

    private static final Duration INTERVAL = Duration.ofMillis(50);
    /** Votes and heartbeats bear so much, several times over. */
    private static final Duration LATE = Duration.ofMillis(100);

    private static final int FIRST_PER_PROCESSOR = 16;
    private static final int MAX_PER_PROCESSOR = 128;

    private final TimerScheduler<Message> timers;
    private final LongSupplier clock;
    private final StartQueue<ActorRef<RaftInput>> order;

    /** By their paths as text: Pekko's hash of a path knows only its last name, which is the same for all. */
    private final Map<String, ActorRef<RaftInput>> waiting = new HashMap<>();

    private long lastTickNanos;
    private boolean isTicking;

    private StartPermitter(
            ActorContext<Message> context, TimerScheduler<Message> timers, Duration patience, LongSupplier clock) {
        super(context);
        int processors = Runtime.getRuntime().availableProcessors();
        this.timers = timers;
        this.clock = clock;
        this.order =
                new StartQueue<>(FIRST_PER_PROCESSOR * processors, MAX_PER_PROCESSOR * processors, patience.toNanos());
    }

    /**
     * The turns of a node.
     *
     * @param patience after which a group that finds no leader makes way for others
     * @param clock monotonic nanoseconds
     */
    public static Behavior<Message> create(Duration patience, LongSupplier clock) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new StartPermitter(context, timers, patience, clock)));
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(Waits.class, waits -> {
                    getContext().watchWith(waits.raft(), new Through(waits.raft()));
                    order.waits(waits.raft());
                    waiting.put(waits.raft().path().toString(), waits.raft());
                    return goOn();
                })
                .onMessage(Called.class, called -> {
                    order.isCalled(called.raft());
                    return this;
                })
                .onMessage(Asked.class, asked -> {
                    Optional.ofNullable(waiting.get(asked.raft().toString())).ifPresent(order::isAsked);
                    return this;
                })
                .onMessage(Through.class, through -> {
                    order.isThrough(through.raft());
                    waiting.remove(through.raft().path().toString(), through.raft());
                    return goOn();
                })
                .onMessageEquals(Tick.INSTANCE, this::onTick)
                .build();
    }

    private Behavior<Message> goOn() {
        for (ActorRef<RaftInput> raft : order.next(clock.getAsLong())) {
            waiting.remove(raft.path().toString());
            raft.tell(RaftInput.StartPermit.INSTANCE);
        }
        if (order.isAnybodyWaiting() && !isTicking) {
            isTicking = true;
            awaitTick();
        }
        return this;
    }

    private void awaitTick() {
        lastTickNanos = clock.getAsLong();
        timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
    }

    private Behavior<Message> onTick() {
        long lateNanos = clock.getAsLong() - lastTickNanos - INTERVAL.toNanos();
        if (lateNanos >= LATE.toNanos()) {
            order.isLate(lateNanos);
        }
        isTicking = order.isAnybodyWaiting();
        if (isTicking) {
            awaitTick();
        }
        return goOn();
    }
}
