package org.uitto.tools.operations;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Polls a cluster for {@code top}. */
final class TopPoller {
    private static final Duration MIN_SHORT_TIMEOUT = Duration.ofSeconds(1);

    private final ClusterStatusQuery query;
    private final Duration timeout;
    private final Duration shortTimeout;
    private final Duration interval;
    private Optional<TimestampedClusterView> last = Optional.empty();
    private long lastNanos;

    TopPoller(ClusterStatusQuery query, Duration timeout, Duration interval) {
        this.query = query;
        this.timeout = timeout;
        this.shortTimeout = Collections.min(List.of(timeout, Collections.max(List.of(interval, MIN_SHORT_TIMEOUT))));
        this.interval = interval;
    }

    /**
     * Waits for the interval, and takes a sample. Nodes that did not reply last time get a shorter timeout, so that
     * they do not delay the others.
     */
    TopScreen next() {
        if (last.isPresent()) {
            sleep(lastNanos + interval.toNanos() - System.nanoTime());
        }
        Set<String> unresponsive =
                last.map(sample -> sample.view().unresponsiveAddresses()).orElse(Set.of());
        TimestampedClusterView sample =
                query.sample(contact -> unresponsive.contains(contact) ? shortTimeout : timeout);
        TopScreen screen = new TopScreen(
                sample.view(),
                GroupRates.of(sample, last.orElse(sample)),
                LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS));
        last = Optional.of(sample);
        lastNanos = System.nanoTime();
        return screen;
    }

    private static void sleep(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
