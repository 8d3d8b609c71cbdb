package org.uitto.entity.importing;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshot;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.SnapshotStore;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import scala.jdk.javaapi.OptionConverters;

/** Loads snapshots from the snapshot store of the old application. */
final class SourceSnapshots {
    private static final String DEFAULT_PLUGIN = "pekko.persistence.snapshot-store.plugin";
    static final String NO_STORE = "pekko.persistence.no-snapshot-store";

    /** A persistence id that has no snapshot. */
    private static final String PROBE = "uitto-import-probe";

    private final ActorSystem<?> system;

    /** Empty if there is no store. */
    private final String plugin;

    private final @Nullable ActorRef store;

    /**
     * @param named the plugin; null for the default one of the actor system, if it has one
     * @throws org.apache.pekko.ConfigurationException if the plugin is not a snapshot store
     */
    SourceSnapshots(ActorSystem<?> system, @Nullable String named) {
        String id = named != null ? named : SourcePlugins.text(system.settings().config(), DEFAULT_PLUGIN);
        this.system = system;
        this.plugin = id.equals(NO_STORE) ? "" : id;
        this.store = plugin.isEmpty()
                ? null
                : SourcePlugins.start(
                        system,
                        plugin,
                        SnapshotStore.class,
                        () -> Persistence.get(system).snapshotStoreFor(id, ConfigFactory.empty()));
    }

    /** Returns the id of the plugin, if there is a store. */
    Optional<String> plugin() {
        return store == null ? Optional.empty() : Optional.of(plugin);
    }

    /** Loads the latest snapshot. Fails with a {@link RunFailedException} if the store is unavailable. */
    CompletionStage<Optional<SelectedSnapshot>> latest(String persistenceId) {
        if (store == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return CompletionStageConverter.of(
                system,
                SourcePlugins.failingRunIfUnavailable(system, plugin, load(store, persistenceId), load(store, PROBE))
                        .runWith(Sink.head(), system));
    }

    private Source<Optional<SelectedSnapshot>, ?> load(ActorRef from, String persistenceId) {
        LoadSnapshot request = new LoadSnapshot(persistenceId, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
        return Source.single(request)
                .mapAsync(1, load -> CompletionStageConverter.direct(Patterns.ask(from, load, SourceJournal.TIMEOUT)))
                .flatMapConcat(reply -> reply instanceof LoadSnapshotFailed failed
                        ? Source.failed(failed.cause())
                        : Source.single(OptionConverters.toJava(((LoadSnapshotResult) reply).snapshot())));
    }
}
