package org.uitto.role.internal;

import java.util.List;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.internal.LogWindow;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.LogNotice.Persisted;

/**
 * What one node writes in one group: at once into the log in memory, and to the disk when it can. Writes are numbered, so that what must not be
 * said before one is durable can wait for it. Not thread-safe.
 */
final class Writes implements LogMutation.Handler {
    /** Who is concerned by what is written. */
    interface Concerned {
        /** {@code mutations} are to become durable, behind all that was written before. */
        void toDisk(long writeNumber, List<LogMutation> mutations);

        /** The log has other entries, and may have another configuration. */
        void logChanged();

        /** {@code snapshot} is what the log builds on, once the write of this number is durable. */
        void logBuildsOn(StoredSnapshot snapshot, long writeNumber);
    }

    private final LogWindow log;
    private final PeerIncarnations storages;
    private final Concerned concerned;
    private final DiskProgress disk;
    private long last;
    private long lastTerm;

    /** Nothing was written yet behind {@code log}, all of which is durable. */
    Writes(LogWindow log, PeerIncarnations storages, Concerned concerned) {
        this.log = log;
        this.storages = storages;
        this.concerned = concerned;
        this.disk = new DiskProgress(log.last());
    }

    /** The number of the last write. */
    long last() {
        return last;
    }

    /** The number of the last write that has to be durable before any message leaves: it says in which term, and on which storage, this node is. */
    long lastTerm() {
        return lastTerm;
    }

    /** How far the disk is. */
    DiskProgress disk() {
        return disk;
    }

    /** Writes {@code mutations}, if there are any. */
    void write(List<LogMutation> mutations, long nowNanos) {
        if (mutations.isEmpty()) {
            return;
        }
        last++;
        disk.onWriteStarted(last, nowNanos);
        for (LogMutation mutation : mutations) {
            mutation.accept(this);
        }
        concerned.toDisk(last, mutations);
    }

    /** A write, and all before it, is durable. */
    void durable(Persisted persisted, long nowNanos) {
        disk.onWriteCompleted(persisted, log, nowNanos);
    }

    @Override
    public void onEntriesAppended(EntriesAppended appended) {
        disk.replacedAfter(appended.prev().index());
        log.apply(appended);
        concerned.logChanged();
    }

    @Override
    public void onPrefixCompacted(PrefixCompacted compacted) {
        log.apply(compacted);
        concerned.logBuildsOn(compacted.snapshot(), last);
    }

    @Override
    public void onSnapshotInstalled(SnapshotInstalled installed) {
        disk.replacedAfter(0);
        log.apply(installed);
        concerned.logChanged();
        concerned.logBuildsOn(installed.snapshot(), last);
    }

    @Override
    public void onTermAndVoteSaved(TermAndVoteSaved saved) {
        lastTerm = last;
    }

    @Override
    public void onStorageSaved(StorageSaved saved) {
        storages.apply(saved);
        lastTerm = last; // Nothing leaves under a name that may be forgotten.
    }

    @Override
    public void onStarted(Started started) {
        throw new IllegalStateException("A start is counted before a node has a role: " + started);
    }

    @Override
    public void onLogDiscarded(LogDiscarded discarded) {
        throw new IllegalStateException("A log is given up before a node has a role");
    }
}
