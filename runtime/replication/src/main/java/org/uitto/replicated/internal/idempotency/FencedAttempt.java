package org.uitto.replicated.internal.idempotency;

import org.uitto.replicated.KeyedAttempt;

/** The parts of a {@link KeyedAttempt} that reads and then writes, and whose write passes the {@link KeyFences}. */
public final class FencedAttempt {
    private FencedAttempt() {}

    /** The first command of a call. It raises the fence of its key. */
    public interface Read extends KeyedAttempt {}

    /** A command that may have an effect. */
    public interface Write extends KeyedAttempt {
        /** Returns the mark in the reply that has led to this command, or {@link KeyFences#NO_MARK}. */
        long mark();

        /** Returns the command to handle instead if this one is not admitted. Its reply leads to another attempt. */
        Read asRead();
    }

    /** A reply that leads to a {@link Write}. */
    public interface Reply extends KeyedAttempt.Provisional {
        Reply withMark(long mark);
    }
}
