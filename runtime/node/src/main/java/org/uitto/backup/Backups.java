package org.uitto.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.internal.BackupHost;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.BackupStatusMessage;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.platform.Platform;

/** Creates backups of a running cluster, from any actor system that can reach it. Thread-safe. */
public final class Backups {
    private final BackupCluster cluster;
    private final ActorSystem<?> system;
    private final Executor executor;

    /**
     * Internal API: use {@link org.uitto.Operations#backups()}.
     *
     * @hidden
     */
    @InternalApi
    public Backups(ActorSystem<?> system, BackupCluster cluster) {
        this.cluster = cluster;
        this.system = system;
        this.executor = system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * Starts this node's part in continuous backups, if they are configured. Called once, by the node.
     *
     * @hidden
     */
    @InternalApi
    public void startContinuous(BackupHost host) {
        BackupSettings.of(system.settings().config())
                .ifPresent(settings -> BackupAgent.start(
                        new BackupSetup(
                                system,
                                new InterruptiblePlatform(Platform.of(system)),
                                cluster,
                                host,
                                settings,
                                ObjectStore.open(
                                        settings.location(), system.settings().config())),
                        () -> reports(cluster.contacts(), RestorePointWriter.REQUEST_TIMEOUT)));
    }

    BackupCluster cluster() {
        return cluster;
    }

    /**
     * Returns the state of the continuous backups.
     *
     * @return empty if no responding node has {@code uitto.backup.location}
     */
    public CompletionStage<Optional<BackupStatus>> status(Duration timeout) {
        return reports(cluster.contacts(), timeout).thenApply(BackupStatus::of);
    }

    /** Like {@link #status(Duration)}, but asks the nodes at these addresses. */
    public CompletionStage<Optional<BackupStatus>> status(Collection<String> contacts, Duration timeout) {
        return reports(contacts, timeout).thenApply(BackupStatus::of);
    }

    /**
     * Internal API: use {@code EntityErasure.awaitBackupExpiry}. All replicas of the {@code groups} must have purged the data.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<Optional<Instant>> awaitExpiry(Set<String> groups, Duration timeout) {
        return new ExpiryQuery(system, cluster, groups, timeout).run();
    }

    private CompletionStage<List<BackupStatusMessage.Report>> reports(Collection<String> contacts, Duration timeout) {
        return StageResults.all(contacts.stream()
                        .map(contact -> cluster.report(contact, timeout).exceptionally(_ -> Optional.empty()))
                        .toList())
                .thenApply(replies -> replies.stream().flatMap(Optional::stream).toList());
    }

    /**
     * A backup request.
     *
     * @param actors the names of the replicated actors to back up; empty for all. A group of an entity type that was
     *     split stands for all groups of the type, and a type in a shared log for that whole log
     * @param file the file to create; it must not exist, and its folder must exist
     * @param since the base backup for an incremental backup, in the same folder: only entries committed since then are
     *     read. Empty for a full backup
     * @param timeout the timeout for each request to a node
     */
    public record Wanted(Collection<String> actors, Path file, Optional<Path> since, Duration timeout) {
        public Wanted {
            actors = List.copyOf(actors);
        }
    }

    /**
     * Creates a backup. For each actor it holds a consistent copy of the state, sessions and timers that includes
     * everything acknowledged before this call. The file gets its final name once it is complete and durable. Only its
     * owner can read it (mode 600).
     *
     * @return a stage that fails with an {@link IOException} if the file cannot be written, or if a required node or
     *     leader does not reply. No file is left in that case
     */
    public CompletionStage<BackupReport> make(Wanted wanted) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return new BackupJob(system, cluster, wanted).run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                executor);
    }
}
