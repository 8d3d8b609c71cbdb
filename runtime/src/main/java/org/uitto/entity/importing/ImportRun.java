package org.uitto.entity.importing;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;

/**
 * One pass over all entities of a type in the old journal.
 *
 * @param isLast whether the old application has stopped, so that timers start
 */
record ImportRun(
        ActorSystem<?> system,
        SourceJournal journal,
        SourceSnapshots snapshots,
        ImportTarget target,
        ImportPlan plan,
        boolean isLast) {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    CompletionStage<ImportOutcome> start() {
        ImportProgress progress = new ImportProgress();
        ImportTranslator translator = new ImportTranslator(plan, journal, progress);
        Cancellable reporting = system.scheduler()
                .scheduleAtFixedRate(
                        PROGRESS_INTERVAL,
                        PROGRESS_INTERVAL,
                        () -> plan.progress.accept(progress.outcome()),
                        system.executionContext());
        return EntityIdCollector.of(system, journal, snapshots, plan, progress)
                .thenCompose(ids -> CompletionStageConverter.of(
                        system,
                        Source.from(ids)
                                .mapAsyncUnordered(plan.parallelism, id -> transfer(id, translator, progress))
                                .runWith(Sink.ignore(), system)))
                .whenComplete((done, failure) -> reporting.cancel())
                .thenApply(done -> progress.outcome());
    }

    private CompletionStage<Done> transfer(String entityId, ImportTranslator translator, ImportProgress progress) {
        return CompletableFuture.completedFuture(new SingleEntityImporter(this, entityId, translator, progress))
                .thenCompose(SingleEntityImporter::start)
                .handle((done, failure) -> {
                    if (failure == null) {
                        progress.complete();
                    } else if (ImportTarget.causeOf(failure) instanceof RunFailedException fatal) {
                        throw fatal;
                    } else {
                        progress.skipped(plan.source + entityId, reason(ImportTarget.causeOf(failure)));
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
