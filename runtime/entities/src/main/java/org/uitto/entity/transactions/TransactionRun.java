package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.transaction.RangeCommand;
import org.uitto.entity.records.RecordCommand;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.text.internal.Durations;

/** One call of {@link Transactions#run}, with all its attempts. Not thread-safe. */
final class TransactionRun<R> {
    /** The conflicts after which the next attempt starts at once. Each further one adds 1 ms to the pause. */
    private static final int CONFLICTS_WITHOUT_PAUSE = 3;

    private static final int MAX_PAUSE_MILLIS = 50;

    /** The conflicts with a leader that lacks a view, after which the type is too busy to query it. */
    private static final int MAX_CONFLICTS_WITHOUT_VIEW = 10;

    private final TransactionClient client;
    private final TransactionKey key;
    private final Duration timeout;
    private final WriteSteps.Purpose purpose;
    private final Function<Transaction, R> function;
    private final long startNanos;
    private final Set<String> completeVersions = new HashSet<>();
    private EntityTurns.@Nullable Turn turn;
    private int conflictCount;
    private int conflictCountWithoutView;

    TransactionRun(
            TransactionClient client,
            TransactionKey key,
            Duration timeout,
            WriteSteps.Purpose purpose,
            Function<Transaction, R> function) {
        this.purpose = purpose;
        this.client = client;
        this.key = key;
        this.timeout = timeout;
        this.function = function;
        this.startNanos = client.node.nanoTime();
    }

    R run() {
        try {
            TransactionOutcome.Repeated stored = lookUp(false);
            return stored == null ? attempts() : resultOf(stored);
        } finally {
            if (turn != null) {
                turn.end();
            }
        }
    }

    private R resultOf(TransactionOutcome.Repeated stored) {
        return TransactionKey.resultOf(stored.result(), stored.values(), client.results);
    }

    private TransactionOutcome.@Nullable Repeated lookUp(boolean isFresh) {
        return key.isPresent()
                ? client.awaitRead(
                                client.sender.lookUp(
                                        client.onlyLog, key.reading(Transact.Mode.CHECK, List.of()), isFresh, timeout),
                                timeout)
                        .orElse(null)
                : null;
    }

    private R attempts() {
        while (true) {
            WriteSteps writes = new WriteSteps(client, purpose);
            ReadSteps reads = new ReadSteps(client, timeout, writes);
            Attempt attempt = new Attempt(client, writes, reads, completeVersions);
            R result = null;
            TransactionOutcome outcome = null;
            try {
                result = attempt.writes.collect(() -> function.apply(attempt));
            } catch (Throwable thrown) {
                outcome = excuseFor(ApplicationExceptionPolicy.contain(thrown), reads);
                if (outcome == null) {
                    throw thrown;
                }
            }
            outcome = outcome == null ? commit(reads, writes, result) : outcome;
            if (outcome instanceof TransactionOutcome.Repeated stored) {
                return resultOf(stored);
            } else if (outcome instanceof TransactionOutcome.Conflict conflict) {
                awaitNextAttempt(reads.subjectOf(conflict), conflict.doubt());
            } else if (!needsNoCopy(outcome, attempt)) {
                complete(attempt, outcome);
                return nullable(result);
            }
        }
    }

    @SuppressWarnings("NullAway") // A function may return null.
    private static <R> R nullable(@Nullable R result) {
        return result;
    }

    private static void complete(Attempt attempt, TransactionOutcome outcome) {
        try {
            attempt.writes.complete(outcome);
        } catch (ReplicationException refusal) {
            throw refusal.withCaller();
        }
    }

    /** Returns the conflict or the stored outcome because of which a failure of the function does not count; null if it does. */
    private @Nullable TransactionOutcome excuseFor(Throwable failure, ReadSteps reads) {
        if (reads.conflict != null) {
            return reads.conflict;
        } else if (failure instanceof ReplicationException && !(failure instanceof ReplicationException.Rejected)) {
            return null; // The log is unavailable.
        } else if (reads.steps.isEmpty()) {
            return lookUp(true);
        }
        // Even a single read may have led to a later one that has failed.
        TransactionOutcome outcome = check(reads);
        return outcome instanceof TransactionOutcome.Done ? null : outcome;
    }

