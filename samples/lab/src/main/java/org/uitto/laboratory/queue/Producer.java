package org.uitto.laboratory.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.uitto.laboratory.queue.QueueChecker.JobId;

/** Adds one job after another until it is interrupted. */
final class Producer implements Runnable {
    /** As many entries as are kept: many more than workers ever leave undone. */
    private static final String KEPT = "100000";

    private final ClusterClient access;
    private final Duration pause;
    private final QueueChecker witness;

    Producer(ClusterClient access, Duration pause, QueueChecker witness) {
        this.access = access;
        this.pause = pause;
        this.witness = witness;
    }

    @Override
    public void run() {
        try (access) {
            for (int job = 0; ; job++) {
                JobId before = witness.lastAdded();
                try {
                    Object id = access.call(
                            "XADD", QueueClients.STREAM, "MAXLEN", "~", KEPT, "*", "job", Integer.toString(job));
                    witness.added(JobId.of(id), before);
                } catch (IOException e) {
                    witness.addedPerhaps();
                }
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // It ends.
        } catch (RuntimeException e) {
            witness.failed(e);
        }
    }
}
