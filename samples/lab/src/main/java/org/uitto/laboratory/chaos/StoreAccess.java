package org.uitto.laboratory.chaos;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A way to the store that is tested. Used by one thread. */
interface StoreAccess {
    /** Nobody was there to hear of it: it has had no effect, and never will. */
    final class NotSent extends ExecutionException {
        private static final long serialVersionUID = 1;

        NotSent(Throwable cause) {
            super(cause);
        }
    }

    /** Carries {@code input} out, once, and waits for the answer. */
    StoreAnswer call(StoreInput input) throws InterruptedException, ExecutionException, TimeoutException;
}
