package org.uitto.entity.importing;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;

/** Reads the durable state store of the old application. */
final class SourceStates {
    private static final int PAGE_IDS = 50_000;

    /** A persistence id that has no state. */
    private static final String PROBE = "uitto-import-probe";

    private final ActorSystem<?> system;
    private final String plugin;
    private final DurableStateStore<?> store;
    private final boolean isJdbc;

    /** @throws ConfigurationException if {@code plugin} is not a durable state store, or cannot do what {@code plan} needs */
    SourceStates(ActorSystem<?> system, String plugin, ImportPlan plan) {
        Config config = system.settings().config();
        this.system = system;
        this.plugin = plugin;
        this.isJdbc = JdbcTables.isJdbcStateStore(config, plugin);
        this.store = SourcePlugins.<DurableStateStore<?>>start(
                system,
                plugin,
                DurableStateStoreProvider.class,
                () -> DurableStateStoreRegistry.get(system).getDurableStateStoreFor(DurableStateStore.class, plugin));
        if (!listsIds() && plan.entityIds == null) {
            throw new ConfigurationException(
                    plugin + " cannot list persistence ids. Name the entities with withEntityIds.");
        }
    }

    String plugin() {
        return plugin;
    }

    boolean isJdbc() {
        return isJdbc;
    }

    /** Returns whether all persistence ids can be listed, with {@link #persistenceIds} or from the JDBC table. */
    private boolean listsIds() {
        return isJdbc || store instanceof DurableStateStorePagedPersistenceIdsQuery;
    }

    /** Returns the persistence ids that the store lists, if it can list any. */
    Source<String, NotUsed> persistenceIds() {
        if (!(store instanceof DurableStateStorePagedPersistenceIdsQuery<?> paged)) {
            return Source.empty();
        }
        return Source.<Optional<String>, List<String>>unfoldAsync(
                        Optional.empty(),
                        after -> CompletionStageConverter.of(
                                        system,
                                        paged.currentPersistenceIds(after, PAGE_IDS)
                                                .idleTimeout(SourceJournal.TIMEOUT)
                                                .runWith(Sink.seq(), system))
                                .thenApply(page -> page.isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(Pair.create(Optional.of(page.getLast()), page))))
                .mapConcat(page -> page);
    }

    /** Loads a state. Fails with a {@link RunFailedException} if the store is unavailable. */
    CompletionStage<GetObjectResult<?>> latest(String persistenceId) {
        return CompletionStageConverter.of(
                system,
                SourcePlugins.failingRunIfUnavailable(system, plugin, load(persistenceId), load(PROBE))
                        .runWith(Sink.head(), system));
    }

    private Source<GetObjectResult<?>, ?> load(String persistenceId) {
        return Source.single(persistenceId)
                .<GetObjectResult<?>>mapAsync(
                        1,
                        id -> CompletionStageConverter.direct(store.getObject(id))
                                .thenApply(result -> result))
                .idleTimeout(SourceJournal.TIMEOUT);
    }
}
