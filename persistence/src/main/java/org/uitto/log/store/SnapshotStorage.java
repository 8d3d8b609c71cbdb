package org.uitto.log.store;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.AbstractPersistentActorWithTimers;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.Loaded;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotNotice.Unreadable;
import org.uitto.log.store.SnapshotPartLoader.Part;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;
import org.uitto.log.store.internal.OwnedFiles;

/**
 * Stores one replica's snapshots in a Pekko snapshot store, in parts, and transfers them to other nodes, in chunks. It
 * makes no Raft decisions: a snapshot becomes current only when the log refers to it, which the log's owner reports
 * with {@link Use}. Until then, and after any failure, the previous snapshot is kept.
 *
 * <p>Only one save or fetch is in progress at a time. Further requests are refused, and their senders retry later.
 */
@InternalApi
public final class SnapshotStorage extends AbstractPersistentActorWithTimers {
    /** The setting that names the snapshot store plugin. */
    public static final String STORE_SETTING = "uitto.log.snapshot-store";

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    /**
     * The parameters of a storage.
     *
     * @param partBytes the size of the parts in which snapshots are stored
     * @param chunkBytes the maximum number of snapshot bytes in one message
     * @param bufferBytes the maximum size of a snapshot that is held in memory; a larger one is read from disk on
     *     demand
     * @param network sends to the storage of another node, at most once
     * @param clock monotonic nanoseconds
     * @param log maps the storage's own logger to the one to use
     */
    public record StorageSetup(
            GroupId group,
            NodeId node,
            int partBytes,
            int chunkBytes,
            int bufferBytes,
            BiConsumer<NodeId, SnapshotTransfer> network,
            LongSupplier clock,
            UnaryOperator<Logger> log) {
        /** Creates parameters with the storage's own logger that hold snapshots of any size in memory. */
        public StorageSetup(
                GroupId group,
                NodeId node,
                int partBytes,
                int chunkBytes,
                BiConsumer<NodeId, SnapshotTransfer> network,
                LongSupplier clock) {
            this(group, node, partBytes, chunkBytes, Integer.MAX_VALUE, network, clock, UnaryOperator.identity());
        }
    }

    /** A request from the log's owner. */
    public sealed interface Request extends NoSerializationVerificationNeeded {}

    /** Saves a snapshot of this node's state. The reply is {@link Saved} or {@link NotSaved}. */
    public record Save(LogPosition position, Configuration configuration, SnapshotDraft draft) implements Request {
        /** Creates a request for a snapshot that is fully serialized. */
        public Save(LogPosition position, Configuration configuration, ByteString bytes) {
            this(position, configuration, SnapshotDraft.of(bytes));
        }
    }

    /**
     * Fetches a snapshot from {@code source}. The reply, if any, is {@link Fetched}.
     *
     * @param isFromLeader whether log replication needs it. Only such a request replaces a transfer that makes progress
     */
    public record Fetch(SnapshotInfo info, NodeId source, boolean isFromLeader) implements Request {
        /** Creates a request for the leader's snapshot. */
        public Fetch(SnapshotInfo info, NodeId source) {
            this(info, source, true);
        }
    }

    /** Loads the current snapshot. The reply is {@link Loaded} or {@link Unreadable}. */
    public record Load(StoredSnapshot snapshot) implements Request {}

    /** Reports that the log durably refers to this snapshot, so the previous one may be overwritten. */
    public record Use(StoredSnapshot snapshot) implements Request {}

    /** Reports that the log will not use this saved or fetched snapshot. */
    public record Discard(StoredSnapshot snapshot) implements Request {}

    /**
     * Deletes all snapshots but the current one.
     *
     * @param minIndex the index that the current snapshot must have reached
     * @param done fails if that is not so, or the other slot is in use
     */
    public record ClearSpare(long minIndex, CompletableFuture<Void> done) implements Request {}

    /** Requests the description of the current snapshot. */
    public record Describe(ActorRef<Described> replyTo) implements Request {}

    /** The reply to {@link Describe}; empty if there is no snapshot. */
    public record Described(Optional<SnapshotInfo> inUse) implements NoSerializationVerificationNeeded {}

    /**
     * Reads a chunk of a snapshot, which protects the snapshot from being overwritten for a while.
     *
     * @param offset the offset of the first byte
     * @param maxBytes the maximum size of the chunk
     * @param keepsFiles whether the reader needs the snapshot's files too, which delays a purge
     */
    public record ReadPiece(SnapshotInfo info, long offset, int maxBytes, boolean keepsFiles, ActorRef<Piece> replyTo)
            implements Request {}

    /** The reply to {@link ReadPiece}: up to the requested number of bytes; none if the snapshot no longer exists. */
    public record Piece(ByteString bytes) implements NoSerializationVerificationNeeded {}

    private enum Proceed implements NoSerializationVerificationNeeded, DeadLetterSuppression {
        INSTANCE
    }

    private record Task(Runnable action) implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    private final StorageSetup setup;
    private final String persistenceId;
    private final CurrentAndSpareSnapshots slots;
    private final SnapshotPartLoader loader;
    private final OwnedFiles files;
    private final SnapshotReader reader;
    private final SnapshotWriter writer;

    /**
     * The part of the latest write. Pekko reads it through {@link #snapshotterId} and {@link #snapshotSequenceNr} while
     * it builds the request to the store.
     */
    private @Nullable Part currentPart;

    private SnapshotStorage(
            StorageSetup setup,
            Function<OwnedFiles.Storage, OwnedFiles> filesFactory,
            ActorRef<? super SnapshotNotice> owner) {
        this.setup = setup;
        this.persistenceId = "uitto/" + setup.group() + "/snapshots/" + setup.node();
        this.slots = new CurrentAndSpareSnapshots(setup.clock());
        this.loader = new SnapshotPartLoader(this::loadPart);
        this.files = filesFactory.apply(new FilesAdapter());
        this.reader = new SnapshotReader(setup, slots, loader, files, getSelf(), owner);
        this.writer = new SnapshotWriter(setup, slots, loader, files, new Disk(), owner);
    }

