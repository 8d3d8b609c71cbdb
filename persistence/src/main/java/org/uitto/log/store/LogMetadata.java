package org.uitto.log.store;

import org.jspecify.annotations.Nullable;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.StorageRecord;
import org.uitto.log.TermAndVote;

/** The state of a log other than its entries, as the mutations so far have left it. Not thread-safe. */
final class LogMetadata implements LogMutation.Handler {
    private @Nullable Started start;
    private @Nullable StorageRecord storage;
    private LogPosition last = LogPosition.ZERO;
    private TermAndVote saved = TermAndVote.INITIAL;

    /** Returns an independent copy. */
    LogMetadata copy() {
        LogMetadata copy = new LogMetadata();
        copy.start = start;
        copy.storage = storage;
        copy.last = last;
        copy.saved = saved;
        return copy;
    }

    /** The last start of the node; null before its first. */
    @Nullable
    Started start() {
        return start;
    }

    /** The storage record; null before the node's first start. */
    @Nullable
    StorageRecord storage() {
        return storage;
    }

    /** The last position of the log. */
    LogPosition last() {
        return last;
    }

    /** The node's term and vote. */
    TermAndVote saved() {
        return saved;
    }

    @Override
    public void onStarted(Started started) {
        start = started;
    }

    @Override
    public void onStorageSaved(StorageSaved changed) {
        storage = changed.value();
    }

    @Override
    public void onTermAndVoteSaved(TermAndVoteSaved changed) {
        saved = changed.value();
    }

    @Override
    public void onEntriesAppended(EntriesAppended appended) {
        last = appended.last();
    }

    @Override
    public void onPrefixCompacted(PrefixCompacted compacted) {
        // A replay sees no entries if the compaction has removed them all.
        if (compacted.base().index() > last.index()) {
            last = compacted.base();
        }
    }

    @Override
    public void onSnapshotInstalled(SnapshotInstalled installed) {
        last = installed.snapshot().position();
    }

    @Override
    public void onLogDiscarded(LogDiscarded discarded) {
        last = LogPosition.ZERO;
    }
}
