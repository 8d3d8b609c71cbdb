package org.uitto.snapshot;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * A Pekko Persistence snapshot store that uses files on a local disk. A snapshot reported as saved survives a power
 * loss. Loading returns exactly what was saved, or reports the corruption.
 *
 * <p>Select it with {@code pekko.persistence.snapshot-store.plugin = "uitto.snapshot-store"}; this module's
 * {@code reference.conf} explains its settings. Each snapshot is a separate file. The package documentation describes
 * how it is written and verified, and {@code SnapshotFormat} its layout.
 *
 * <p>Snapshots are kept until a persistent actor or the retention criteria of an {@code EventSourcedBehavior} delete
 * them, or one with the same sequence number replaces them. The operations of one persistence id run in order;
 * different persistence ids do not wait for each other.
 */
public final class FileSnapshotStore extends SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 60;

    private static final long REOPEN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String location;
    private final StoreOpener opener;
    private final SnapshotCodec codec;
    private final Executor ioDispatcher;

    /** The last pending operation of each persistence id. */
    private final Map<String, CompletableFuture<?>> lastByPersistenceId = new HashMap<>();

    private CompletableFuture<SnapshotFiles> opened = new CompletableFuture<>();
    private long openedAtNanos;
    private String reported = "";
    private @Nullable SnapshotMetadata failedSave;

    /** Opens the store. */
    @FunctionalInterface
    private interface StoreOpener {
        SnapshotFiles open() throws IOException;
    }

    /**
     * Creates the plugin; called by Pekko.
     *
     * @param config the configuration under {@code uitto.snapshot-store}, with Pekko's defaults for snapshot stores
     */
    public FileSnapshotStore(Config config) {
        this(config, SnapshotSettings.PLUGIN);
    }

    /**
     * Creates the plugin; called by Pekko.
     *
     * @param config the configuration under {@code plugin}, with Pekko's defaults for snapshot stores
     * @param plugin the id of the plugin, such as {@code uitto.snapshot-store}
     */
    public FileSnapshotStore(Config config, String plugin) {
        codec = new SnapshotCodec((ExtendedActorSystem) context().system());
        // A plugin that fails to start never replies, so it starts anyway and fails every request with the
        // configuration error.
        String where = plugin;
        Executor io = context().dispatcher();
        StoreOpener how;
        try {
            SnapshotSettings settings = SnapshotSettings.of(
                    config, plugin, context().system().settings().config());
            where = settings.directory().toAbsolutePath().toString();
            io = context().system().dispatchers().lookup(settings.ioDispatcher());
            how = () -> settings.open(warning -> LOG.warn("{}", warning));
        } catch (RuntimeException e) {
            how = () -> {
                throw new IllegalArgumentException(e.getMessage(), e);
            };
        }
        location = where;
        ioDispatcher = io;
        opener = how;
    }

    /**
     * Locks the configured folder, creating it if it is missing. Changes nothing else.
     *
     * @param system the configuration of the actor system
     * @param plugin the id of the plugin, such as {@code uitto.snapshot-store}
     * @return a handle that releases the lock
     * @throws IllegalArgumentException if a setting is invalid
     * @throws IOException if the folder cannot be created or written
     * @throws SnapshotRefusedException if the folder is in use or does not belong to this store
     */
    public static Closeable hold(Config system, String plugin) throws IOException {
        return SnapshotSettings.of(system.getConfig(plugin), plugin, system).hold();
    }

    @Override
    public void preStart() {
        open();
    }

    private void open() {
        CompletableFuture<SnapshotFiles> result = opened;
        openedAtNanos = System.nanoTime();
        ioDispatcher.execute(() -> {
            try {
                result.complete(opener.open());
            } catch (Throwable e) {
                // Catch everything, so that no caller waits for the store forever.
                report(e);
                result.completeExceptionally(e);
            }
        });
    }

    private synchronized void report(Throwable failure) {
        if (!reported.equals(failure.toString())) {
            reported = failure.toString();
            LOG.error("The snapshot store in {} cannot be opened.", location, failure);
        }
    }

    /** Returns the open store. If opening failed, it is retried after a delay, since the cause may be temporary. */
    private CompletableFuture<SnapshotFiles> opened() {
        if (opened.isCompletedExceptionally() && System.nanoTime() - openedAtNanos > REOPEN_DELAY_NANOS) {
            opened = new CompletableFuture<>();
            open();
        }
        return opened;
    }

    /** Waits for the operations in progress before it releases the folder. */
    @Override
    public void postStop() throws InterruptedException {
        CompletableFuture<?>[] pending;
        synchronized (lastByPersistenceId) {
            pending = lastByPersistenceId.values().toArray(new CompletableFuture<?>[0]);
        }
        try {
            CompletableFuture.allOf(pending)
                    .handle((_, _) -> true)
                    .thenCombine(opened, (_, store) -> store)
                    .get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .close();
        } catch (ExecutionException e) {
            LOG.debug("The snapshot store was not closed, because it had failed to open.", e);
        } catch (TimeoutException | IOException e) {
            LOG.warn(
                    "The snapshot store in {} could not be closed; the process holds its lock until it exits.",
                    location,
                    e);
        }
    }

    /**
     * Ignores the deletion that Pekko requests after a failed save. It selects by sequence number alone, and could
     * delete an earlier, valid snapshot with the same number. A failed save leaves nothing behind in this store.
     */
    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        failedSave = message instanceof SaveSnapshotFailure failure ? failure.metadata() : null;
        super.aroundReceive(receive, message);
    }

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return inOrder(
                persistenceId,
                store -> store.load(persistenceId, matching(criteria)).map(stored -> selected(persistenceId, stored)));
    }

    private SelectedSnapshot selected(String persistenceId, StoredSnapshot stored) {
        SnapshotCodec.Decoded decoded = codec.decode(stored.content());
        SnapshotMetadata metadata = new SnapshotMetadata(
                persistenceId,
                stored.key().sequenceNr(),
                stored.key().timestampMillis(),
                Option.apply(decoded.metadata()));
        return SelectedSnapshot.create(metadata, decoded.snapshot());
    }

    @Override
    @SuppressWarnings("NullAway") // The one value of Void is null.
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        return inOrder(metadata.persistenceId(), store -> {
            SnapshotContent content = codec.encode(metadata, snapshot);
            store.save(metadata.persistenceId(), metadata.sequenceNr(), metadata.timestamp(), content);
            return null;
        });
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
        if (metadata.equals(failedSave)) {
            return delete(metadata.persistenceId(), _ -> false);
        }
        return delete(
                metadata.persistenceId(),
                key -> key.sequenceNr() == metadata.sequenceNr()
                        && (metadata.timestamp() == 0 || key.timestampMillis() == metadata.timestamp()));
    }

    @Override
    public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return delete(persistenceId, matching(criteria));
    }

    @SuppressWarnings("NullAway") // The one value of Void is null.
    private Future<Void> delete(String persistenceId, Predicate<SnapshotKey> unwanted) {
        return inOrder(persistenceId, store -> {
            store.delete(persistenceId, unwanted);
            return null;
        });
    }

    private static Predicate<SnapshotKey> matching(SnapshotSelectionCriteria criteria) {
        return key -> key.sequenceNr() <= criteria.maxSequenceNr()
                && key.timestampMillis() <= criteria.maxTimestamp()
                && key.sequenceNr() >= criteria.minSequenceNr()
                && key.timestampMillis() >= criteria.minTimestamp();
    }

    /** Runs {@code task} after all earlier operations of the same persistence id. */
    private <T> Future<T> inOrder(String persistenceId, FileTask<T> task) {
        CompletableFuture<T> done;
        CompletableFuture<SnapshotFiles> files = opened();
        synchronized (lastByPersistenceId) {
            CompletableFuture<?> before = lastByPersistenceId.getOrDefault(persistenceId, files);
            done = before.handle((_, _) -> true)
                    .thenCombine(files, (_, store) -> store)
                    .thenApplyAsync(store -> perform(store, task), ioDispatcher);
            lastByPersistenceId.put(persistenceId, done);
        }
        return FutureConverters.asScala(done.whenComplete((_, _) -> forget(persistenceId, done)));
    }

    private void forget(String persistenceId, CompletableFuture<?> done) {
        synchronized (lastByPersistenceId) {
            lastByPersistenceId.remove(persistenceId, done);
        }
    }

    private static <T> T perform(SnapshotFiles store, FileTask<T> task) {
        try {
            return task.on(store);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** A blocking operation on the files. */
    @FunctionalInterface
    private interface FileTask<T> {
        T on(SnapshotFiles store) throws IOException;
    }
}