    private TransactionOutcome check(ReadSteps reads) {
        return client.awaitRead(reads.check(key), timeout);
    }

    private TransactionOutcome commit(ReadSteps reads, WriteSteps writes, @Nullable R result) {
        if (writes.isEmpty() && !key.isPresent()) {
            return reads.isAtomic() ? new TransactionOutcome.Done(List.of()) : check(reads);
        }
        List<TransactionStep> steps = new ArrayList<>(reads.steps);
        steps.addAll(writes.steps);
        var request = key.committing(reads.hashes, writes, result, client.results);
        return client.await(
                steps.isEmpty()
                        ? client.sender.sendKey(client.onlyLog, request, timeout)
                        : client.sender.send(steps, Transact.Mode.COMMIT, request, timeout),
                timeout);
    }

    /** Returns whether an update was refused only because this release reads its record differently, without losing a field. */
    private boolean needsNoCopy(TransactionOutcome outcome, Attempt attempt) {
        if (!(outcome instanceof TransactionOutcome.Refused(int write, RecordCommand.CopyDiffers<?> differs, var _))) {
            return false;
        } else if (!differs.unknownFields().isEmpty()) {
            throw new ReplicationException.Rejected(
                            "The transaction had no effect, because its update of "
                                    + attempt.writes.steps.get(write).target()
                                    + " could lose the values of " + differs.unknownFields()
                                    + ", which this process reads differently than the leader. Deploy the same release on both.")
                    .withCaller();
        }
        // The leader has just found all reads unchanged, so its fields are those of each record of this class.
        return completeVersions.addAll(
                attempt.versionsOf(differs.current().value().orElseThrow().getClass()));
    }

    /** Holds one turn at a time, so that no two calls wait for each other. */
    private void awaitNextAttempt(String entity, String doubt) {
        if (doubt.equals(RangeCommand.LACKS_VIEW) && ++conflictCountWithoutView >= MAX_CONFLICTS_WITHOUT_VIEW) {
            throw new ReplicationException.ViewUnavailable(
                            "The transaction had no effect, because its query of " + entity + " cannot be checked: "
                                    + doubt
                                    + ", and the type has changed during each attempt. Finish the rolling update. To avoid this,"
                                    + " deploy a view before transactions use it; see docs/guide/views.md.",
                            false)
                    .withCaller();
        } else if (turn == null || !turn.entity.equals(entity)) {
            if (turn != null) {
                turn.end();
            }
            turn = client.turns.take(entity);
        }
        if (++conflictCount > CONFLICTS_WITHOUT_PAUSE) {
            int pauseMillis = Math.min(conflictCount - CONFLICTS_WITHOUT_PAUSE, MAX_PAUSE_MILLIS);
            client.waitFor(new CompletableFuture<>(), Duration.ofMillis(pauseMillis));
        }
        Duration remaining = timeout.minusNanos(client.node.nanoTime() - startNanos);
        boolean hasTurn = !remaining.isNegative() && client.waitFor(turn.start, remaining);
        if (Thread.currentThread().isInterrupted()) {
            throw TransactionClient.interruptedBeforeCommit().withCaller();
        } else if (!hasTurn) {
            throw conflict(entity, doubt).withCaller();
        }
    }

    private ReplicationException conflict(String entity, String doubt) {
        String cause = doubt.isEmpty()
                ? entity + " has changed"
                : "the leader could not tell whether " + entity + " has changed: " + doubt;
        return new ReplicationException.Conflict("The transaction had no effect, because each attempt for "
                + Durations.format(timeout) + " has had a conflict (" + conflictCount + " in all). In the last one, "
                + cause + ". Make the function a procedure, and run it with Transactions.call, which has no conflicts."
                + " If a reply to a read contains the time, remove that; see docs/guide/transactions.md.");
    }
}
