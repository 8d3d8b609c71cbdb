package org.uitto.replicated;

/**
 * Marks the commands of an operation that needs several, such as a read and a conditional write, and has one {@linkplain IdempotentRef idempotency
 * key}. The key stores the first reply that is not {@link Provisional}, and every later attempt gets that. Needs protocol version 7.
 */
public interface KeyedAttempt {
    /** Marks a reply that leaves the key unused, unless its command has stored events or messages. */
    interface Provisional {}

    /** The first command of a call. After it, the leader admits no {@link Write} that an earlier call has sent. */
    interface Read extends KeyedAttempt {}

    /** A provisional reply to which the leader adds a mark, for the {@link Write} that follows it. */
    interface Marked extends Provisional {
        /** Returns a copy with the mark. */
        Marked withMark(long mark);
    }

    /** A command that must not take effect after a later call with its key has been refused. */
    interface Write extends KeyedAttempt {
        /** Returns the mark of the reply that has led to this command; 0 if it had none. */
        long mark();

        /** Returns the command to handle instead if the mark is too old. Its reply leads to another attempt. */
        Read asRead();
    }

    /**
     * Returns the command that stands for all attempts, with the same reply-to reference. The key compares and keeps it in their place, and a
     * group with an earlier protocol version receives it instead.
     */
    Object standIn();
}
