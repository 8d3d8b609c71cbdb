package org.uitto.entity.importing;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Sink;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.OldEvent;

/** Imports entities from a durable state store. The revision of a state takes the place of a sequence number. */
final class StateImportSource implements ImportSource {
    private static final CompletionStage<Done> DONE = CompletableFuture.completedStage(Done.getInstance());

    private final ImportRun run;
    private final SourceStates states;
    private final ImportTranslator translator;

    StateImportSource(ImportRun run, SourceStates states) {
        this.run = run;
        this.states = states;
        this.translator = new ImportTranslator(run.plan());
    }

    @Override
    public CompletionStage<List<String>> entityIds() {
        EntityIdCollector ids = new EntityIdCollector(run, states.plugin());
        CompletionStage<?> listed = states.isJdbc()
                ? ids.addTable(JdbcTables::listStates, states.plugin())
                : ids.addAll(states.persistenceIds());
        return listed.thenApply(_ -> ids.checked()).thenCompose(this::withImportedEarlier);
    }

    /** Adds the entities that an earlier run imported, because a store may remove a deleted state without a trace. */
    private CompletionStage<List<String>> withImportedEarlier(List<String> listed) {
        Set<String> known = new HashSet<>(listed);
        return CompletionStageConverter.of(
                        run.system(),
                        run.target()
                                .entityIds()
                                .filter(id -> !known.contains(id))
                                .mapAsyncUnordered(
                                        run.plan().parallelism,
                                        id -> run.position(id)
                                                .thenApply(position ->
                                                        position.upTo() > 0 ? List.of(id) : List.<String>of()))
                                .mapConcat(ids -> ids)
                                .runWith(Sink.seq(), run.system()))
                .thenApply(unlisted -> {
                    List<String> all = new ArrayList<>(listed);
                    all.addAll(unlisted);
                    return all;
                });
    }

    @Override
    public CompletionStage<Done> transfer(String entityId) {
        return run.position(entityId)
                .thenCompose(position -> states.latest(run.plan().source + entityId)
                        .thenCompose(stored -> transfer(entityId, position, stored)));
    }

    private CompletionStage<Done> transfer(String entityId, ImportAnswer position, GetObjectResult<?> stored) {
        long imported = position.upTo();
        long revision = stored.revision();
        if (stored.value().isEmpty() && revision > 0 && states.isJdbc()) {
            // That plugin keeps no deleted states, and returns none if its serializer fails.
            throw new EntitySkippedException("Its state cannot be deserialized. Check that the old application's"
                    + " classes, serializers and serialization bindings are present.");
        } else if (position.refusal().isPresent()) {
            if (revision == imported && imported > 0) {
                return DONE;
            }
            throw new EntitySkippedException(position.refusal().get());
        } else if (revision < imported) {
            // Not deleted automatically: the import may have been pointed at the wrong database.
            throw new EntitySkippedException("Revision " + imported + " was imported, but " + states.plugin()
                    + " now has " + (revision == 0 ? "no state" : "revision " + revision)
                    + " for it. If the old application has deleted the state, call EntityImport.forget.");
        } else if (revision == 0) {
            throw new EntitySkippedException("It has no state in " + states.plugin() + ".");
        } else if (stored.value().isEmpty()) {
            return imported == 0 ? DONE : run.target().forget(entityId);
        } else if (revision == imported) {
            return run.isLast() ? run.send(entityId, new ImportBatch(imported, List.of(), true)) : DONE;
        }
        OldEvent state = translator.state(run.system(), revision, stored.value().get());
        return run.send(entityId, new ImportBatch(imported, List.of(state), true))
                .thenApply(done -> {
                    run.progress().imported(1);
                    return done;
                });
    }
}
