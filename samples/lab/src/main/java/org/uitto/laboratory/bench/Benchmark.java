package org.uitto.laboratory.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A benchmark that reports named figures. Used by one thread. */
interface Benchmark extends AutoCloseable {
    /** Runs the benchmark and returns its figures by name, in output order. */
    Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException;

    @Override
    void close();
}
