package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.pekko.Done;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Transactions;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.UserRecord;

/** Creates {@link UserRecord}s, and writes to them. Each write takes a new unique key, and moves a row of the view. */
final class RecordWorkload {
    private static final Duration TIMEOUT = Run.TIMEOUT;
    private static final int RECORDS_PER_TRANSACTION = 50;
    private static final int TRANSACTIONS_IN_FLIGHT = 16;
    private static final int WRITES_IN_FLIGHT = 64;
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    private final Run run;
    private final int count;
    private final Records<UserRecord> users;
    private final AtomicLong nextNumber;

    RecordWorkload(Run run, int count) {
        this.run = run;
        this.count = count;
        this.users = Records.of(run.client(), UserRecord.KEY);
        this.nextNumber = new AtomicLong(count);
    }

    /** Creates the records with the numbers below {@code count}. */
    void load() throws InterruptedException, ExecutionException, TimeoutException {
        Transactions transactions = Transactions.of(run.client()).withTimeout(TIMEOUT);
        Deque<CompletionStage<Done>> pending = new ArrayDeque<>();
        long reportedNanos = System.nanoTime();
        for (int next = 0; next < count; next += RECORDS_PER_TRANSACTION) {
            int first = next;
            int end = Math.min(count, first + RECORDS_PER_TRANSACTION);
            pending.add(transactions.submit(tx -> {
                Pending<Done> reply = tx.create(UserRecord.KEY, UserRecord.idOf(first), UserRecord.numbered(first));
                for (int number = first + 1; number < end; number++) {
                    tx.create(UserRecord.KEY, UserRecord.idOf(number), UserRecord.numbered(number));
                }
                return reply;
            }));
            while (pending.size() > (end == count ? 0 : TRANSACTIONS_IN_FLIGHT)) {
                Run.join(pending.remove());
            }
            if (System.nanoTime() - reportedNanos > REPORT_INTERVAL.toNanos()) {
                reportedNanos = System.nanoTime();
                run.log("Created " + end + " of " + count + " records");
            }
        }
    }

    /** Replaces a record by one with a new key. */
    CompletionStage<Done> write(int number, Duration timeout) {
        return users.withTimeout(timeout)
                .put(UserRecord.idOf(number), UserRecord.numbered(nextNumber.getAndIncrement()));
    }

    /** Reads a page of the view. */
    CompletionStage<?> query(Duration timeout) {
        return users.query(UserRecord.BY_CITY).page(10, timeout);
    }

    /** Starts writing to random records. Record 0 is left out, so that it can be erased. */
    Writes startWrites() {
        return new Writes();
    }

    /** Writes that run until they are stopped. */
    final class Writes implements ClosedLoopLoadGenerator.Listener<Done> {
        private final Histogram micros = new ConcurrentHistogram(2);
        private final AtomicLong failureCount = new AtomicLong();
        private final long startNanos = System.nanoTime();
        private final ClosedLoopLoadGenerator<Object, Done> load = new ClosedLoopLoadGenerator<>(
                run.client(), () -> write(ThreadLocalRandom.current().nextInt(1, count), TIMEOUT), this);

        private Writes() {
            load.start(WRITES_IN_FLIGHT);
        }

        @Override
        public void onReply(long sentNanos, Done reply) {
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sentNanos));
        }

        @Override
        public void onFailure(long sentNanos, Throwable failure) {
            if (failureCount.getAndIncrement() == 0) {
                run.print("A write failed: " + failure);
            }
        }

        /** Stops, and adds the figures with the prefix {@code phase}. */
        void stop(String phase, Map<String, Object> figures)
                throws InterruptedException, ExecutionException, TimeoutException {
            Run.join(load.stop());
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            figures.put(phase + "_writes_per_second", Math.round(micros.getTotalCount() / seconds));
            figures.put(phase + "_p99_ms", Math.round(micros.getValueAtPercentile(99) / 100.0) / 10.0);
            figures.put(phase + "_max_ms", micros.getMaxValue() / 1_000);
            figures.put(phase + "_failures", failureCount.get());
        }
    }
}
