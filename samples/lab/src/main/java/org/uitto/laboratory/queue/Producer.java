package org.uitto.laboratory.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.uitto.laboratory.queue.QueueChecker.JobId;

/** Adds jobs until it is interrupted. */
final class Producer implements Runnable {
    /** The stream's maximum length, far more than the workers' backlog. */
    private static final String MAX_LENGTH = "100000";

    private final ClusterClient client;
    private final Duration pause;
    private final QueueChecker checker;

    Producer(ClusterClient client, Duration pause, QueueChecker checker) {
        this.client = client;
        this.pause = pause;
        this.checker = checker;
    }

    @Override
    public void run() {
        try (client) {
            for (int job = 0; ; job++) {
                JobId before = checker.lastAdded();
                try {
                    Object id = client.call(
                            "XADD", QueueClients.STREAM, "MAXLEN", "~", MAX_LENGTH, "*", "job", Integer.toString(job));
                    checker.added(JobId.of(id), before);
                } catch (IOException _) {
                    checker.addedWithUnknownOutcome();
                }
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The run is over.
        } catch (RuntimeException e) {
            checker.failed(e);
        }
    }
}
