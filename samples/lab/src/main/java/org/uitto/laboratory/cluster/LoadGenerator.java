package org.uitto.laboratory.cluster;

import java.util.concurrent.CompletableFuture;

/** A load generator of one client. Single-use. */
public interface LoadGenerator {
    /** Starts with {@code inFlight} commands in flight, at least one. */
    void start(int inFlight);

    /** Stops sending. Completes when all commands in flight have completed. */
    CompletableFuture<Void> stop();
}
