package org.uitto.entity.importing;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.Stages;

/**
 * One run through all entities that an old journal has of a type.
 *
 * @param isLast whether the old application has stopped, so that timers start
 */
record ImportRun(
        ActorSystem<?> system,
        OldJournal journal,
        OldSnapshots snapshots,
        ImportTarget recipients,
        ImportPlan plan,
        boolean isLast) {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    CompletionStage<ImportOutcome> start() {
        Tally tally = new Tally();
        Translator translator = new Translator(plan, journal, tally);
        Cancellable reporting = system.scheduler()
                .scheduleAtFixedRate(
                        PROGRESS_INTERVAL,
                        PROGRESS_INTERVAL,
                        () -> plan.progress.accept(tally.outcome()),
                        system.executionContext());
        return EntityIds.of(system, journal, snapshots, plan, tally)
                .thenCompose(ids -> Stages.of(
                        system,
                        Source.from(ids)
                                .mapAsyncUnordered(plan.parallelism, id -> transfer(id, translator, tally))
                                .runWith(Sink.ignore(), system)))
                .whenComplete((done, failure) -> reporting.cancel())
                .thenApply(done -> tally.outcome());
    }

    private CompletionStage<Done> transfer(String entityId, Translator translator, Tally tally) {
        return CompletableFuture.completedFuture(new EntityTransfer(this, entityId, translator, tally))
                .thenCompose(EntityTransfer::start)
                .handle((done, failure) -> {
                    if (failure == null) {
                        tally.complete();
                    } else if (ImportTarget.causeOf(failure) instanceof RunFailedException fatal) {
                        throw fatal;
                    } else {
                        tally.leftOut(plan.source + entityId, reason(ImportTarget.causeOf(failure)));
                    }
                    return Done.getInstance();
                });
    }

    private static String reason(Throwable cause) {
        return cause instanceof EntitySkippedException || cause instanceof MissingEventsException
                ? String.valueOf(cause.getMessage())
                : cause.toString();
    }
}
