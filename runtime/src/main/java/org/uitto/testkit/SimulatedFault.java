package org.uitto.testkit;

import org.apache.pekko.annotation.InternalApi;

/** An injected fault, such as a failed write. It does not fail the run. */
@InternalApi
public final class SimulatedFault extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SimulatedFault(String message) {
        super(message);
    }
}
