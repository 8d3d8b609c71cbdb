package org.uitto.samples;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import org.uitto.laboratory.cluster.LocalCluster;

/** Polls a node's {@code /ready} endpoint, as an orchestrator does. */
final class ReadinessProbe {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int REQUEST_TIMEOUT_MILLIS = 3_000;

    private ReadinessProbe() {}

    /** Waits until {@code node} is ready. */
    static void await(LocalCluster cluster, String node) {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .timeoutMessage(() -> node + " is not ready\n" + cluster.lastOutput())
                .until(() -> isReady(cluster.pages(node) + "/ready"));
    }

    private static boolean isReady(String url) {
        try {
            HttpURLConnection request =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            request.setConnectTimeout(REQUEST_TIMEOUT_MILLIS);
            request.setReadTimeout(REQUEST_TIMEOUT_MILLIS);
            return request.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException _) {
            return false;
        }
    }
}
