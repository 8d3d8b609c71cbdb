package org.uitto.entity.importing;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.ImportAnswer;

/**
 * One pass over all entities of a type in the old store.
 *
 * @param isLast whether the old application has stopped, so that timers start
 */
record ImportRun(ActorSystem<?> system, ImportTarget target, ImportPlan plan, ImportProgress progress, boolean isLast) {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    CompletionStage<ImportOutcome> start(ImportSource source) {
        Cancellable reporting = system.scheduler()
                .scheduleAtFixedRate(
                        PROGRESS_INTERVAL,
                        PROGRESS_INTERVAL,
                        () -> plan.progress.accept(progress.outcome()),
                        system.executionContext());
        return source.entityIds()
                .thenCompose(ids -> CompletionStageConverter.of(
                        system,
                        Source.from(ids)
                                .mapAsyncUnordered(plan.parallelism, id -> transfer(source, id))
                                .runWith(Sink.ignore(), system)))
                .whenComplete((_, _) -> reporting.cancel())
                .thenApply(_ -> progress.outcome());
    }

    private CompletionStage<Done> transfer(ImportSource source, String entityId) {
        return CompletableFuture.completedFuture(entityId)
                .thenCompose(source::transfer)
                .handle((_, failure) -> {
                    if (failure == null) {
                        progress.complete();
                    } else if (StageFailures.causeOf(failure) instanceof RunFailedException fatal) {
                        throw fatal;
                    } else {
                        progress.skipped(plan.source + entityId, reason(StageFailures.causeOf(failure)));
                    }
                    return Done.getInstance();
                });
    }

    /** Returns how far an entity has been imported, and whether it accepts more. */
    CompletionStage<ImportAnswer> position(String entityId) {
        return ask(entityId, new ImportBatch(0, List.of(), false));
    }

    /** Sends a batch. Fails with an {@link EntitySkippedException} if the entity does not accept it. */
    CompletionStage<Done> send(String entityId, ImportBatch batch) {
        return ask(entityId, batch).thenApply(reply -> {
            if (reply.upTo() != batch.upTo()) {
                throw new EntitySkippedException(
                        reply.refusal().orElse("Another import of this entity is running concurrently."));
            }
            return Done.getInstance();
        });
    }

    private CompletionStage<ImportAnswer> ask(String entityId, ImportBatch batch) {
        return target.ask(replyTo ->
                new Import<>(entityId, plan.source, batch.after(), batch.events(), batch.isEnd() && isLast, replyTo));
    }

    private static String reason(Throwable cause) {
        return cause instanceof EntitySkippedException || cause instanceof MissingEventsException
                ? String.valueOf(cause.getMessage())
                : cause.toString();
    }
}
