package org.uitto.log.store;

import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;

/**
 * Tracks which journal events a log still needs. Log indexes are not journal sequence numbers: an event holds many
 * entries, including ones that were truncated later.
 */
final class JournalRetention implements LogMutation.Handler {
    /** The spans, in the order of both their sequence numbers and their indexes. */
    private final SpanQueue spans = new SpanQueue();

    private long baseIndex;
    private long lastIndex;
    private long compactedAtSequenceNr;

    /** The sequence number of the event that contains the current mutation. */
    private long storedAt;

    /** Records a mutation of the event {@code sequenceNr}. Must be called in order. */
    void onStored(long sequenceNr, LogMutation mutation) {
        storedAt = sequenceNr;
        mutation.accept(this);
    }

    @Override
    public void onStarted(Started started) {} // Everything but the entries is rewritten with each compaction.

    @Override
    public void onStorageSaved(StorageSaved saved) {}

    @Override
    public void onTermAndVoteSaved(TermAndVoteSaved saved) {}

    @Override
    public void onEntriesAppended(EntriesAppended appended) {
        truncateAfter(appended.prev().index());
        spans.addLast(storedAt, appended.prev());
        lastIndex = appended.last().index();
    }

    @Override
    public void onPrefixCompacted(PrefixCompacted compacted) {
        compactUpTo(compacted.base().index());
        compactedAtSequenceNr = storedAt;
    }

    @Override
    public void onSnapshotInstalled(SnapshotInstalled installed) {
        spans.clear();
        lastIndex = installed.snapshot().position().index();
        baseIndex = lastIndex;
        compactedAtSequenceNr = storedAt;
    }

    @Override
    public void onLogDiscarded(LogDiscarded discarded) {
        spans.clear(); // The events stay until the next compaction.
        lastIndex = 0;
        baseIndex = 0;
    }

    private void truncateAfter(long index) {
        while (!spans.isEmpty() && Math.max(baseIndex, spans.prevIndex(spans.size() - 1)) >= index) {
            spans.removeLast();
        }
    }

    private void compactUpTo(long index) {
        baseIndex = Math.max(baseIndex, index);
        while (!spans.isEmpty() && (spans.size() == 1 ? lastIndex : spans.prevIndex(1)) <= index) {
            spans.removeFirst();
        }
    }

    /**
     * Returns the sequence number up to which, inclusive, events may be deleted; 0 if all are needed. The event of the
     * newest compaction repeats all state other than entries, so earlier events matter only for their entries.
     */
    long deletableTo() {
        long firstNeeded =
                spans.isEmpty() ? compactedAtSequenceNr : Math.min(compactedAtSequenceNr, spans.sequenceNr(0));
        return Math.max(0, firstNeeded - 1);
    }
}
