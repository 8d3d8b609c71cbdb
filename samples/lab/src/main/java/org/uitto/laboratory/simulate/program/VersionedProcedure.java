package org.uitto.laboratory.simulate.program;

import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/**
 * The procedures that run a generated transaction. {@link ReleaseClassLoader} gives each release exactly one of them.
 * They are public because another class loader defines them.
 */
public final class VersionedProcedure {
    private VersionedProcedure() {}

    /** The first version. {@code number} counts the earlier calls of the transaction {@code id}. */
    public record Call1(long id, int number) implements Procedure<Object> {
        @Override
        public Object run(Transaction tx) {
            return Release.perform(this, tx, id, number);
        }
    }

    /** Has a further field, without which its id is wrong. It is loaded under the name of {@link Call1}. */
    public record Call2(long id, int number, long offset) implements Procedure<Object> {
        private static final long OFFSET = 1_000_000;

        public Call2(long id, int number) {
            this(id + OFFSET, number, OFFSET);
        }

        @Override
        public Object run(Transaction tx) {
            return Release.perform(this, tx, id - offset, number);
        }
    }

    /** Exists only in the releases that have removed {@link Call1}. */
    public record Replacement(long id, int number) implements Procedure<Object> {
        @Override
        public Object run(Transaction tx) {
            return Release.perform(this, tx, id, number);
        }
    }
}
