package org.uitto.log.store;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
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
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.PartLoader.Part;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.Loaded;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotNotice.Unreadable;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;

/**
 * Keeps one node's snapshots of one group in a Pekko snapshot store, in parts, and passes them on to other nodes, in chunks.
 * It has no say in Raft: a snapshot counts from the moment on when the log says so, and the log's owner tells with {@link
 * Use}. Until then, and whatever fails, the one before remains.
 *
 * <p>One thing is under way at a time, to save a snapshot or to fetch one; what comes meanwhile is refused, and asked again
 * later by whoever wants it.
 */
@InternalApi
public final class SnapshotStorage extends AbstractPersistentActorWithTimers {
    /** The setting that names the snapshot store plugin. */
    public static final String STORE_SETTING = "uitto.log.snapshot-store";

    private static final Duration ASK_AGAIN = Duration.ofMillis(200);

    /**
     * What a storage is given.
     *
     * @param partBytes the size of the parts in which snapshots are stored
     * @param chunkBytes the most bytes that travel in one message
     * @param bufferBytes the bytes of a larger snapshot are not held in memory, but read from the disk as they are needed
     * @param network sends to the storage of another node, at most once
     * @param clock monotonic nanoseconds
     * @param log where it says what goes wrong, given the log that is its own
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
        /** The same for a storage that uses its own log, and holds snapshots of any size in memory. */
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

    /** What the log's owner asks for. */
    public sealed interface Request extends NoSerializationVerificationNeeded {}

    /** Keep this snapshot of this node's state. Answered with {@link Saved} or {@link NotSaved}. */
    public record Save(LogPosition position, Configuration configuration, SnapshotDraft draft) implements Request {
        /** Of bytes that are all there. */
        public Save(LogPosition position, Configuration configuration, ByteString bytes) {
            this(position, configuration, SnapshotDraft.of(bytes));
        }
    }

    /** Get this snapshot from a node that has it; ends with {@link Fetched}, or never. */
    public record Fetch(SnapshotInfo info, NodeId source) implements Request {}

    /** Read this snapshot, which is the one in use. Answered with {@link Loaded} or {@link Unreadable}. */
    public record Load(StoredSnapshot snapshot) implements Request {}

    /** The log says durably that this snapshot counts; the one before need not be kept. */
    public record Use(StoredSnapshot snapshot) implements Request {}

    /** The log has no use for this snapshot, which was saved or fetched. */
    public record Discard(StoredSnapshot snapshot) implements Request {}

    /** Which snapshot is in use? */
    public record Describe(ActorRef<Described> replyTo) implements Request {}

    /** The answer to {@link Describe}; empty if there is none. */
    public record Described(Optional<SnapshotInfo> inUse) implements NoSerializationVerificationNeeded {}

    /**
     * Reads some bytes of a snapshot, which stays for a while longer for that.
     *
     * @param offset of the first byte wanted
     * @param maxBytes how many are wanted
     */
    public record ReadPiece(SnapshotInfo info, long offset, int maxBytes, ActorRef<Piece> replyTo) implements Request {}

    /** The answer to {@link ReadPiece}: as many bytes as are convenient; none if the snapshot is not there any more. */
    public record Piece(ByteString bytes) implements NoSerializationVerificationNeeded {}

    private enum Proceed implements NoSerializationVerificationNeeded, DeadLetterSuppression {
        INSTANCE
    }

    private final StorageSetup setup;
    private final String persistenceId;
    private final SnapshotSlots slots;
    private final PartLoader loader;
    private final SnapshotReading reading;
    private final SnapshotWriting writing;

    /** What the store was told to write last: Pekko asks for it, piece by piece, while it composes what it tells the store. */
    private @Nullable Part written;

    private SnapshotStorage(StorageSetup setup, ActorRef<? super SnapshotNotice> owner) {
        this.setup = setup;
        this.persistenceId = "uitto/" + setup.group() + "/snapshots/" + setup.node();
        this.slots = new SnapshotSlots(setup.clock());
        this.loader = new PartLoader(this::loadPart);
        this.reading = new SnapshotReading(setup, slots, loader, getSelf(), owner);
        this.writing = new SnapshotWriting(setup, slots, loader, new Disk(), owner);
    }

    /** How to make a storage that reports to {@code owner}. */
    public static Props props(StorageSetup setup, ActorRef<? super SnapshotNotice> owner) {
        return Props.create(SnapshotStorage.class, () -> new SnapshotStorage(setup, owner));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    /** The persistence id under which the store keeps what is in a slot: each part is a snapshot of it. */
    private String slotId(int slot) {
        return "uitto/" + setup.group() + "/snapshot-" + slot + "/" + setup.node();
    }

    @Override
    public String snapshotterId() {
        return written == null ? persistenceId : slotId(written.slot());
    }

    @Override
    public long snapshotSequenceNr() {
        return written == null ? 0 : written.number();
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
        return receiveBuilder().matchAny(ignored -> {}).build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(FetchChunk.class, reading::serve)
                .match(Chunk.class, writing::arrived)
                .match(Save.class, writing::save)
                .match(Fetch.class, writing::fetch)
                .match(Load.class, this::load)
                .match(
                        Describe.class,
                        question -> question.replyTo()
                                .tell(new Described(slots.inUse().map(StoredSnapshot::info))))
                .match(ReadPiece.class, reading::read)
                .match(Use.class, use -> slots.use(use.snapshot()))
                .match(Discard.class, discard -> slots.discard(discard.snapshot()))
                .match(SaveSnapshotSuccess.class, saved -> writing.written())
                .match(SaveSnapshotFailure.class, failure -> writing.failed(failure.cause(), snapshotPluginId()))
                .match(DeleteSnapshotsSuccess.class, cleared -> writing.written())
                .match(DeleteSnapshotsFailure.class, failure -> writing.failed(failure.cause(), snapshotPluginId()))
                .match(LoadSnapshotResult.class, loader::loaded)
                .match(LoadSnapshotFailed.class, failed -> loader.failed(failed.cause()))
                .matchEquals(Proceed.INSTANCE, tick -> writing.proceed())
                .build();
    }

    @Override
    public void postStop() throws Exception {
        writing.end();
        super.postStop();
    }

    private void load(Load load) {
        StoredSnapshot snapshot = load.snapshot();
        slots.recovered(snapshot);
        reading.load(snapshot, snapshotPluginId() + ", persistence id " + slotId(snapshot.slot()));
    }

    private void loadPart(Part part) {
        SnapshotSelectionCriteria exactly =
                SnapshotSelectionCriteria.create(part.number(), Long.MAX_VALUE, part.number(), 0);
        loadSnapshot(slotId(part.slot()), exactly, part.number());
    }

    /** The snapshot store, and the timer. */
    private final class Disk implements SnapshotWriting.Disk {
        @Override
        public void clear(int slot) {
            written = new Part(slot, 0);
            deleteSnapshots(SnapshotSelectionCriteria.latest());
        }

        @Override
        public void store(Part part, byte[] bytes) {
            written = part;
            saveSnapshot(bytes);
        }

        @Override
        public void askLater() {
            timers().startSingleTimer(Proceed.INSTANCE, Proceed.INSTANCE, ASK_AGAIN);
        }

        @Override
        public void askNoMore() {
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
}
