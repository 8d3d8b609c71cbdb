package org.uitto.entity.transactions;

import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.part.TransactionOutcome.NoReply;

/**
 * The reply to a write, which exists once its transaction is committed. Thread-safe.
 *
 * @param <Reply> its type
 */
public final class Pending<Reply> {
    private volatile @Nullable Object reply;

    /** Whether it stands for a command without a reply. */
    final boolean isTell;

    Pending(boolean isTell) {
        this.isTell = isTell;
    }

    void complete(Object value) {
        reply = isTell ? Done.getInstance() : value;
    }

    /**
     * Returns the reply.
     *
     * @throws IllegalStateException if this attempt of the transaction is not committed, or the handler's effect had no reply
     */
    @SuppressWarnings("unchecked") // The command's reference had this type.
    public Reply get() {
        Object known = reply;
        if (known == null) {
            throw new IllegalStateException(
                    "A write has its reply only after the commit. Return the Pending from the function, or use read.");
        } else if (known == NoReply.INSTANCE) {
            throw new IllegalStateException(
                    "The transaction is committed, but this write had no reply in its effect. A reply from thenRun is dropped; use thenReply.");
        }
        return (Reply) known;
    }
}
