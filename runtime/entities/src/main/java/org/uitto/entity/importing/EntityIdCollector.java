package org.uitto.entity.importing;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;

/** Collects the ids of the entities to import, and reports when the list may be incomplete. One step runs at a time. */
final class EntityIdCollector {
    private final ActorSystem<?> system;
    private final ImportPlan plan;
    private final ImportProgress progress;
    private final String plugin;
    private final Set<String> found = new LinkedHashSet<>();

    /** A persistence id without the prefix, for the error message if none has it. */
    private @Nullable String other;

    /** A method of {@link JdbcTables} that lists a table. */
    @FunctionalInterface
    interface Table {
        void list(org.apache.pekko.actor.ActorSystem system, String plugin, Consumer<String> ids);
    }

    /** @param plugin the read journal or the durable state store, for messages */
    EntityIdCollector(ImportRun run, String plugin) {
        this.system = run.system();
        this.plan = run.plan();
        this.progress = run.progress();
        this.plugin = plugin;
    }

    /** Adds the persistence ids in a table of {@code jdbcPlugin}. */
    CompletionStage<?> addTable(Table table, String jdbcPlugin) {
        return CompletableFuture.runAsync(
                () -> table.list(system.classicSystem(), jdbcPlugin, this::add),
                system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    /** Adds the results of a query. */
    CompletionStage<?> addAll(Source<String, ?> persistenceIds) {
        return CompletionStageConverter.of(system, persistenceIds.runWith(Sink.foreach(this::add), system))
                .exceptionally(failure -> {
                    throw SourcePlugins.unavailable(plugin, failure);
                });
    }

    private void add(String persistenceId) {
        if (persistenceId.startsWith(plan.source)) {
            found.add(persistenceId.substring(plan.source.length()));
        } else {
            other = persistenceId;
        }
    }

    /** Returns the ids that were added or that the user has listed. */
    List<String> checked() {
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
        }
        return List.copyOf(found);
    }
}
