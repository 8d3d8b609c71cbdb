package org.uitto.log.store;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.damage.DamagedSnapshot;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.store.SnapshotNotice.Loaded;
import org.uitto.log.store.SnapshotNotice.Unreadable;
import org.uitto.log.store.SnapshotPartLoader.Part;
import org.uitto.log.store.SnapshotStorage.Piece;
import org.uitto.log.store.SnapshotStorage.ReadPiece;
import org.uitto.log.store.SnapshotStorage.StorageSetup;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;
import org.uitto.log.store.internal.OwnedFiles;

/**
 * The reading half of {@link SnapshotStorage}: loads whole snapshots for this node, and serves chunks to others. See
 * also {@link SnapshotWriter}.
 */
record SnapshotReader(
        StorageSetup setup,
        CurrentAndSpareSnapshots slots,
        SnapshotPartLoader loader,
        OwnedFiles files,
        org.apache.pekko.actor.ActorRef storage,
        ActorRef<? super SnapshotNotice> owner) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReader.class);

    /**
     * Loads and verifies a snapshot, and reports the result to the owner.
     *
     * @param location where it is stored, for the operator
     */
    void load(StoredSnapshot snapshot, String location) {
        Consumer<Throwable> onUnreadable = cause -> owner.tell(new Unreadable(
                snapshot,
                snapshot.info() + " in " + location + ", cannot be loaded: " + cause.getMessage(),
                cause,
                DamagedSnapshot.isIn(cause)));
        loadFrom(snapshot, new IncomingSnapshot(snapshot.info(), setup.bufferBytes()), 1, onUnreadable);
    }

    private void loadFrom(StoredSnapshot snapshot, IncomingSnapshot bytes, int part, Consumer<Throwable> onUnreadable) {
        if (part > snapshot.partCount()) {
            if (bytes.isValid()) {
                files.onLoaded(snapshot.info(), bytes.manifest());
                owner.tell(new Loaded(snapshot, bytes.contents(storage)));
            } else {
                onUnreadable.accept(new CorruptSnapshotException("it is corrupt: its checksum does not match"));
            }
            return;
        }
        loader.read(new Part(snapshot.slot(), part), (found, failure) -> {
            if (found == null || found.length != Math.min(snapshot.partBytes(), bytes.remainingBytes())) {
                onUnreadable.accept(failure != null ? failure : corruptPart(snapshot, part));
                return;
            }
            bytes.add(ByteString.fromArrayUnsafe(found));
            loadFrom(snapshot, bytes, part + 1, onUnreadable);
        });
    }

    private static CorruptSnapshotException corruptPart(StoredSnapshot snapshot, int part) {
        return new CorruptSnapshotException(
                "part " + part + " of " + snapshot.partCount() + " is missing or has the wrong length");
    }

    /**
     * Sends a chunk to a peer. The previous snapshot is served too while it exists, since a peer may still be fetching
     * it.
     */
    void serve(FetchChunk request) {
        files.renewLease(request.info(), true);
        read(request.info(), request.offset(), setup.chunkBytes(), bytes -> sendChunk(request, bytes));
    }

    /** Sends a chunk to a reader outside the group. */
    void read(ReadPiece request) {
        if (request.keepsFiles()) {
            files.renewLease(request.info(), false);
        }
        read(
                request.info(),
                request.offset(),
                request.maxBytes(),
                bytes -> request.replyTo().tell(new Piece(bytes)));
    }

    private void read(SnapshotInfo info, long offset, int maxBytes, Consumer<ByteString> reader) {
        if (offset >= info.lengthBytes()) {
            files.read(info, offset, maxBytes, reader);
            return;
        }
        slots.find(info)
                .filter(_ -> offset >= 0)
                .ifPresentOrElse(
                        found -> read(found, offset, maxBytes, reader),
                        () -> reader.accept(ByteString.emptyByteString()));
    }

    private void read(StoredSnapshot snapshot, long offset, int maxBytes, Consumer<ByteString> reader) {
        slots.onServed(snapshot.slot());
        int part = (int) (offset / snapshot.partBytes()) + 1;
        int begin = (int) (offset % snapshot.partBytes());
        loader.read(
                new Part(snapshot.slot(), part),
                (found, failure) -> reader.accept(chunkOf(snapshot, part, begin, maxBytes, found, failure)));
    }

    private ByteString chunkOf(
            StoredSnapshot snapshot,
            int part,
            int begin,
            int maxBytes,
            byte @Nullable [] found,
            @Nullable Throwable failure) {
        if (found == null || begin >= found.length) {
            setup.log()
                    .apply(LOG)
                    .warn(
                            "Cannot read part {} of {} from the snapshot store, so it cannot be sent to the node that requested it.",
                            part,
                            snapshot.info(),
                            failure);
            return ByteString.emptyByteString();
        }
        return ByteString.fromArrayUnsafe(found, begin, Math.min(found.length - begin, maxBytes));
    }

    private void sendChunk(FetchChunk request, ByteString bytes) {
        setup.network().accept(request.from(), new Chunk(setup.node(), request.info(), request.offset(), bytes));
    }
}
