package org.uitto.entity.importing;

import com.typesafe.config.Config;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;

/** Collects the ids of the entities to import, and reports when the list may be incomplete. One step runs at a time. */
final class EntityIdCollector {
    private final ImportPlan plan;
    private final Set<String> found = new LinkedHashSet<>();

    /** A persistence id without the prefix, for the error message if none has it. */
    private @Nullable String other;

    private EntityIdCollector(ImportPlan plan) {
        this.plan = plan;
    }

    /** Returns the ids that the plugins know or the user has listed. */
    static CompletionStage<List<String>> of(
            ActorSystem<?> system,
            SourceJournal journal,
            SourceSnapshots snapshots,
            ImportPlan plan,
            ImportProgress progress) {
        Config config = system.settings().config();
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        EntityIdCollector ids = new EntityIdCollector(plan);
        boolean isJdbc = JdbcTables.isJdbc(config, journal.plugin());
        CompletionStage<?> listed = isJdbc
                ? CompletableFuture.runAsync(
                        () -> JdbcTables.listJournal(system.classicSystem(), journal.plugin(), ids::add), blocking)
                : CompletionStageConverter.of(system, journal.persistenceIds().runWith(Sink.foreach(ids::add), system))
                        .exceptionally(failure -> {
                            throw SourcePlugins.unavailable(journal.plugin(), failure);
                        });
        return listed.thenApplyAsync(
                done -> {
                    snapshots
                            .plugin()
                            .filter(store -> JdbcTables.isJdbc(config, store))
                            .ifPresent(store -> JdbcTables.listSnapshots(system.classicSystem(), store, ids::add));
                    return ids.checked(journal.plugin(), isJdbc, progress);
                },
                blocking);
    }

    private void add(String persistenceId) {
        if (persistenceId.startsWith(plan.source)) {
            found.add(persistenceId.substring(plan.source.length()));
        } else {
            other = persistenceId;
        }
    }

    private List<String> checked(String plugin, boolean isExhaustive, ImportProgress progress) {
        if (plan.entityIds != null) {
            found.addAll(plan.entityIds);
        }
        Long expected = plan.expectedCount;
        if (found.isEmpty() && other != null) {
            throw new IllegalArgumentException("No persistence id in the journal starts with \"" + plan.source
                    + "\"; one example is \"" + other + "\". Set the prefix with EntityImport.withPrefix.");
        } else if (expected != null) {
            if (expected != found.size()) {
                progress.unlisted(Math.max(0, expected - found.size()));
                progress.warn(expected + " entities were expected, but " + found.size()
                        + " were found. Correct the count, or name missing entities with withEntityIds.");
            }
        } else if (found.isEmpty()) {
            progress.warn(plugin + " has no persistence ids. Check that it is configured for the old database.");
        } else if (!isExhaustive && plan.entityIds == null) {
            progress.warn(plugin + " may not list entities whose events were all deleted."
                    + " Name them with withEntityIds, or verify the total with withExpectedCount.");
        }
        return List.copyOf(found);
    }
}
