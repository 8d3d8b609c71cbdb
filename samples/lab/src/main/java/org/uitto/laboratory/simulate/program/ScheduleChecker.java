package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/**
 * Schedules, replaces and removes calls in the shared log. Each transaction also stores a record, and each call notes its
 * runs there. Whatever a restore or a recovery has undone, a call must thus have run once if its record exists, and never otherwise.
 */
final class ScheduleChecker {
    static final EntityTypeKey<RecordCommand<Reminder>> KEY = RecordBehavior.typeKey("Reminder");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_CALLS_PER_CHECK = 12;
    private static final String CANCELLED = "cancelled-";

    /** @param violation empty for none */
    record Reminder(Instant due, int runCount, String violation) implements KryoSerializable {}

    record Remind(String id, boolean isReplaced) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            Reminder before = tx.get(KEY, id).orElse(new Reminder(Instant.EPOCH, 0, "was not committed"));
            String violation = before.violation;
            if (isReplaced || tx.get(KEY, CANCELLED + id).isPresent()) {
                violation = "was replaced or unscheduled";
            } else if (tx.now().isBefore(before.due)) {
                violation = "was not due";
            }
            tx.put(KEY, id, new Reminder(before.due, before.runCount + 1, violation));
            return true;
        }
    }

    /** Whether this run schedules calls. */
    final boolean isEnabled;

    private final EntityCluster cluster;
    private final SeededRandom random;
    private final Map<SimulatedProcess, SimulatedEntityType<RecordCommand<Reminder>>> byProcess = new HashMap<>();

    /** The id of the latest call that is known to be scheduled; empty before the first. An earlier unschedule would miss it. */
    private String lastCommitted = "";

    private int sentCount;
    private int checkedCount;

    ScheduleChecker(EntityCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world().random("scheduled calls");
        this.isEnabled = cluster.setup().isShared() && random.chance(0.4);
    }

    SimulatedEntityType<RecordCommand<Reminder>> on(SimulatedProcess process) {
        byProcess.keySet().removeIf(each -> !each.isAlive());
        return byProcess.computeIfAbsent(
                process,
                _ -> new SimulatedEntityType<>(
                        process.raft(), Entity.of(KEY, context -> new RecordBehavior<Reminder>(context) {})));
    }

    /** May send a transaction, whose outcome does not matter. */
    void send(SimulatedProcess sender) {
        if (!isEnabled || sentCount >= checkedCount + MAX_CALLS_PER_CHECK || !random.chance(0.1)) {
            return;
        }
        Transactions transactions = Transactions.simulated(sender.raft(), (_, _) -> {});
        if (!lastCommitted.isEmpty() && random.chance(0.2)) {
            String id = lastCommitted;
            var _ = transactions.submit(tx -> {
                tx.unschedule(id);
                return tx.create(KEY, CANCELLED + id, new Reminder(Instant.EPOCH, 0, ""));
            });
            return;
        }
        String id = "r" + sentCount++;
        long delayMillis = random.between(-100, 10_000);
        var _ = transactions
                .submit(tx -> {
                    Instant due = tx.now().plusMillis(delayMillis);
                    tx.schedule(id, tx.now(), new Remind(id, true));
                    tx.schedule(id, due, new Remind(id, false));
                    return tx.create(KEY, id, new Reminder(due, 0, ""));
                })
                .thenRun(() -> lastCommitted = id);
    }

    /** Waits for the calls that are left, and checks all. */
    void check() {
        long endNanos = cluster.world().nowNanos() + EntityCluster.LIMIT.toNanos();
        for (int number = 0; number < sentCount; number++) {
            String id = "r" + number;
            Optional<Reminder> found = get(id);
            while (found.filter(reminder -> reminder.runCount == 0).isPresent()
                    && get(CANCELLED + id).isEmpty()) {
                HistoryChecker.require(cluster.world().nowNanos() < endNanos, "A scheduled call has not run", id);
                cluster.world().runFor(Duration.ofSeconds(1));
                found = get(id);
            }
            found.ifPresent(reminder -> {
                HistoryChecker.require(
                        reminder.runCount <= 1 && reminder.violation.isEmpty(),
                        "A scheduled call has run wrongly",
                        id,
                        reminder);
                cluster.count(reminder.runCount == 0 ? "SCHEDULE: UNSCHEDULED" : "SCHEDULE: RUN");
            });
        }
        checkedCount = sentCount;
    }

    private Optional<Reminder> get(String id) {
        return cluster.retry(
                        "The reminders are unavailable",
                        () -> on(cluster.commands().process().process())
                                .<RecordCommand.Current<Reminder>>ask(id, RecordCommand.Get::new, TIMEOUT))
                .value();
    }
}
