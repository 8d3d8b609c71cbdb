package org.uitto.laboratory.simulate.program;

import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/**
 * The procedure that runs the generated transaction {@code id}, which has had {@code number} earlier calls.
 * {@link ReleaseClassLoader} loads it under a name that is not on the class path, so that another release can lack it.
 */
public record VersionedProcedure1(long id, int number) implements Procedure<Object> {
    @Override
    public Object run(Transaction tx) {
        return Release.perform(this, tx, id, number);
    }
}
