package org.uitto.log.store;

import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.uitto.log.NodeId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.store.SnapshotStorage.Save;
import org.uitto.log.store.SnapshotTransfer.Chunk;

/** A snapshot that is being stored. Its {@code toString} names the snapshot. Used by one actor. */
sealed interface SnapshotTask {
    /** A part with its 1-based number. */
    record NumberedPart(int number, ByteString bytes) {}

    /** The target slot. */
    int slot();

    /** Removes the next complete part, if there is one. */
    Optional<NumberedPart> takePart();

    /** Saves a snapshot of this node's own state, which may still be being serialized. */
    final class Saving implements SnapshotTask {
        final Save save;
        private final int slot;
        private final int partBytes;
        private final Runnable onProgress;
        private int takenParts;

        /** @param onProgress runs on any thread when another part may be available */
        Saving(Save save, int slot, int partBytes, Runnable onProgress) {
            this.save = save;
            this.slot = slot;
            this.partBytes = partBytes;
            this.onProgress = onProgress;
        }

        @Override
        public int slot() {
            return slot;
        }

        @Override
        public Optional<NumberedPart> takePart() {
            Optional<NumberedPart> part = save.draft().take(partBytes, onProgress);
            takenParts += part.isPresent() ? 1 : 0;
            return part;
        }

        /** Returns the stored snapshot; empty until all parts have been taken. */
        Optional<StoredSnapshot> result() {
            return save.draft()
                    .info(save.position(), save.configuration())
                    .map(info -> new StoredSnapshot(info, slot, partBytes))
                    .filter(snapshot -> snapshot.partCount() == takenParts);
        }

        @Override
        public String toString() {
            return "snapshot " + save.position();
        }
    }

    /** Fetches another node's snapshot, chunk by chunk. */
    final class Fetching implements SnapshotTask {
        final StoredSnapshot target;
        final IncomingSnapshot received;

        /** The node to fetch from. Another node with the same snapshot may replace it. */
        NodeId source;

        private ByteString buffered = ByteString.emptyByteString();
        private int takenParts;

        Fetching(StoredSnapshot target, NodeId source, int bufferBytes) {
            this.target = target;
            this.source = source;
            this.received = new IncomingSnapshot(target.info(), bufferBytes);
        }

        @Override
        public int slot() {
            return target.slot();
        }

        @Override
        public Optional<NumberedPart> takePart() {
            boolean isLast = received.remainingBytes() == 0 && !buffered.isEmpty();
            if (buffered.length() < target.partBytes() && !isLast) {
                return Optional.empty();
            }
            ByteString part = buffered.take(target.partBytes());
            buffered = buffered.drop(target.partBytes());
            takenParts++;
            return Optional.of(new NumberedPart(takenParts, part));
        }

        /** Returns whether {@code chunk} is the next one expected. */
        boolean expects(Chunk chunk) {
            return chunk.info().equals(target.info()) && chunk.offset() == received.receivedBytes();
        }

        /** Adds the next chunk. */
        void add(ByteString chunk) {
            ByteString within = chunk.take((int) Math.min(chunk.length(), received.remainingBytes()));
            received.add(within);
            buffered = buffered.concat(within);
        }

        @Override
        public String toString() {
            return target.info().toString();
        }
    }
}
