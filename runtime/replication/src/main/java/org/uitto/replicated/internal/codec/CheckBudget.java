package org.uitto.replicated.internal.codec;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Limits the recurring serialization checks of all replicas of a node to about 0.2 % of one core. Thread-safe.
 *
 * <p>Each check has an {@link Account}, and pauses after its work. The pause grows with the cost and with the number of pausing checks, so
 * all get equal shares, and a large state does not delay the check of a small one. Costs are estimated, so that a simulation stays deterministic.
 */
public final class CheckBudget {
    /** The checks may use 1/SHARE of one core. */
    private static final int SHARE = 500;

    private final LongSupplier clock;
    private final NavigableSet<Account> pausing =
            new TreeSet<>(Comparator.<Account>comparingLong(account -> account.pauseEndMillis)
                    .thenComparingLong(account -> account.number));
    private long accountCount;

    /** @param clock monotonic milliseconds */
    public CheckBudget(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns an account without a pause. It needs no closing. */
    public synchronized Account newAccount() {
        return new Account(accountCount++);
    }

    /** The share of one check of one replica. */
    public final class Account {
        private final long number;
        private volatile long pauseEndMillis = Long.MIN_VALUE;

        private Account(long number) {
            this.number = number;
        }

        /** Extends the pause for work that has taken this much CPU time. */
        public void charge(long costNanos) {
            synchronized (CheckBudget.this) {
                long nowMillis = clock.getAsLong();
                while (!pausing.isEmpty() && pausing.first().pauseEndMillis <= nowMillis) {
                    pausing.pollFirst();
                }
                pausing.remove(this);
                pauseEndMillis =
                        Math.max(pauseEndMillis, nowMillis) + costNanos * SHARE / 1_000_000 * (pausing.size() + 1);
                pausing.add(this);
            }
        }

        /** Returns the rest of the pause; 0 if the check may run. */
        public long pauseMillis() {
            long nowMillis = clock.getAsLong();
            return Math.max(pauseEndMillis, nowMillis) - nowMillis;
        }
    }
}
