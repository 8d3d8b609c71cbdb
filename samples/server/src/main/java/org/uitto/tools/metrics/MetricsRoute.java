package org.uitto.tools.metrics;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.extractHost;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.pathEndOrSingleSlash;

import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.concurrent.internal.Stages;
import org.uitto.metrics.UittoMetrics;
import org.uitto.tools.web.WebAddress;

/**
 * The meters of a node in Prometheus' format, from the first scrape on: a node that nobody scrapes measures nothing. Whoever scrapes knows the
 * node by its address, which is in the settings or a number. A page from elsewhere that has a browser ask comes by another name.
 */
public final class MetricsRoute {
    private static final ContentType TYPE = ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");
    private static final Pattern NUMBER = Pattern.compile("[0-9.]+|\\[?[0-9a-fA-F.]*:[0-9a-fA-F:.]*]?");

    /** How long the first scrape waits for what the groups tell. */
    private static final long FIRST_WITHIN_NANOS = Duration.ofSeconds(2).toNanos();

    private final ActorSystem<?> system;
    private final Executor blocking;
    private final List<String> hosts;
    private @Nullable PrometheusMeterRegistry registry;
    private CompletableFuture<HttpResponse> last = CompletableFuture.completedFuture(HttpResponse.create());

    private MetricsRoute(ActorSystem<?> system, List<String> hosts) {
        this.system = system;
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.hosts = hosts;
    }

    /**
     * The route, for a path of its own.
     *
     * @param known by which names the nodes are known, besides numbers
     */
    public static Route of(ActorSystem<?> system, List<WebAddress> known) {
        MetricsRoute metrics = new MetricsRoute(
                system,
                Stream.concat(known.stream().map(WebAddress::host), Stream.of("localhost"))
                        .toList());
        return pathEndOrSingleSlash(() -> get(() -> extractHost(metrics::answer)));
    }

    /** For one scrape at a time. */
    private PrometheusMeterRegistry meters() {
        if (registry == null) {
            PrometheusMeterRegistry first = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new JvmMemoryMetrics().bindTo(first);
            new ProcessorMetrics().bindTo(first);
            JvmGcMetrics pauses = new JvmGcMetrics();
            pauses.bindTo(first);
            Stages.direct(system.getWhenTerminated()).thenRun(pauses::close);
            UittoMetrics.bind(system, first);
            awaitGroups(first);
            registry = first;
        }
        return registry;
    }

    private void awaitGroups(PrometheusMeterRegistry first) {
        int count = Math.min(
                Raft.get(system).groups().size(), system.settings().config().getInt("uitto.metrics.max-groups"));
        long beganNanos = System.nanoTime();
        while (first.find("uitto.group.role").gauges().size() < count
                && System.nanoTime() - beganNanos < FIRST_WITHIN_NANOS) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    private Route answer(String host) {
        return hosts.contains(host) || NUMBER.matcher(host).matches()
                ? completeWithFuture(next())
                : complete(
                        StatusCodes.MISDIRECTED_REQUEST,
                        "This is not " + host
                                + ". Scrape this node by the address that uitto-web.addresses gives it, by another"
                                + " name in uitto-web.origins, or by its number.\n");
    }

    /** Whoever asks during a scrape gets what comes of it: however many ask, one thread is at work. */
    private synchronized CompletableFuture<HttpResponse> next() {
        if (last.isDone()) {
            last = CompletableFuture.supplyAsync(this::scrape, blocking);
        }
        return last;
    }

    private HttpResponse scrape() {
        ByteArrayOutputStream text = new ByteArrayOutputStream(1 << 16);
        try {
            meters().scrape(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HttpResponse.create().withEntity(HttpEntities.create(TYPE, text.toByteArray()));
    }
}
