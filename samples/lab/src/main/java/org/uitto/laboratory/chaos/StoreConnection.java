package org.uitto.laboratory.chaos;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** One client's access to the store under test. Used by one thread. */
interface StoreConnection {
    /** The request was not accepted by any node, so it had no effect and never will. */
    final class NotSent extends ExecutionException {
        private static final long serialVersionUID = 1;

        NotSent(Throwable cause) {
            super(cause);
        }
    }

    /** Executes {@code input} once and waits for the reply. */
    StoreReply call(StoreOperation input) throws InterruptedException, ExecutionException, TimeoutException;
}
