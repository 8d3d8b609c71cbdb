package org.uitto.metrics;

import java.util.HashMap;
import java.util.Map;
import org.uitto.replicated.internal.part.LiveQueryCounters;
import org.uitto.replicated.internal.part.TransactionCounters;

/** The counters of the shared logs and procedures that this process has used. Not thread-safe. */
final class TransactionMeters {
    private final Meters node;
    private final TransactionCounters counters;
    private final Map<String, Meters> byLog = new HashMap<>();
    private final Map<String, Meters> byProcedure = new HashMap<>();
    private final Map<String, Meters> byLiveQuery = new HashMap<>();
    private boolean hasLiveQueries;

    TransactionMeters(Meters node, TransactionCounters counters) {
        this.node = node;
        this.counters = counters;
    }

    /** Registers the meters of new logs and procedures. */
    void poll() {
        counters.all()
                .forEach((log, counts) -> byLog.computeIfAbsent(log, _ -> {
                    Meters meters = node.with("group", log);
                    meters.counter(
                            "uitto.transaction.commits",
                            "Transactions of this process that were committed",
                            counts.commits()::sum);
                    meters.counter(
                            "uitto.transaction.refusals",
                            "Transactions of this process that a write has refused, or the leader has rejected",
                            counts.refusals()::sum);
                    meters.counter(
                            "uitto.transaction.conflicts",
                            "Attempts of this process's transactions whose reads had changed",
                            counts.conflicts()::sum);
                    return meters;
                }));
        counters.liveQueries
                .procedures()
                .forEach((name, counts) -> byLiveQuery.computeIfAbsent(name, _ -> add(name, counts)));
        counters.procedures().forEach((name, counts) -> byProcedure.computeIfAbsent(name, _ -> add(name, counts)));
    }

    private Meters add(String procedure, TransactionCounters.OfProcedure counts) {
        Meters meters = node.with("procedure", procedure);
        meters.counter("uitto.procedure.calls", "Calls and reads of a procedure by this process", counts.calls()::sum);
        meters.counter(
                "uitto.procedure.fallbacks",
                "Calls and reads that this process has run itself, because the replica could not",
                counts.fallbacks()::sum);
        meters.counter(
                "uitto.procedure.busy.seconds",
                "Time for which a procedure has run on the threads of this node's replicas",
                () -> counts.nanos().sum() / 1e9);
        meters.counter(
                "uitto.procedure.blocking.reads",
                "Reads of the disk store for which a procedure has blocked a replica of this node",
                counts.blockingReads()::sum);
        return meters;
    }

    private Meters add(String procedure, LiveQueryCounters.OfProcedure counts) {
        if (!hasLiveQueries) {
            hasLiveQueries = true;
            node.gauge(
                    "uitto.watch.queue.age",
                    "seconds",
                    "Time for which a live query of this process has been waiting for its read",
                    () -> counters.liveQueries.queueAgeNanos.get() / 1e9);
            node.counter(
                    "uitto.watch.lost.sessions",
                    "Times that this process has read its live queries again, because a replica could not confirm them",
                    counters.liveQueries.lostSessions::sum);
        }
        Meters meters = node.with("procedure", procedure);
        meters.gauge("uitto.watch.queries", null, "Different live queries of this process", counts.queries()::sum);
        meters.gauge("uitto.watch.subscribers", null, "Open streams of live queries", counts.subscribers()::sum);
        meters.counter("uitto.watch.runs", "Results that this process has read for live queries", counts.runs()::sum);
        meters.counter(
                "uitto.watch.unchanged.runs",
                "Results of live queries that were equal to the one before",
                counts.unchangedRuns()::sum);
        meters.counter(
                "uitto.watch.busy.seconds",
                "Time for which the live queries of this process have run on their replicas",
                () -> counts.nanos().sum() / 1e9);
        return meters;
    }

    void remove() {
        byLiveQuery.values().forEach(Meters::remove);
        byLog.values().forEach(Meters::remove);
        byProcedure.values().forEach(Meters::remove);
    }
}
