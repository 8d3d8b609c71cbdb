package org.uitto.entity.importing;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;

/**
 * Imports one entity: from its events if the journal still has all that it lacks, and otherwise from its latest snapshot and the events
 * after it. One step runs at a time.
 */
final class SingleEntityImporter {
    private static final CompletionStage<Done> DONE = CompletableFuture.completedStage(Done.getInstance());

    private final ImportRun run;
    private final String entityId;
    private final String persistenceId;
    private final SourceJournal journal;
    private final SourceSnapshots snapshots;
    private final ImportTranslator translator;
    private final ImportProgress progress;

    /** The sequence number of the last old event that the entity has. */
    private volatile long imported;

    SingleEntityImporter(EventImportSource source, String entityId) {
        this.run = source.run();
        this.entityId = entityId;
        this.persistenceId = run.plan().source + entityId;
        this.journal = source.journal();
        this.snapshots = source.snapshots();
        this.translator = source.translator();
        this.progress = run.progress();
    }

    /** Completes when the entity has everything that the old application stored for it. */
    CompletionStage<Done> start() {
        return run.position(entityId).thenCompose(position -> {
            imported = position.upTo();
            if (position.refusal().isPresent()) {
                return requireNothingNew(position.refusal().get());
            }
            return events(SourceReader.Start.AT_KNOWN_EVENT)
                    .exceptionallyCompose(failure -> StageFailures.causeOf(failure)
                                    instanceof MissingEventsException missing
                            ? snapshots.latest(persistenceId).thenCompose(found -> withoutEvents(missing, found))
                            : CompletableFuture.failedStage(failure));
        });
    }

    private CompletionStage<Done> withoutEvents(MissingEventsException missing, Optional<SelectedSnapshot> snapshot) {
        long covered = snapshot.map(found -> found.metadata().sequenceNr()).orElse(-1L);
        SourceReader.Start next = run.plan().hasGaps ? SourceReader.Start.ANYWHERE : SourceReader.Start.AFTER_SNAPSHOT;
        if (covered > imported) {
            return state(covered, snapshot.orElseThrow().snapshot()).thenCompose(_ -> events(next));
        } else if (covered == imported && covered > 0) {
            return events(next);
        } else if (covered == 0 && imported == 0) {
            throw new EntitySkippedException("Its snapshot was saved before its first event and cannot be imported."
                    + " Have the old application persist an event and save another snapshot.");
        }
        Optional<String> store = snapshots.plugin();
        if (!run.plan().hasGaps) {
            throw new EntitySkippedException(missing.getMessage() + " "
                    + store.map(plugin -> plugin + " has no snapshot that replaces the missing events.")
                            .orElse("To import its snapshot, name the old snapshot store with withSnapshotStore."));
        } else if (store.isEmpty() && run.plan().snapshotStore == null) {
            throw new EntitySkippedException(missing.getMessage()
                    + " A snapshot may replace them, so withGaps needs the old snapshot store: name it with"
                    + " withSnapshotStore. If the old application had none, pass \"" + SourceSnapshots.NO_STORE
                    + "\".");
        }
        return events(next);
    }

    private CompletionStage<Done> state(long sequenceNr, Object snapshot) {
        return send(new ImportBatch(imported, List.of(translator.state(run.system(), sequenceNr, snapshot)), false));
    }

    private CompletionStage<Done> events(SourceReader.Start start) {
        SourceReader reader = new SourceReader(run.system(), translator, entityId, imported, start);
        return CompletionStageConverter.of(
                run.system(),
                journal.events(persistenceId, reader.from())
                        .map(Optional::of)
                        .concat(Source.single(Optional.empty())) // Not after a failure: the last event may lack a part.
                        .map(next -> next.isPresent() ? reader.add(next.get()) : reader.finish())
                        .filter(batch -> !batch.events().isEmpty() || (batch.isEnd() && run.isLast()))
                        .map(batch -> new BatchWithGap(batch, reader.takeEventBeforeGap()))
                        .mapAsync(1, this::send)
                        .fold(Done.getInstance(), (_, done) -> done)
                        .runWith(Sink.head(), run.system()));
    }

    /** @param beforeGap the sequence number before a gap in the batch, or 0 */
    private record BatchWithGap(ImportBatch batch, long beforeGap) {}

    /**
     * A gap is harmless if an adapter or a rejected write caused it, but not if the old application deleted events while they were read.
     * Deletion removes a prefix, so in that case the event before the gap is gone too.
     */
    private CompletionStage<Done> send(BatchWithGap next) {
        CompletionStage<Done> checked = next.beforeGap() == 0
                ? DONE
                : CompletionStageConverter.of(
                                run.system(),
                                journal.events(persistenceId, next.beforeGap())
                                        .runWith(Sink.headOption(), run.system()))
                        .thenApply(first -> {
                            if (first.isEmpty() || first.get().sequenceNr() != next.beforeGap()) {
                                throw new MissingEventsException(
                                        "Events after " + next.beforeGap() + " were deleted while they were read.");
                            }
                            return Done.getInstance();
                        });
        return checked.thenCompose(_ -> send(next.batch())).thenApply(done -> {
            progress.imported(next.batch().events().size());
            return done;
        });
    }

    private CompletionStage<Done> send(ImportBatch batch) {
        return run.send(entityId, batch).thenApply(done -> {
            imported = batch.upTo();
            return done;
        });
    }

    /** An entity that accepts no more is still complete if neither the journal nor a snapshot has anything newer. */
    private CompletionStage<Done> requireNothingNew(String refusal) {
        long known = imported;
        if (known == 0) {
            throw new EntitySkippedException(refusal);
        }
        return CompletionStageConverter.of(
                        run.system(),
                        journal.events(persistenceId, known)
                                .map(StoredEvent::sequenceNr)
                                .takeWhile(number -> number <= known, true)
                                .runWith(Sink.lastOption(), run.system()))
                .thenCompose(last -> last.isPresent()
                        ? CompletableFuture.completedStage(last)
                        : snapshots
                                .latest(persistenceId)
                                .thenApply(found -> found.map(
                                        snapshot -> snapshot.metadata().sequenceNr())))
                .thenApply(last -> {
                    if (last.orElse(known) > known) {
                        throw new EntitySkippedException(refusal);
                    }
                    return Done.getInstance();
                });
    }
}
