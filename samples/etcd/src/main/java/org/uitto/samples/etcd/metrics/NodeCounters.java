package org.uitto.samples.etcd.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts a node's writes, watches and leader changes. Thread-safe. */
public final class NodeCounters {
    private final LongAdder pendingProposals = new LongAdder();
    private final LongAdder failedProposals = new LongAdder();
    private final LatencyHistogram commits = new LatencyHistogram();
    private final LatencyHistogram fsyncs = new LatencyHistogram();
    private final LongAdder watchStreams = new LongAdder();
    private final LongAdder watchers = new LongAdder();
    private final LongAdder leaderChanges = new LongAdder();
    private final AtomicLong lastLedTerm = new AtomicLong();

    /** Counts a write that this node sends to the leader, and returns the time for {@link #proposalFinished}. */
    public long proposalStarted() {
        pendingProposals.increment();
        return System.nanoTime();
    }

    /** Counts the end of a write. It has failed if the store has not replied. */
    public void proposalFinished(long startNanos, boolean hasFailed) {
        pendingProposals.decrement();
        if (hasFailed) {
            failedProposals.increment();
        } else {
            commits.record(System.nanoTime() - startNanos);
        }
    }

    /** Records the duration of a write to the journal, including its fsync. */
    public void journalWritten(long nanos) {
        fsyncs.record(nanos);
    }

    /** Changes the number of open watch streams. */
    public void addWatchStreams(int difference) {
        watchStreams.add(difference);
    }

    /** Changes the number of watches. */
    public void addWatchers(int difference) {
        watchers.add(difference);
    }

    /** Records that this node knows the leader of {@code term}. */
    public void leaderSeen(long term) {
        if (lastLedTerm.getAndAccumulate(term, Math::max) < term) {
            leaderChanges.increment();
        }
    }

    /** Writes all metrics. */
    public void writeTo(Exposition out) {
        out.gauge("etcd_server_proposals_pending", pendingProposals.sum());
        out.counter("etcd_server_proposals_failed_total", failedProposals.sum());
        out.counter("etcd_server_leader_changes_seen_total", leaderChanges.sum());
        out.gauge("etcd_debugging_mvcc_watch_stream_total", watchStreams.sum());
        out.gauge("etcd_debugging_mvcc_watcher_total", watchers.sum());
        out.histogram("etcd_disk_wal_fsync_duration_seconds", fsyncs);
        out.histogram("etcd_disk_backend_commit_duration_seconds", commits);
    }
}
