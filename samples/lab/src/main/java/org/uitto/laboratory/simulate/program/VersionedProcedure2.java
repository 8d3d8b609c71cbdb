package org.uitto.laboratory.simulate.program;

import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/** The next version of {@link VersionedProcedure1}. It has a further field, without which its id is wrong. */
public record VersionedProcedure2(long id, int number, long offset) implements Procedure<Object> {
    private static final long OFFSET = 1_000_000;

    public VersionedProcedure2(long id, int number) {
        this(id + OFFSET, number, OFFSET);
    }

    @Override
    public Object run(Transaction tx) {
        return Release.perform(this, tx, id - offset, number);
    }
}
