package org.uitto.metrics;

import java.util.HashMap;
import java.util.Map;
import org.uitto.replicated.internal.part.TransactionCounters;

/** The counters of the shared logs and procedures that this process has used. Not thread-safe. */
final class TransactionMeters {
    private final Meters node;
    private final TransactionCounters counters;
    private final Map<String, Meters> byLog = new HashMap<>();
    private final Map<String, Meters> byProcedure = new HashMap<>();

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

    void remove() {
        byLog.values().forEach(Meters::remove);
        byProcedure.values().forEach(Meters::remove);
    }
}
