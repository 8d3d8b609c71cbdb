package org.uitto.testkit.internal.world;

/** An injected fault, such as a failed write. It does not fail the run. */
public final class SimulatedFault extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates a fault with a description. */
    public SimulatedFault(String message) {
        super(message);
    }
}
