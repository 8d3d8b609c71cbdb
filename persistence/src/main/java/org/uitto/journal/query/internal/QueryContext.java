package org.uitto.journal.query.internal;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.SegmentJournal;

/**
 * The journal and the dispatcher of a read journal or a durable state store.
 *
 * @param writePlugin the id of the journal plugin
 * @param journal completes when that plugin has started; never fails
 * @param executor runs blocking reads
 */
record QueryContext(
        Persistence persistence, String writePlugin, CompletableFuture<JournalAccess> journal, Executor executor) {
    /** An operation that reads from the disk. */
    @FunctionalInterface
    interface Read<T> {
        T run() throws IOException;
    }

    /**
     * Reads the settings of a plugin and starts its journal.
     *
     * @param config the configuration under {@code plugin}
     * @throws ConfigurationException if the plugin does not name an embedded journal
     */
    static QueryContext of(ActorSystem system, Config config, String plugin) {
        String named = config.getString("write-plugin");
        String write = named.isEmpty() ? plugin.substring(0, Math.max(0, plugin.lastIndexOf('.'))) : named;
        Config all = system.settings().config();
        if (write.isEmpty()
                || !all.hasPath(write + ".class")
                || !all.getString(write + ".class").equals(SegmentJournal.class.getName())) {
            throw new ConfigurationException("`" + plugin + "` cannot use \"" + write
                    + "\", which is not an embedded journal. Set `" + plugin
                    + ".write-plugin` to the id of one, such as \"uitto.journal\".");
        }
        Executor executor = system.dispatchers().lookup(config.getString("dispatcher"));
        return new QueryContext(Persistence.get(system), write, JournalAccess.of(system, write), executor);
    }

    /** Runs {@code read} on the executor. */
    <T> CompletableFuture<T> blocking(Read<T> read) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return read.run();
                    } catch (IOException e) {
                        throw new UncheckedIOException("The journal `" + writePlugin + "` cannot be read: " + e, e);
                    }
                },
                executor);
    }

    /**
     * Returns the first {@code limit} ids after {@code afterId}, sorted.
     *
     * @param naming maps a persistence id of the journal to the id to list, if any
     */
    Source<String, NotUsed> ids(Function<String, Optional<String>> naming, Optional<String> afterId, long limit) {
        return Source.lazyCompletionStage(() -> unwrapFailure(journal.thenCompose(JournalAccess::store)
                        .thenCompose(store -> blocking(() -> {
                            List<String> ids = new ArrayList<>();
                            store.forEachPersistenceId((stored, _) -> naming.apply(stored)
                                    .filter(id -> afterId.isEmpty() || id.compareTo(afterId.get()) > 0)
                                    .ifPresent(ids::add));
                            return ids.stream()
                                    .sorted()
                                    .limit(Math.max(0, limit))
                                    .toList();
                        }))))
                .mapConcat(ids -> ids)
                .mapMaterializedValue(_ -> NotUsed.getInstance());
    }

    /**
     * Returns the filter for the persistence ids of an entity type in a range of slices, both inclusive.
     *
     * @throws IllegalArgumentException if the range is empty or has slices that do not exist
     */
    Predicate<String> inSlices(String entityType, int minSlice, int maxSlice) {
        if (minSlice < 0 || minSlice > maxSlice || maxSlice >= persistence.numberOfSlices()) {
            throw new IllegalArgumentException(
                    "Slices " + minSlice + " to " + maxSlice + " are not a range within 0 to "
                            + (persistence.numberOfSlices() - 1) + ". Get the ranges from sliceRanges.");
        }
        return persistenceId -> {
            int slice = persistence.sliceForPersistenceId(persistenceId);
            return slice >= minSlice
                    && slice <= maxSlice
                    && entityTypeOf(persistenceId).equals(entityType);
        };
    }

    /** Returns the part before the first {@code |}, or an empty string, as Pekko's {@code PersistenceId} does. */
    static String entityTypeOf(String persistenceId) {
        return persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
    }

    /** Returns a stage that fails with the cause itself, not with a {@link CompletionException}. */
    static <T> CompletionStage<T> unwrapFailure(CompletionStage<T> stage) {
        CompletableFuture<T> unwrapped = new CompletableFuture<>();
        stage.whenComplete((result, failure) -> {
            if (failure == null) {
                unwrapped.complete(result);
            } else {
                boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                unwrapped.completeExceptionally(isWrapped ? failure.getCause() : failure);
            }
        });
        return unwrapped;
    }
}
