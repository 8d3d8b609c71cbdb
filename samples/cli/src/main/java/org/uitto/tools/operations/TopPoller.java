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

/** Looks at a cluster for {@code top}, again and again. */
final class TopPoller {
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final ClusterStatusQuery inquiry;
    private final Duration timeout;
    private final Duration shorter;
    private final Duration interval;
    private Optional<ClusterSample> last = Optional.empty();
    private long lastNanos;

    TopPoller(ClusterStatusQuery inquiry, Duration timeout, Duration interval) {
        this.inquiry = inquiry;
        this.timeout = timeout;
        this.shorter = Collections.min(List.of(timeout, Collections.max(List.of(interval, SHORT))));
        this.interval = interval;
    }

    /** Waits until it is time, and looks. Nodes that did not answer the last time hold the others up no longer. */
    TopScreen next() {
        if (last.isPresent()) {
            sleep(lastNanos + interval.toNanos() - System.nanoTime());
        }
        Set<String> away = last.map(look -> look.view().unresponsiveAddresses()).orElse(Set.of());
        ClusterSample look = inquiry.sample(contact -> away.contains(contact) ? shorter : timeout);
        TopScreen picture = new TopScreen(
                look.view(),
                GroupRates.of(look, last.orElse(look)),
                LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS));
        last = Optional.of(look);
        lastNanos = System.nanoTime();
        return picture;
    }

    private static void sleep(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
