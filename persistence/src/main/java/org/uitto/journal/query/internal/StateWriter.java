package org.uitto.journal.query.internal;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.segment.JournalException;
import org.uitto.journal.segment.SegmentStore;

/**
 * Stages the updates of durable states. Each appends the next revision and deletes the earlier ones in the same group
 * commit. Used only by the journal's writer thread; the methods return the reason if the update is refused.
 *
 * <p>The offset of an update is the sum of the revisions of all states after it. That sum grows by one with each update, and
 * is known after a restart without reading any state.
 */
final class StateWriter {
    /** The store for which {@link #lastOffset} was computed. */
    private @Nullable SegmentStore counted;

    private long lastOffset;

    Optional<? extends Exception> upsert(
            SegmentStore store, String persistenceId, long revision, EncodedEvent.Content value, Set<String> tags) {
        String storedId = StateRecord.storedId(persistenceId);
        long current = store.stagedSequenceNr(storedId);
        return revision == current + 1
                ? append(store, storedId, StateRecord.of(revision, Optional.of(value), tags, nextOffset(store)))
                : Optional.of(new IllegalStateException(conflict(persistenceId, revision, current)));
    }

    /** @param revision the revision of the tombstone; empty for the next one */
    Optional<? extends Exception> delete(SegmentStore store, String persistenceId, OptionalLong revision) {
        String storedId = StateRecord.storedId(persistenceId);
        long current = store.stagedSequenceNr(storedId);
        if (revision.isPresent() && revision.getAsLong() != current + 1) {
            return Optional.of(new DeleteRevisionException(conflict(persistenceId, revision.getAsLong(), current)));
        } else if (revision.isEmpty() && current == 0) {
            return Optional.empty();
        } else if (current > store.storedSequenceNr(storedId)) {
            store.commit(); // The tombstone takes the tag of the previous revision, which must be readable.
        }
        Set<String> tags;
        try {
            tags = StateRecord.latest(store, storedId).map(EncodedEvent::tags).orElse(Set.of());
        } catch (IOException | JournalException e) {
            return Optional.of(e);
        }
        return append(store, storedId, StateRecord.of(current + 1, Optional.empty(), tags, nextOffset(store)));
    }

    private Optional<JournalException> append(SegmentStore store, String storedId, EncodedEvent state) {
        Optional<JournalException> refused = store.append(state.toWrite(storedId, state.sequenceNr()));
        if (refused.isEmpty()) {
            lastOffset++;
            // If the disk is too full for this, the next update deletes both revisions.
            store.delete(storedId, state.sequenceNr() - 1);
        }
        return refused;
    }

    private long nextOffset(SegmentStore store) {
        if (store != counted) {
            lastOffset = 0;
            store.forEachPersistenceId((id, revision) -> lastOffset += StateRecord.isStoredId(id) ? revision : 0);
            counted = store;
        }
        return lastOffset + 1;
    }

    private static String conflict(String persistenceId, long revision, long current) {
        return "Revision " + revision + " of persistence id \"" + persistenceId
                + "\" is refused, because the stored revision is "
                + current + " and the next must be " + (current + 1)
                + ". If two actors use this persistence id at once, the later one must stop.";
    }
}
