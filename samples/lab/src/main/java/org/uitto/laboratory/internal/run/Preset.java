package org.uitto.laboratory.internal.run;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** The workload, fault schedule, checks and report of one command. {@link Run#execute} calls them in this order. */
public interface Preset extends AutoCloseable {
    /** Waits until the nodes are ready, and starts the clients in the background. */
    void startWorkload() throws InterruptedException, ExecutionException, TimeoutException;

    /** Runs the fault schedule, and returns when the workload has run long enough. */
    void injectFaults() throws InterruptedException, ExecutionException, TimeoutException;

    /** Stops the workload and checks what its clients have observed. */
    Verdict check() throws InterruptedException, ExecutionException, TimeoutException;

    /** Writes the output files. */
    default void report() throws IOException {}

    /** Releases the clients, also after a failure. */
    @Override
    default void close() {}
}
