package org.uitto.laboratory.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.OrderCheckingClient;
import org.uitto.laboratory.internal.run.Verdict;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.counter.Counter;

/** Records the outcome of each increment and the duration of each failover. Thread-safe. */
final class OutcomeRecorder implements ClosedLoopLoadGenerator.Listener<Counter.Value> {
    /** The number of increments by outcome. */
    record Counts(long acknowledged, long unknown, long withoutEffect) {
        long total() {
            return acknowledged + unknown + withoutEffect;
        }
    }

    private long acknowledged;
    private long unknown;
    private long withoutEffect;
    private OrderCheckingClient.Result order = OrderCheckingClient.Result.EMPTY;
    private final BitSet returnedValues = new BitSet();
    private Optional<String> contradiction = Optional.empty();

    private OptionalLong killedAtNanos = OptionalLong.empty();
    private final List<Duration> failovers = new ArrayList<>();

    @Override
    public synchronized void onReply(long sentNanos, Counter.Value reply) {
        acknowledged++;
        checkReply(reply.value());
        if (killedAtNanos.isPresent() && sentNanos - killedAtNanos.getAsLong() > 0) {
            failovers.add(Duration.ofNanos(System.nanoTime() - killedAtNanos.getAsLong()));
            killedAtNanos = OptionalLong.empty();
        }
    }

    /** Each increment yields a distinct value, so a duplicate reply means that one was lost. */
    private void checkReply(long value) {
        if (value < 1 || value > Integer.MAX_VALUE) {
            contradiction = Optional.of("an increment of the counter returned the impossible value " + value);
        } else if (returnedValues.get((int) value)) {
            contradiction = Optional.of("two increments of the counter returned the same value, " + value);
        } else {
            returnedValues.set((int) value);
        }
    }

    @Override
    public synchronized void onFailure(long sentNanos, Throwable failure) {
        if (failure instanceof ReplicationException.Rejected) {
            contradiction = Optional.of("an addition was rejected: " + failure.getMessage());
        }
        if (failure instanceof ReplicationException replication && replication.isWithoutEffect()) {
            withoutEffect++;
        } else {
            unknown++;
        }
    }

    synchronized void onOrderChecked(OrderCheckingClient.Result result) {
        order = result;
    }

    /** Starts timing a failover, which ends with the first reply to a command sent after this. */
    synchronized void killed(long nowNanos) {
        killedAtNanos = OptionalLong.of(nowNanos);
    }

    synchronized boolean isFailingOver() {
        return killedAtNanos.isPresent();
    }

    synchronized List<Duration> failovers() {
        return List.copyOf(failovers);
    }

    synchronized Counts counts() {
        return new Counts(acknowledged, unknown, withoutEffect);
    }

    /** Returns an observation that is impossible for a correct counter, if any. */
    synchronized Optional<String> contradiction() {
        return contradiction;
    }

    /**
     * Checks the final value of the counter against the outcomes.
     *
     * @param exactly the number of additions that must all have succeeded; 0 for any
     */
    synchronized Verdict verdict(long counter, boolean replicasAgree, long exactly) {
        List<String> violations = new ArrayList<>(contradiction().stream().toList());
        if (counter < acknowledged) {
            violations.add("acknowledged additions are missing");
        } else if (counter > acknowledged + unknown) {
            violations.add("the counter exceeds the number of possible additions");
        }
        order.violation().ifPresent(violations::add);
        if (!replicasAgree) {
            violations.add("the replicas differ");
        }
        if (exactly > 0 && (counter != exactly || acknowledged != exactly)) {
            violations.add("expected " + exactly + " additions, each acknowledged and counted once");
        }
        String figures = "acknowledged=" + acknowledged + " unknown=" + unknown + " counter=" + counter + " failovers="
                + failovers.size() + " " + Verdict.failoverFigures(failovers) + " order-checked=" + order.checked();
        return new Verdict("violated", figures, violations);
    }
}
