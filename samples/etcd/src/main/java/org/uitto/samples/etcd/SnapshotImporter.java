package org.uitto.samples.etcd;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.samples.etcd.database.DatabaseReader;
import org.uitto.samples.etcd.database.ImportProgress;
import org.uitto.samples.etcd.database.InvalidSnapshotException;
import org.uitto.samples.etcd.database.SnapshotFile;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * Imports the snapshot in {@code uitto-etcd.import-snapshot} through the log of an unused store, before this node listens for clients.
 * Batches are numbered and the store ignores those it has, so an import can be resumed, repeated, or run by several nodes at once.
 */
final class SnapshotImporter {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotImporter.class);

    /** The part of a command's size limit that is left for the fields of a batch. */
    private static final int BATCH_OVERHEAD_BYTES = 1024;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    private final ActorSystem<?> system;
    private final EtcdNode node;
    private final Path path;
    private long lastWarningNanos = System.nanoTime();

    private SnapshotImporter(ActorSystem<?> system, EtcdNode node, Path path) {
        this.system = system;
        this.node = node;
        this.path = path;
    }

    /**
     * Imports the configured snapshot, if there is one, and returns when that is done. This needs every member.
     *
     * @throws SettingsRefused if the file is unusable or the store has other data
     */
    static void run(ActorSystem<?> system, EtcdNode node, EtcdSettings settings) {
        Config config = system.settings().config();
        String file = config.getString("uitto-etcd.import-snapshot");
        if (file.isEmpty()) {
            Cancellable warnings = node.every(
                    WARNING_INTERVAL, () -> warnIfIncomplete(node.local().latest()));
            node.caughtUp().thenRun(warnings::cancel);
            return;
        }
        SnapshotImporter importer =
                new SnapshotImporter(system, node, Path.of(file).toAbsolutePath());
        int maxEntryBytes = (int) (config.getBytes("uitto.proxy.max-command-bytes") - BATCH_OVERHEAD_BYTES);
        try (RandomAccessFile bytes = new RandomAccessFile(file, "r")) {
            DatabaseReader.Source source = (position, target) -> {
                bytes.seek(position);
                bytes.readFully(target);
            };
            SnapshotFile snapshot = new SnapshotFile(source, bytes.length(), maxEntryBytes);
            load(snapshot, settings.limits());
            importer.send(snapshot);
        } catch (IOException | InvalidSnapshotException e) {
            throw importer.refusal(String.valueOf(e.getMessage()));
        }
    }

    private static void warnIfIncomplete(Store state) {
        if (state.imported().isInProgress()) {
            LOG.warn(
                    "The import of an etcd snapshot is incomplete after {} batches, so this node serves no requests. If no node is"
                            + " running the import, start one again with the same --import-snapshot.",
                    state.imported().batchCount());
        }
    }

    /**
     * Builds the store in memory, so that nothing is written unless all of it is valid and fits.
     *
     * @throws InvalidSnapshotException otherwise
     */
    static Store load(SnapshotFile snapshot, Limits limits) throws IOException {
        AtomicReference<Store> loaded = new AtomicReference<>(Store.EMPTY);
        snapshot.forEachBatch(batch -> loaded.updateAndGet(before -> {
            long compaction = limits.compactionOf(before);
            Store after = ImportApplier.apply(compaction > 0 ? before.compacted(compaction) : before, batch);
            if (limits.isFull(after)) {
                throw new InvalidSnapshotException(
                        "its keys at revision " + after.revision() + " exceed the quota of " + limits.storeBytes()
                                + " bytes. Raise uitto-etcd.store-bytes, and the heap (-Xmx) to four times that size");
            }
            return after;
        }));
        return Objects.requireNonNull(loaded.get());
    }

    private void send(SnapshotFile snapshot) throws IOException {
        Store state = retry(node::readDuringImport);
        ImportProgress progress = state.imported();
        if (!state.accepts(snapshot.id())) {
            throw notEmpty();
        } else if (progress.batchCount() > 0 && !progress.isInProgress()) {
            LOG.info("The etcd snapshot {} was imported earlier. You can remove --import-snapshot.", path);
            return;
        }
        snapshot.forEachBatch(batch -> {
            if (batch.number() >= progress.batchCount()) {
                retry(() ->
                        node.send(RevisionedStore.Done.class, replyTo -> new RevisionedStore.Import(batch, replyTo)));
            }
        });
        Store imported = retry(node::readLinearizable);
        LOG.info(
                "Imported the etcd snapshot {}: revision {}, {} keys, {} leases, {} users",
                path,
                imported.revision(),
                imported.latest().keys().size(),
                imported.leases().size(),
                imported.auth().users().size());
    }

    /** Waits through elections and for members that have not started yet. */
    private <T> T retry(Supplier<CompletionStage<T>> step) {
        while (true) {
            try {
                return step.get().toCompletableFuture().join();
            } catch (CompletionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                if (cause instanceof EtcdError.Refusal refusal && refusal.error() == EtcdError.STORE_NOT_EMPTY) {
                    throw notEmpty();
                }
                pauseAfter(cause);
            }
        }
    }

    private void pauseAfter(Throwable failure) {
        Optional<GroupStatus> replica = node.queryStatus()
                .handle((status, _) -> Optional.ofNullable(status).map(ReplicaStatus::group))
                .toCompletableFuture()
                .join();
        if (replica.isPresent() && replica.get().role() == GroupStatus.Role.HALTED) {
            throw refusal(replica.get().trouble().orElse("the replica has halted"));
        } else if (system.getWhenTerminated().toCompletableFuture().isDone()) {
            throw refusal("the node was stopped. Start it again with the same snapshot to resume the import");
        } else if (System.nanoTime() - lastWarningNanos > WARNING_INTERVAL.toNanos()) {
            lastWarningNanos = System.nanoTime();
            LOG.warn("The import of {} is waiting: {}. All members must be running.", path, failure.getMessage());
        }
        try {
            Thread.sleep(RETRY_PAUSE.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw refusal("the thread was interrupted");
        }
    }

    private SettingsRefused notEmpty() {
        return refusal(
                "the store already has other data, which is unchanged. Import into nodes with new data folders, or start without"
                        + " --import-snapshot");
    }

    private SettingsRefused refusal(String reason) {
        return new SettingsRefused("Cannot import the etcd snapshot " + path + ": " + reason + ".");
    }
}
