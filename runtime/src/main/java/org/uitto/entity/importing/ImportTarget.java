package org.uitto.entity.importing;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.uitto.Raft;
import org.uitto.concurrent.internal.Stages;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ImportAnswer;
import org.uitto.replicated.ReplicationException.Rejected;

/**
 * The entities of a type, as an import reaches them. What nobody answers is said again: to hear the same twice changes nothing. Thread-safe.
 */
final class ImportTarget {
    /** How long nobody may answer, in a failover or a rolling restart: then the run ends. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final ActorSystem<?> system;
    private final EntityTypeKey<?> key;

    /** The groups of the type by their first slots. */
    private final TreeMap<Integer, ActorRef<Object>> groups = new TreeMap<>();

    private ImportTarget(ActorSystem<?> system, EntityTypeKey<?> key, List<EntityGroup> groups) {
        this.system = system;
        this.key = key;
        Raft raft = Raft.get(system);
        groups.forEach(group -> this.groups.put(group.minSlice(), raft.ref(Object.class, group.name())));
    }

    /** Longer than it takes a proxy to say what is wrong. */
    private static Duration timeout(ActorSystem<?> system) {
        return system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5);
    }

    static CompletionStage<ImportTarget> of(ActorSystem<?> system, EntityTypeKey<?> key) {
        return untilAnswered(system, () -> ClusterSharding.get(system).groups(key, timeout(system)), System.nanoTime())
                .thenApply(groups -> new ImportTarget(system, key, groups));
    }

    /**
     * Tells an entity something.
     *
     * @param command makes the command, given whom it is to have answered
     * @return fails with a {@link EntitySkippedException} if the entity can't be told that, and with a {@link RunFailedException} if nobody answers
     */
    CompletionStage<ImportAnswer> ask(
            String entityId, Function<ActorRef<ImportAnswer>, EntityCommand<Object>> command) {
        ActorRef<Object> group = groups.floorEntry(key.slotOf(entityId)).getValue();
        return untilAnswered(
                system,
                () -> Stages.of(system, AskPattern.ask(group, command::apply, timeout(system), system.scheduler())),
                System.nanoTime());
    }

    private static <T> CompletionStage<T> untilAnswered(
            ActorSystem<?> system, Supplier<CompletionStage<T>> question, long beganNanos) {
        return question.get()
                .handle((answer, failure) -> failure == null
                        ? CompletableFuture.completedFuture(answer)
                        : again(system, question, beganNanos, causeOf(failure)))
                .thenCompose(next -> next);
    }

    private static <T> CompletionStage<T> again(
            ActorSystem<?> system, Supplier<CompletionStage<T>> question, long beganNanos, Throwable failure) {
        if (failure instanceof Rejected) {
            return CompletableFuture.failedFuture(new EntitySkippedException(String.valueOf(failure.getMessage())));
        } else if (System.nanoTime() - beganNanos > PATIENCE.toNanos()) {
            return CompletableFuture.failedFuture(new RunFailedException(failure));
        }
        return Stages.after(system, PAUSE).thenCompose(paused -> untilAnswered(system, question, beganNanos));
    }

    static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? causeOf(failure.getCause())
                : failure;
    }
}
