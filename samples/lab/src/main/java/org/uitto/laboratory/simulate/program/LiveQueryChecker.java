package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.program.RecordType.Item;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/**
 * Keeps live queries of the {@link RecordType} open on nodes and clients. Whatever faults, releases and operations it has
 * met, each stream must end at the result of a read, or else have failed.
 */
final class LiveQueryChecker {
    private static final int MAX_STREAMS = 6;

    /** A stream fails at the latest when its reads have timed out for this long. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(70);

    enum Kind implements KryoSerializable {
        GET,
        LIST,
        FIRST,
        PAGE,
        COUNT,
        ALL,
        STREAM
    }

    record Query(Kind kind, String id, long bucket, int viewVersion) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            ViewQuery<Item> rows = tx.query(RecordType.viewOf(viewVersion)).prefix(bucket);
            Object result = switch (kind) {
                case GET -> tx.get(RecordType.KEY, id);
                case LIST -> tx.list(rows);
                case FIRST -> tx.rows(rows, 1);
                case PAGE -> tx.page(rows, 1, Optional.empty()).rows();
                case COUNT -> tx.count(rows);
                case ALL -> tx.all(RecordType.KEY);
                case STREAM -> tx.stream(RecordType.KEY).toList();
            };
            return result.toString();
        }

        Query on(SimulatedProcess process) {
            return new Query(kind, id, bucket, RecordType.viewVersionOf(Release.of(process.system())));
        }
    }

    private final class Subscription {
        final SimulatedProcess process;
        final Query query;
        final SharedKillSwitch cancellation = KillSwitches.shared("live");
        final List<String> results = new ArrayList<>();
        boolean hasEnded;

        Subscription(SimulatedProcess process, Query query) {
            this.process = process;
            this.query = query;
        }

        void start() {
            var _ = CompletionStageConverter.direct(transactionsOf(process)
                            .watch(query)
                            .via(cancellation.flow())
                            .runForeach(results::add, process.system()))
                    .whenComplete((_, failure) -> {
                        hasEnded = true;
                        if (failure != null && process.isAlive()) {
                            onFailure(StageFailures.causeOf(failure));
                        }
                    });
        }

        private void onFailure(Throwable cause) {
            cluster.count("LIVE: FAILED");
            // A rollout may remove its view even in a run without faults.
            cluster.require(
                    cause instanceof ReplicationException.ViewUnavailable
                            || (!cluster.isFailureFree()
                                    && (cause instanceof ReplicationException || TransactionCall.isOutsideLog(cause))),
                    "A live query has failed",
                    query,
                    cause);
        }

        boolean isOpen() {
            return !hasEnded && process.isAlive();
        }
    }

    private final EntityCluster cluster;
    private final SeededRandom random;
    private final boolean isEnabled;
    private final Map<SimulatedProcess, Transactions> byProcess = new HashMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();

    LiveQueryChecker(EntityCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world().random("live queries");
        this.isEnabled = cluster.setup().isShared() && random.chance(0.4);
    }

    /** The queries of one process share a session. */
    private Transactions transactionsOf(SimulatedProcess process) {
        byProcess.keySet().removeIf(each -> !each.isAlive());
        return byProcess.computeIfAbsent(process, _ -> Transactions.simulated(process.raft(), (_, _) -> {}));
    }

    /** May start a stream, or cancel one. */
    void send(SimulatedProcess sender) {
        if (!isEnabled || !random.chance(0.1)) {
            return;
        }
        subscriptions.removeIf(each -> !each.isOpen());
        if (subscriptions.size() < MAX_STREAMS) {
            Query query = new Query(
                    Kind.values()[random.below(Kind.values().length)],
                    RecordType.IDS.get(random.below(RecordType.IDS.size())),
                    random.below(RecordType.BUCKET_COUNT),
                    0);
            subscriptions.add(new Subscription(sender, query.on(sender)));
            subscriptions.getLast().start();
        } else if (random.chance(0.2)) {
            subscriptions.remove(random.below(MAX_STREAMS)).cancellation.shutdown();
        }
    }

    /** Waits for each open stream. They stay open for the next operation. */
    void check() {
        long endNanos = cluster.world().nowNanos() + MAX_DELAY.toNanos();
        for (Subscription each : List.copyOf(subscriptions)) {
            while (each.isOpen()) {
                SimulatedProcess reader = cluster.commands().process().process();
                String expected = cluster.retry(
                        "The procedure of a live query keeps failing",
                        () -> transactionsOf(reader).read(each.query.on(reader)));
                if (!each.results.isEmpty() && each.results.getLast().equals(expected)) {
                    cluster.count(each.results.size() > 1 ? "LIVE: CHANGED" : "LIVE: UNCHANGED");
                    break;
                }
                HistoryChecker.require(
                        cluster.world().nowNanos() < endNanos,
                        "A live query is stale",
                        each.query,
                        each.results,
                        expected);
                cluster.world().runFor(Duration.ofSeconds(1));
            }
        }
    }
}
