package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.require;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Writes;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** An entity type beside {@link Cart}, with its reference model. Its one counter must survive the releases that lack the type, and all that happens to the others. */
final class AddedType {
    /** That of a cart too, whose erasure must not affect it. */
    static final String ENTITY_ID = CommandGenerator.ENTITY_IDS.getFirst();

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    record Increment(ActorRef<Total> replyTo) implements Values.Value {}

    /** The event, the state and the reply. */
    record Total(long count) implements Values.Value {}

    private static class Counter extends ReplicatedBehavior<Increment, Total, Total> {
        @Override
        protected Total emptyState() {
            return new Total(0);
        }

        @Override
        protected CommandHandler<Increment, Total, Total> commandHandler() {
            return (state, command) ->
                    Effect().persist(new Total(state.count + 1)).thenReply(command.replyTo, after -> after);
        }

        @Override
        protected EventHandler<Total, Total> eventHandler() {
            return (_, event) -> event;
        }
    }

    @KeepEvents(false)
    private static final class CounterWithoutEvents extends Counter {}

    final EntityTypeKey<Increment> key;

    private final EntityCluster cluster;
    private final boolean keepsEvents;
    private final Predicate<Release> isInRelease;
    private final Map<SimulatedProcess, SimulatedEntityType<Increment>> byProcess = new HashMap<>();
    private long sentCount;

    /** The replies in the current history. A restore or a recovery replaces the set. */
    private Set<Long> replies = new HashSet<>();

    private long acknowledged;

    /** The last event that a stream has delivered in the current history. */
    private EventOffset offset = EventOffset.NONE;

    private long streamedCount;
    private final Set<Long> streamedIndexes = new HashSet<>();

    AddedType(EntityCluster cluster, String name, boolean keepsEvents, Predicate<Release> isInRelease) {
        this.key = EntityTypeKey.create(Increment.class, name);
        this.cluster = cluster;
        this.keepsEvents = keepsEvents;
        this.isInRelease = isInRelease;
    }

    boolean isIn(SimulatedProcess process) {
        return isInRelease.test(Release.of(process.system()));
    }

    /** Returns whether the releases of all nodes have the type. */
    boolean isDeployed() {
        return cluster.nodes().stream()
                .allMatch(node ->
                        isInRelease.test(Release.of(cluster.systemOf(node).system())));
    }

    SimulatedEntityType<Increment> on(SimulatedProcess process) {
        byProcess.keySet().removeIf(each -> !each.isAlive());
        return byProcess.computeIfAbsent(
                process,
                _ -> new SimulatedEntityType<>(
                        process.raft(), Entity.of(key, _ -> keepsEvents ? new Counter() : new CounterWithoutEvents())));
    }

    /** Increments the counter, and checks the reply. */
    CompletionStage<Total> increment(SimulatedProcess sender) {
        return on(sender).<Total>ask(ENTITY_ID, Increment::new, TIMEOUT).thenApply(nextIncrement());
    }

    /** Increments the counter in a transaction, and returns the check that follows its commit. */
    Runnable increment(ActorSystem<?> system, Writes tx) {
        UnaryOperator<Total> check = nextIncrement();
        Pending<Total> reply = tx.write(ClusterSharding.get(system).entityRefFor(key, ENTITY_ID), Increment::new);
        return () -> {
            var _ = check.apply(reply.get());
        };
    }

    /** Returns false if the last stream has shown that this log entry has no event of the type. */
    boolean mayHaveEventAt(long index) {
        return !keepsEvents || !isDeployed() || streamedIndexes.contains(index);
    }

    /** Counts an increment that is being sent, and returns the check of its reply. */
    @SuppressWarnings("ReferenceEquality") // The set stands for its history.
    private UnaryOperator<Total> nextIncrement() {
        Set<Long> history = replies;
        long before = acknowledged;
        sentCount++;
        return total -> {
            if (history == replies) {
                cluster.require(
                        total.count > before && total.count <= sentCount && replies.add(total.count),
                        "An entity type has lost data, or looks empty",
                        key.name(),
                        total,
                        before);
                acknowledged = Math.max(acknowledged, total.count);
            }
            return total;
        };
    }

    /** See {@link org.uitto.laboratory.simulate.cluster.Workload#checkpoint}. */
    Runnable checkpoint() {
        long count = acknowledged;
        return () -> {
            acknowledged = count;
            replies = new HashSet<>();
            offset = EventOffset.NONE;
            streamedCount = 0;
            streamedIndexes.clear();
        };
    }

    /** Requires that a stream continues with every further event. One of a type that keeps no events may fail instead. */
    void checkStream() {
        SimulatedProcess reader = cluster.commands().process().process();
        long committedCount = acknowledged;
        boolean isComplete = cluster.retry(
                "A stream of " + key.name() + " keeps failing",
                () -> CompletionStageConverter.direct(new Events(reader.system(), reader.raft()::eventPages)
                                .currentEventsBySlices(key, 0, EntityTypeKey.SLICES - 1, offset)
                                .runForeach(this::onEvent, reader.system()))
                        .thenApply(_ -> true)
                        .exceptionallyCompose(
                                failure -> !keepsEvents && StageFailures.causeOf(failure) instanceof EventsGoneException
                                        ? CompletableFuture.completedFuture(false)
                                        : CompletableFuture.failedFuture(failure)));
        cluster.count(isComplete ? "OUTCOME: STREAM COMPLETE" : "OUTCOME: EVENTS GONE");
        require(
                !isComplete || streamedCount >= committedCount,
                "A stream lacks its last events",
                key.name(),
                streamedCount,
                committedCount);
    }

    private void onEvent(EventEnvelope<EntityEvent> envelope) {
        Object event = envelope.event() instanceof EntityEvent.Happened happened ? happened.event() : envelope.event();
        cluster.require(
                event.equals(new Total(++streamedCount)), "A stream has a gap", key.name(), event, streamedCount);
        offset = envelope.offset();
        streamedIndexes.add(offset.index());
    }
}
