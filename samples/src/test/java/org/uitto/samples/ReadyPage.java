package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.uitto.laboratory.cluster.LocalCluster;

/** A node's {@code /ready}, as an orchestrator asks for it. */
final class ReadyPage {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int ANSWER_WITHIN_MILLIS = 3_000;

    private ReadyPage() {}

    /** Waits until {@code node} says yes. */
    static void await(LocalCluster cluster, String node) {
        long untilNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!saysYes(cluster.pages(node) + "/ready")) {
            assertTrue(System.nanoTime() < untilNanos, () -> node + " is not ready\n" + cluster.lastOutput());
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    private static boolean saysYes(String url) {
        try {
            HttpURLConnection question =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            question.setConnectTimeout(ANSWER_WITHIN_MILLIS);
            question.setReadTimeout(ANSWER_WITHIN_MILLIS);
            return question.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            return false;
        }
    }
}
