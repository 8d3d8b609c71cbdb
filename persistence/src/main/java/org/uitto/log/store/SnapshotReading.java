package org.uitto.log.store;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.damage.DamagedSnapshot;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.PartLoader.Part;
import org.uitto.log.store.SnapshotNotice.Loaded;
import org.uitto.log.store.SnapshotNotice.Unreadable;
import org.uitto.log.store.SnapshotStorage.Piece;
import org.uitto.log.store.SnapshotStorage.ReadPiece;
import org.uitto.log.store.SnapshotStorage.StorageSetup;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;

/**
 * Reads snapshots back, as a whole for this node and chunk by chunk for others. Part of {@link SnapshotStorage}, which
 * writes them by {@link SnapshotWriting}.
 */
final class SnapshotReading {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReading.class);

    private final StorageSetup setup;
    private final SnapshotSlots slots;
    private final PartLoader loader;
    private final org.apache.pekko.actor.ActorRef storage;
    private final ActorRef<? super SnapshotNotice> owner;

    SnapshotReading(
            StorageSetup setup,
            SnapshotSlots slots,
            PartLoader loader,
            org.apache.pekko.actor.ActorRef storage,
            ActorRef<? super SnapshotNotice> owner) {
        this.setup = setup;
        this.slots = slots;
        this.loader = loader;
        this.storage = storage;
        this.owner = owner;
    }

    /**
     * Reads a snapshot from end to end, and tells the owner whether it is as it was written.
     *
     * @param place where it is, for the operator
     */
    void load(StoredSnapshot snapshot, String place) {
        Consumer<Throwable> unreadable = cause -> owner.tell(new Unreadable(
                snapshot,
                snapshot.info() + " in " + place + ", can't be read back: " + cause.getMessage(),
                cause,
                DamagedSnapshot.isIn(cause)));
        readOn(snapshot, new IncomingSnapshot(snapshot.info(), setup.bufferBytes()), 1, unreadable);
    }

    private void readOn(StoredSnapshot snapshot, IncomingSnapshot bytes, int part, Consumer<Throwable> unreadable) {
        if (part > snapshot.partCount()) {
            if (bytes.areRight()) {
                owner.tell(new Loaded(snapshot, bytes.keptBy(storage)));
            } else {
                unreadable.accept(new SnapshotNotAsWrittenException("its bytes are not those that were written"));
            }
            return;
        }
        loader.read(new Part(snapshot.slot(), part), (found, failure) -> {
            if (found == null || found.length != Math.min(snapshot.partBytes(), bytes.missing())) {
                unreadable.accept(failure != null ? failure : notAsWritten(snapshot, part));
                return;
            }
            bytes.add(ByteString.fromArrayUnsafe(found));
            readOn(snapshot, bytes, part + 1, unreadable);
        });
    }

    private static SnapshotNotAsWrittenException notAsWritten(StoredSnapshot snapshot, int part) {
        return new SnapshotNotAsWrittenException(
                "part " + part + " of " + snapshot.partCount() + " is missing or has another length than was written");
    }

    /** Passes on a piece of a snapshot, also of the one before as long as it is there: another node may be at it. */
    void serve(FetchChunk request) {
        read(request.info(), request.offset(), setup.chunkBytes(), bytes -> answer(request, bytes));
    }

    /** The same for whoever is no node of the group. */
    void read(ReadPiece request) {
        read(
                request.info(),
                request.offset(),
                request.maxBytes(),
                bytes -> request.replyTo().tell(new Piece(bytes)));
    }

    private void read(SnapshotInfo info, long offset, int maxBytes, Consumer<ByteString> reader) {
        boolean isWithin = offset >= 0 && offset < info.lengthBytes();
        slots.find(info)
                .filter(found -> isWithin)
                .ifPresentOrElse(
                        found -> read(found, offset, maxBytes, reader),
                        () -> reader.accept(ByteString.emptyByteString()));
    }

    private void read(StoredSnapshot snapshot, long offset, int maxBytes, Consumer<ByteString> reader) {
        slots.served(snapshot.slot());
        int part = (int) (offset / snapshot.partBytes()) + 1;
        int begin = (int) (offset % snapshot.partBytes());
        loader.read(
                new Part(snapshot.slot(), part),
                (found, failure) -> reader.accept(piece(snapshot, part, begin, maxBytes, found, failure)));
    }

    private ByteString piece(
            StoredSnapshot snapshot,
            int part,
            int begin,
            int maxBytes,
            byte @Nullable [] found,
            @Nullable Throwable failure) {
        if (found == null || begin >= found.length) {
            setup.log().apply(LOG).warn("Part {} of {} can't be passed on.", part, snapshot.info(), failure);
            return ByteString.emptyByteString();
        }
        return ByteString.fromArrayUnsafe(found, begin, Math.min(found.length - begin, maxBytes));
    }

    private void answer(FetchChunk request, ByteString bytes) {
        setup.network().accept(request.from(), new Chunk(setup.node(), request.info(), request.offset(), bytes));
    }
}
