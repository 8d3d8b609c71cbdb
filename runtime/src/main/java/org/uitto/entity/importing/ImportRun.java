package org.uitto.entity.importing;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.Stages;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.ImportAnswer;
import org.uitto.kryo.KryoCodec;

/** One run through all entities that an old journal has of a type. */
final class ImportRun {
    /** Asks an entity how far it is. */
    private static final Batch QUESTION = new Batch(0, List.of(), false);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    private final ActorSystem<?> system;
    private final OldJournal journal;
    private final Recipients recipients;
    private final ImportPlan plan;

    /** Whether the old application has ended: then timers begin. */
    private final boolean isLast;

    private final KryoCodec codec;
    private final int maxBytes;
    private final Tally tally = new Tally();

    /** A persistence id that is not of this type, for whoever has named none that is. */
    private final AtomicReference<@Nullable String> other = new AtomicReference<>();

    ImportRun(ActorSystem<?> system, OldJournal journal, Recipients recipients, ImportPlan plan, boolean isLast) {
        Config config = system.settings().config();
        this.system = system;
        this.journal = journal;
        this.recipients = recipients;
        this.plan = plan;
        this.isLast = isLast;
        this.codec = KryoCodec.get(system);
        this.maxBytes = (int) Math.min(
                        config.getBytes("uitto.proxy.max-command-bytes"),
                        config.getBytes("uitto.replica.max-event-bytes"))
                / 2;
    }

    /** Begins; to be called once. */
    CompletionStage<ImportOutcome> start() {
        Cancellable telling = system.scheduler()
                .scheduleAtFixedRate(
                        PROGRESS_INTERVAL,
                        PROGRESS_INTERVAL,
                        () -> plan.progress().accept(tally.outcome()),
                        system.executionContext());
        return Stages.of(
                        system,
                        journal.persistenceIds()
                                .filter(this::isWanted)
                                .mapAsyncUnordered(plan.parallelism(), this::bring)
                                .runWith(Sink.ignore(), system))
                .whenComplete((done, failure) -> telling.cancel())
                .thenApply(done -> outcome());
    }

    private boolean isWanted(String persistenceId) {
        boolean isWanted = persistenceId.startsWith(plan.source());
        if (!isWanted) {
            other.lazySet(persistenceId);
        }
        return isWanted;
    }

    private ImportOutcome outcome() {
        ImportOutcome outcome = tally.outcome();
        String found = other.get();
        if (outcome.entities() + outcome.leftOut() == 0 && found != null) {
            throw new IllegalArgumentException("No persistence id in the journal begins with \"" + plan.source()
                    + "\"; there is \"" + found + "\". EntityImport.withPrefix says with what they begin.");
        }
        return outcome;
    }

    private CompletionStage<Done> bring(String persistenceId) {
        String entityId = persistenceId.substring(plan.source().length());
        return CompletableFuture.completedFuture(QUESTION)
                .thenCompose(question -> tell(entityId, question))
                .thenCompose(standing -> standing.refusal().isEmpty()
                        ? bring(persistenceId, entityId, standing.upTo())
                        : requireNothingNew(persistenceId, standing))
                .handle((done, failure) -> {
                    if (failure == null) {
                        tally.complete();
                    } else if (Recipients.causeOf(failure) instanceof RunFailedException hopeless) {
                        throw hopeless;
                    } else {
                        tally.leftOut(persistenceId, reason(Recipients.causeOf(failure)));
                    }
                    return Done.getInstance();
                });
    }

    private static String reason(Throwable cause) {
        return cause instanceof LeftOutException ? String.valueOf(cause.getMessage()) : cause.toString();
    }

    private CompletionStage<ImportAnswer> tell(String entityId, Batch batch) {
        return recipients.ask(
                entityId,
                replyTo -> new Import<>(
                        entityId, plan.source(), batch.after(), batch.events(), batch.isEnd() && isLast, replyTo));
    }

    /** An entity that takes no more is complete all the same if there is no more. */
    private CompletionStage<Done> requireNothingNew(String persistenceId, ImportAnswer standing) {
        return Stages.of(
                        system,
                        journal.events(persistenceId, standing.upTo() + 1).runWith(Sink.headOption(), system))
                .thenApply(next -> {
                    if (next.isPresent()) {
                        throw new LeftOutException(standing.refusal().orElseThrow());
                    }
                    return Done.getInstance();
                });
    }

    private CompletionStage<Done> bring(String persistenceId, String entityId, long known) {
        OldHistory history = new OldHistory(codec, plan, entityId, known, maxBytes);
        return Stages.of(
                system,
                journal.events(persistenceId, history.from())
                        .map(Optional::of)
                        .concat(Source.single(
                                Optional.empty())) // Not after a failure: then what came last may lack a part.
                        .map(next -> next.isPresent() ? history.add(next.get()) : history.rest())
                        .filter(batch -> batch.isEnd() || !batch.events().isEmpty())
                        .mapAsync(1, batch -> bring(entityId, batch, history))
                        .runWith(Sink.ignore(), system));
    }

    private CompletionStage<Done> bring(String entityId, Batch batch, OldHistory history) {
        if (batch.isEnd()) {
            history.requireSome();
        }
        if (batch.events().isEmpty() && !isLast) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        return tell(entityId, batch).thenApply(answer -> {
            if (answer.upTo() != batch.upTo()) {
                throw new LeftOutException(answer.refusal().orElse("Another import brings it at the same time."));
            }
            tally.brought(batch.events().size());
            return Done.getInstance();
        });
    }
}
