package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.uitto.laboratory.cluster.LocalCluster;

/** Polls a node's {@code /ready} endpoint, as an orchestrator does. */
final class ReadinessProbe {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int REQUEST_TIMEOUT_MILLIS = 3_000;

    private ReadinessProbe() {}

    /** Waits until {@code node} is ready. */
    static void await(LocalCluster cluster, String node) {
        long untilNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!isReady(cluster.pages(node) + "/ready")) {
            assertTrue(System.nanoTime() < untilNanos, () -> node + " is not ready\n" + cluster.lastOutput());
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    private static boolean isReady(String url) {
        try {
            HttpURLConnection request =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            request.setConnectTimeout(REQUEST_TIMEOUT_MILLIS);
            request.setReadTimeout(REQUEST_TIMEOUT_MILLIS);
            return request.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            return false;
        }
    }
}
