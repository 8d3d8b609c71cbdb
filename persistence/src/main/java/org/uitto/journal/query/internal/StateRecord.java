package org.uitto.journal.query.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.ReservedIds;
import org.uitto.journal.segment.Replay;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoredEvents;

/**
 * The format of a durable state: an event whose sequence number is the revision, and whose metadata is the offset (8 bytes).
 * A deletion is a tombstone, an event without a payload that keeps the revision and the tag.
 */
final class StateRecord {
    private static final String TOMBSTONE_MANIFEST = "deleted";

    private StateRecord() {}

    /** Returns the journal's persistence id for the application's {@code persistenceId}. */
    static String storedId(String persistenceId) {
        return ReservedIds.STATE + persistenceId;
    }

    /** Returns the application's persistence id for {@code storedId}. */
    static String persistenceId(String storedId) {
        return storedId.substring(ReservedIds.STATE.length());
    }

    static boolean isStoredId(String id) {
        return id.startsWith(ReservedIds.STATE);
    }

    /** @param value empty for a tombstone */
    static EncodedEvent of(long revision, Optional<EncodedEvent.Content> value, Set<String> tags, long offset) {
        return new EncodedEvent(
                revision,
                System.currentTimeMillis(),
                "",
                value.isPresent() ? "" : TOMBSTONE_MANIFEST,
                "",
                Optional.of(EncodedEvent.Content.ofBytes(
                        ByteBuffer.allocate(Long.BYTES).putLong(0, offset))),
                value.orElseGet(() -> EncodedEvent.Content.ofBytes(ByteBuffer.allocate(0))),
                tags);
    }

    static boolean isTombstone(EncodedEvent state) {
        return state.adapterManifest().equals(TOMBSTONE_MANIFEST);
    }

    static long offsetOf(EncodedEvent state) {
        return state.metadata().orElseThrow().bytes().getLong(0);
    }

    /** Reads the latest durable revision; empty if there is none, or a repair has discarded it. Blocks. */
    static Optional<EncodedEvent> latest(SegmentStore store, String storedId) throws IOException {
        while (true) {
            long revision = store.highestSequenceNr(storedId);
            try (Replay replay = store.replay(storedId, revision, revision)) {
                Optional<StoredEvents> stored = replay.next();
                if (stored.isPresent()) {
                    List<EncodedEvent> events = LoadedEvent.decode(storedId, stored.get());
                    return Optional.of(events.getFirst());
                }
            }
            if (store.highestSequenceNr(storedId) == revision) { // Otherwise it was replaced during the read.
                return Optional.empty();
            }
        }
    }
}
