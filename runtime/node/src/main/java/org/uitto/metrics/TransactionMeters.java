package org.uitto.metrics;

import java.util.HashMap;
import java.util.Map;
import org.uitto.replicated.internal.part.TransactionCounters;

/** The counters of each shared log to which this process has sent a transaction. Not thread-safe. */
final class TransactionMeters {
    private final Meters node;
    private final TransactionCounters counters;
    private final Map<String, Meters> byLog = new HashMap<>();

    TransactionMeters(Meters node, TransactionCounters counters) {
        this.node = node;
        this.counters = counters;
    }

    /** Registers the meters of new logs. */
    void poll() {
        counters.all()
                .forEach((log, counts) -> byLog.computeIfAbsent(log, added -> {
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
    }

    void remove() {
        byLog.values().forEach(Meters::remove);
    }
}
