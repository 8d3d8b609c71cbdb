package org.uitto.log.store;

import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.uitto.log.NodeId;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.SnapshotStorage.Save;
import org.uitto.log.store.SnapshotTransfer.Chunk;

/** A snapshot on its way to the disk. Its {@code toString} names it. Used by one actor. */
sealed interface SnapshotTask {
    /** A part, and its number, from 1. */
    record NumberedPart(int number, ByteString bytes) {}

    /** Where it goes. */
    int slot();

    /** A part that is here and was not taken yet. */
    Optional<NumberedPart> takePart();

    /** One of this node's own state, whose bytes may still be in the making. */
    final class Saving implements SnapshotTask {
        final Save save;
        private final int slot;
        private final int partBytes;
        private final Runnable onNews;
        private int takenParts;

        /** @param onNews is run on any thread when a part that was not there may be */
        Saving(Save save, int slot, int partBytes, Runnable onNews) {
            this.save = save;
            this.slot = slot;
            this.partBytes = partBytes;
            this.onNews = onNews;
        }

        @Override
        public int slot() {
            return slot;
        }

        @Override
        public Optional<NumberedPart> takePart() {
            Optional<NumberedPart> part = save.draft().take(partBytes, onNews);
            takenParts += part.isPresent() ? 1 : 0;
            return part;
        }

        /** What it has become; empty until all its parts were taken. */
        Optional<StoredSnapshot> result() {
            return save.draft()
                    .named(save.position(), save.configuration())
                    .map(info -> new StoredSnapshot(info, slot, partBytes))
                    .filter(snapshot -> snapshot.partCount() == takenParts);
        }

        @Override
        public String toString() {
            return "snapshot " + save.position();
        }
    }

    /** One of another node, which is asked for chunk after chunk. */
    final class Fetching implements SnapshotTask {
        final StoredSnapshot target;
        final IncomingSnapshot arrived;

        /** Who is asked. Another node that has the same snapshot may take its place. */
        NodeId source;

        private ByteString untaken = ByteString.emptyByteString();
        private int takenParts;

        Fetching(StoredSnapshot target, NodeId source, int bufferBytes) {
            this.target = target;
            this.source = source;
            this.arrived = new IncomingSnapshot(target.info(), bufferBytes);
        }

        @Override
        public int slot() {
            return target.slot();
        }

        @Override
        public Optional<NumberedPart> takePart() {
            boolean isLast = arrived.missing() == 0 && !untaken.isEmpty();
            if (untaken.length() < target.partBytes() && !isLast) {
                return Optional.empty();
            }
            ByteString part = untaken.take(target.partBytes());
            untaken = untaken.drop(target.partBytes());
            takenParts++;
            return Optional.of(new NumberedPart(takenParts, part));
        }

        /** Whether {@code chunk} is what comes next. */
        boolean awaits(Chunk chunk) {
            return chunk.info().equals(target.info()) && chunk.offset() == arrived.count();
        }

        /** Takes what comes next. */
        void add(ByteString chunk) {
            ByteString within = chunk.take((int) Math.min(chunk.length(), arrived.missing()));
            arrived.add(within);
            untaken = untaken.concat(within);
        }

        @Override
        public String toString() {
            return target.info().toString();
        }
    }
}
