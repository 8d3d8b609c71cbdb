package org.uitto.role.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Throttles the startup of a node's groups; one instance per node. When thousands of groups recover their logs and
 * start elections at once, votes time out and no group gets a stable leader.
 *
 * <p>It runs on the dispatcher of remoting, because it receives a message for each leader query. Behind the actors of
 * all groups, it would read its requests too late.
 */
public final class StartPermitter extends AbstractBehavior<StartPermitter.Message> {
    /** The protocol of this actor. */
    public sealed interface Message extends NoSerializationVerificationNeeded {}

    /** {@code raft} requests a {@link RaftInput.StartPermit}. */
    record RequestPermit(ActorRef<RaftInput> raft) implements Message {}

    /** A peer has sent {@code raft} a message, so its group has started on that node. */
    record PeerContacted(ActorRef<RaftInput> raft) implements Message {}

    /** A client is waiting for the group whose Raft actor is at {@code raft}. */
    public record ClientWaiting(ActorPath raft) implements Message {}

    /** {@code raft} has entered a new term, and knows no leader of it yet. */
    record ElectionStarted(ActorRef<RaftInput> raft) implements Message {}

    /** {@code raft} has found a leader, or has halted or stopped. */
    record StartFinished(ActorRef<RaftInput> raft) implements Message {}

    /** Runs tasks behind the work of the node's groups, so that they are late if that work is. Thread-safe. */
    public interface LoadProbe {
        /** Runs {@code task} on the dispatcher of the Raft actors, after {@code delay}. */
        void scheduleBehindRaft(Duration delay, Runnable task);

        /** Passes {@code task} through the same queues as a message from a Raft actor to its replica. */
        void runBehindReplicas(Runnable task);
    }

    private enum ReplicasReached implements Message, DeadLetterSuppression {
        INSTANCE
    }

    private enum Tick implements Message, DeadLetterSuppression {
        INSTANCE
    }

    private static final Duration INTERVAL = Duration.ofMillis(50);
    /** The timer delay that indicates overload. Votes and heartbeats tolerate several times as much. */
    private static final Duration OVERLOAD_DELAY = Duration.ofMillis(100);

    private static final int INITIAL_PER_PROCESSOR = 16;
    private static final int MAX_PER_PROCESSOR = 128;

    private final LoadProbe probe;
    private final LongSupplier clock;
    private final StartQueue<ActorRef<RaftInput>> queue;

    /**
     * Keyed by the path as a string: Pekko's hash code of a path uses only its last element, which is the same for all.
     */
    private final Map<String, ActorRef<RaftInput>> waiting = new HashMap<>();

    /** Read by the running replicas, which report their elections only while it is set. */
    private final AtomicBoolean hasWaiting = new AtomicBoolean();

    private long lastTickNanos;
    private boolean isTicking;

    private StartPermitter(
            ActorContext<Message> context,
            LoadProbe probe,
            int processors,
            Duration permitTimeout,
            LongSupplier clock) {
        super(context);

        this.probe = probe;
        this.clock = clock;
        this.queue = new StartQueue<>(
                INITIAL_PER_PROCESSOR * processors, MAX_PER_PROCESSOR * processors, permitTimeout.toNanos());
    }

    /**
     * Creates the permitter of a node.
     *
     * @param permitTimeout the time after which a group without a leader or an election gives up its permit
     * @param clock monotonic nanoseconds
     */
    public static Behavior<Message> create(
            LoadProbe probe, int processors, Duration permitTimeout, LongSupplier clock) {
        return Behaviors.setup(context -> new StartPermitter(context, probe, processors, permitTimeout, clock));
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder().onAnyMessage(this::onMessage).build();
    }

    private Behavior<Message> onMessage(Message message) {
        return switch (message) {
            case RequestPermit(var raft) -> {
                getContext().watchWith(raft, new StartFinished(raft));
                queue.add(raft);
                waiting.put(raft.path().toString(), raft);
                yield grantPermits();
            }
            case PeerContacted(var raft) -> {
                queue.onPeerContact(raft);
                yield this;
            }
            case ClientWaiting(var raft) -> {
                Optional.ofNullable(waiting.get(raft.toString())).ifPresent(queue::onClientDemand);
                yield this;
            }
            case ElectionStarted(var raft) -> {
                queue.onElection(raft, clock.getAsLong());
                yield this;
            }
            case StartFinished(var raft) -> {
                queue.onFinished(raft, clock.getAsLong());
                waiting.remove(raft.path().toString(), raft);
                yield grantPermits();
            }
            case ReplicasReached _ -> {
                queue.onReplicaProbeFinished();
                yield grantPermits();
            }
            case Tick _ -> onTick();
        };
    }

    private Behavior<Message> grantPermits() {
        for (ActorRef<RaftInput> raft : queue.next(clock.getAsLong())) {
            waiting.remove(raft.path().toString());
            raft.tell(new RaftInput.StartPermit(hasWaiting::get));
        }
        hasWaiting.set(queue.hasWaiting());
        if (queue.hasWaiting() && !isTicking) {
            isTicking = true;
            scheduleTick();
        }
        return this;
    }

    private void scheduleTick() {
        lastTickNanos = clock.getAsLong();
        ActorRef<Message> self = getContext().getSelf();
        probe.scheduleBehindRaft(INTERVAL, () -> self.tell(Tick.INSTANCE));
        if (queue.tryBeginReplicaProbe(lastTickNanos)) {
            probe.runBehindReplicas(() -> self.tell(ReplicasReached.INSTANCE));
        }
    }

    private Behavior<Message> onTick() {
        long lateNanos = clock.getAsLong() - lastTickNanos - INTERVAL.toNanos();
        if (lateNanos >= OVERLOAD_DELAY.toNanos()) {
            queue.onOverload(lateNanos);
        }
        // Only now is it known how much of the elapsed time was overload, which does not count.
        queue.expire(clock.getAsLong());
        isTicking = queue.hasWaiting();
        if (isTicking) {
            scheduleTick();
        }
        return grantPermits();
    }
}