    /** Returns the props of a storage that reports to {@code owner}. */
    public static Props props(StorageSetup setup, ActorRef<? super SnapshotNotice> owner) {
        return props(setup, _ -> OwnedFiles.NONE, owner);
    }

    /** Returns the props of a storage whose snapshots may own files. */
    public static Props props(
            StorageSetup setup,
            Function<OwnedFiles.Storage, OwnedFiles> files,
            ActorRef<? super SnapshotNotice> owner) {
        return Props.create(SnapshotStorage.class, () -> new SnapshotStorage(setup, files, owner));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    /** Returns the persistence id of a slot. Each part is stored as a Pekko snapshot of that id. */
    private String slotId(int slot) {
        return slotId(setup.group(), setup.node(), slot);
    }

    /** Returns the persistence id of slot 0 or 1 of a replica. */
    public static String slotId(GroupId group, NodeId node, int slot) {
        return "uitto/" + group + "/snapshot-" + slot + "/" + node;
    }

    @Override
    public String snapshotterId() {
        return currentPart == null ? persistenceId : slotId(currentPart.slot());
    }

    @Override
    public long snapshotSequenceNr() {
        return currentPart == null ? 0 : currentPart.number();
    }

    @Override
    public String journalPluginId() {
        return getContext().getSystem().settings().config().getString(LogStore.JOURNAL_SETTING);
    }

    @Override
    public String snapshotPluginId() {
        return getContext().getSystem().settings().config().getString(STORE_SETTING);
    }

    @Override
    public Recovery recovery() {
        return Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder().matchAny(_ -> {}).build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(FetchChunk.class, reader::serve)
                .match(Chunk.class, writer::onChunk)
                .match(Save.class, writer::save)
                .match(Fetch.class, writer::fetch)
                .match(Load.class, this::load)
                .match(ClearSpare.class, writer::clearSpare)
                .match(
                        Describe.class,
                        request -> request.replyTo()
                                .tell(new Described(slots.inUse().map(StoredSnapshot::info))))
                .match(ReadPiece.class, reader::read)
                .match(Use.class, this::use)
                .match(Discard.class, this::discard)
                .match(Task.class, task -> task.action().run())
                .match(SaveSnapshotSuccess.class, _ -> writer.onWritten())
                .match(SaveSnapshotFailure.class, failure -> writer.onFailed(failure.cause(), snapshotPluginId()))
                .match(DeleteSnapshotsSuccess.class, _ -> writer.onWritten())
                .match(DeleteSnapshotsFailure.class, failure -> writer.onFailed(failure.cause(), snapshotPluginId()))
                .match(LoadSnapshotResult.class, loader::onLoaded)
                .match(LoadSnapshotFailed.class, failed -> loader.onFailed(failed.cause()))
                .matchEquals(Proceed.INSTANCE, _ -> writer.proceed())
                .build();
    }

    @Override
    public void postStop() throws Exception {
        writer.stop();
        files.stop();
        super.postStop();
    }

    private void load(Load load) {
        StoredSnapshot snapshot = load.snapshot();
        slots.onRecovered(snapshot);
        reader.load(snapshot, snapshotPluginId() + ", persistence id " + slotId(snapshot.slot()));
    }

    private void use(Use use) {
        slots.use(use.snapshot());
        files.use(use.snapshot().info());
    }

    private void discard(Discard discard) {
        slots.discard(discard.snapshot());
        files.discard(discard.snapshot().info());
    }

    private void loadPart(Part part) {
        SnapshotSelectionCriteria exactly =
                SnapshotSelectionCriteria.create(part.number(), Long.MAX_VALUE, part.number(), 0);
        loadSnapshot(slotId(part.slot()), exactly, part.number());
    }

    /** Connects the writer to the snapshot store and the timer. */
    private final class Disk implements SnapshotWriter.Disk {
        @Override
        public void clear(int slot) {
            currentPart = new Part(slot, 0);
            deleteSnapshots(SnapshotSelectionCriteria.latest());
        }

        @Override
        public void store(Part part, byte[] bytes) {
            currentPart = part;
            saveSnapshot(bytes);
        }

        @Override
        public void scheduleRetry() {
            timers().startSingleTimer(Proceed.INSTANCE, Proceed.INSTANCE, RETRY_INTERVAL);
        }

        @Override
        public void cancelRetry() {
            timers().cancel(Proceed.INSTANCE);
        }

        @Override
        public void proceedSoon() {
            self().tell(Proceed.INSTANCE, self());
        }

        @Override
        public org.apache.pekko.actor.ActorRef self() {
            return getSelf();
        }
    }

    /** Connects the owned files to this actor. */
    private final class FilesAdapter implements OwnedFiles.Storage {
        private final org.apache.pekko.actor.ActorRef storage = getSelf();

        @Override
        public void execute(Runnable task) {
            storage.tell(new Task(task), storage);
        }

        @Override
        public void schedule(String key, Duration delay, Runnable task) {
            timers().startSingleTimer(key, new Task(task), delay);
        }

        @Override
        public void requestChunk(NodeId source, SnapshotInfo snapshot, long offset) {
            setup.network().accept(source, new FetchChunk(setup.node(), snapshot, offset));
        }

        @Override
        public long nanoTime() {
            return setup.clock().getAsLong();
        }

        @Override
        public Logger log() {
            return setup.log().apply(LoggerFactory.getLogger(SnapshotStorage.class));
        }
    }
}
