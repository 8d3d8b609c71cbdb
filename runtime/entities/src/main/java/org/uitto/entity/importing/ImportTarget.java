package org.uitto.entity.importing;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityIdSource;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.ReplicationException.MemoryLimitReached;
import org.uitto.replicated.ReplicationException.Rejected;

/**
 * Sends import commands to the entities of a type. Retries failed requests, which is safe because the commands are
 * idempotent. Thread-safe.
 */
final class ImportTarget {
    /** The time for which a request is retried, for example during a failover or a rolling restart, before the run fails. */
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final ActorSystem<?> system;
    private final EntityTypeKey<?> key;

    private ImportTarget(ActorSystem<?> system, EntityTypeKey<?> key) {
        this.system = system;
        this.key = key;
    }

    /** Longer than the proxy's own timeout, so that its more specific error arrives first. */
    private static Duration timeout(ActorSystem<?> system) {
        return system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5);
    }

    static CompletionStage<ImportTarget> of(ActorSystem<?> system, EntityTypeKey<?> key) {
        ImportTarget target = new ImportTarget(system, key);
        return withRetries(system, target::layout, System.nanoTime()).thenApply(_ -> target);
    }

    private CompletionStage<GroupLayout> layout() {
        return EntitySplitting.of(system).knownLayout(key, timeout(system));
    }

    /**
     * Sends a command to an entity.
     *
     * @param command creates the command from the reply-to reference
     * @return fails with an {@link EntitySkippedException} if the command is rejected, and with a
     *     {@link RunFailedException} if the retries time out
     */
    CompletionStage<ImportAnswer> ask(Function<ActorRef<ImportAnswer>, EntityCommand<Object>> command) {
        // The first attempt throws for an invalid id, which must not be retried. The layout is cached by now.
        return layout().thenCompose(_ -> {
            ActorRef<Object> router = ClusterSharding.get(system).routerOf(key).unsafeUpcast();
            return withRetries(
                    system,
                    () -> CompletionStageConverter.of(
                            system,
                            AskPattern.<Object, ImportAnswer>ask(
                                    router, command::apply, timeout(system), system.scheduler())),
                    System.nanoTime());
        });
    }

    /** Deletes an entity and its import position. */
    CompletionStage<Done> forget(String entityId) {
        return ask(replyTo -> new EntityCommand.ForgetImport<>(entityId, replyTo))
                .thenApply(_ -> Done.getInstance());
    }

    /** Returns the ids of the entities that exist. */
    Source<String, NotUsed> entityIds() {
        return EntityIdSource.of(
                Optional.empty(),
                (after, limit) -> withRetries(
                        system,
                        () -> ClusterSharding.get(system).entityIds(key, after, limit, timeout(system)),
                        System.nanoTime()));
    }

    private static <T> CompletionStage<T> withRetries(
            ActorSystem<?> system, Supplier<CompletionStage<T>> request, long startNanos) {
        return request.get()
                .handle((reply, failure) -> failure == null
                        ? CompletableFuture.completedFuture(reply)
                        : retry(system, request, startNanos, StageFailures.causeOf(failure)))
                .thenCompose(next -> next);
    }

    private static <T> CompletionStage<T> retry(
            ActorSystem<?> system, Supplier<CompletionStage<T>> request, long startNanos, Throwable failure) {
        if (failure instanceof MemoryLimitReached) { // It would be the same for all further entities.
            return CompletableFuture.failedFuture(new RunFailedException(failure));
        } else if (failure instanceof Rejected && !(failure instanceof ReplicationException.UniqueUnavailable)) {
            return CompletableFuture.failedFuture(new EntitySkippedException(String.valueOf(failure.getMessage())));
        } else if (System.nanoTime() - startNanos > RETRY_TIMEOUT.toNanos()) {
            return CompletableFuture.failedFuture(new RunFailedException(failure));
        }
        return CompletionStageConverter.after(system, RETRY_DELAY)
                .thenCompose(_ -> withRetries(system, request, startNanos));
    }
}
