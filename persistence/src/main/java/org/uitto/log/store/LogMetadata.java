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
import org.uitto.log.internal.StorageRecord;
import org.uitto.log.internal.TermAndVote;

/** What a log's mutations come to, beside its entries: each fact as the last of them has it. Not thread-safe. */
final class LogMetadata implements LogMutation.Handler {
    private @Nullable Started start;
    private @Nullable StorageRecord storage;
    private LogPosition last = LogPosition.ZERO;
    private TermAndVote saved = TermAndVote.INITIAL;

    /** The same facts, which go on by themselves from here. */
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

    /** What the node remembers of storages; null before its first start. */
    @Nullable
    StorageRecord storage() {
        return storage;
    }

    /** The position that the log ends with. */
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
    public void onPrefixCompacted(PrefixCompacted compacted) {} // The log ends where it did.

    @Override
    public void onSnapshotInstalled(SnapshotInstalled installed) {
        last = installed.snapshot().position();
    }

    @Override
    public void onLogDiscarded(LogDiscarded discarded) {
        last = LogPosition.ZERO;
    }
}
