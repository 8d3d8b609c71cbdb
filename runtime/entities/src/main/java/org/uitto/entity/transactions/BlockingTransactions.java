package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.uitto.replicated.Consistency;

/**
 * The form of {@link Transactions} that waits for the result of each procedure, for controllers. It throws the failure
 * itself; only a checked exception or an error is wrapped in a {@link CompletionException}. An interrupt of a call
 * causes {@link org.uitto.replicated.ReplicationException.UnknownOutcome}. Do not call it in an actor or a handler.
 * Immutable and thread-safe.
 */
public final class BlockingTransactions {
    private final Transactions transactions;

    BlockingTransactions(Transactions transactions) {
        this.transactions = transactions;
    }

    /** Returns a copy with another timeout; see {@link Transactions#withTimeout}. */
    public BlockingTransactions withTimeout(Duration limit) {
        return transactions.withTimeout(limit).blocking();
    }

    /** Returns a copy for one repeatable call; see {@link Transactions#withIdempotencyKey}. */
    public BlockingTransactions withIdempotencyKey(String owner, String key, String fingerprint) {
        return transactions.withIdempotencyKey(owner, key, fingerprint).blocking();
    }

    /** Runs a procedure on the leader, and commits its writes; see {@link Transactions#call}. */
    public <R> R call(Procedure<R> procedure) {
        return transactions.await(() -> transactions.call(procedure), false);
    }

    /** Like {@link #read(Consistency, Procedure)}, linearizably. */
    public <R> R read(Procedure<R> procedure) {
        return read(Consistency.linearizable(), procedure);
    }

    /** Runs a procedure that writes nothing on the nearest replica; see {@link Transactions#read}. */
    public <R> R read(Consistency level, Procedure<R> procedure) {
        return transactions.await(() -> transactions.read(level, procedure), true);
    }
}
