package org.uitto.tools.metrics;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.extractHost;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.pathEndOrSingleSlash;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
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
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.metrics.UittoMetrics;
import org.uitto.tools.tls.ServiceCertificates;
import org.uitto.tools.web.WebAddress;

/**
 * Serves a node's metrics in the Prometheus format. Meters are registered at the first scrape, so a node that is never
 * scraped measures nothing. The {@code Host} header must be a configured name or an IP address, which prevents DNS
 * rebinding from a foreign web page.
 */
public final class MetricsRoute {
    private static final ContentType TYPE = ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");
    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[?[0-9a-fA-F.]*:[0-9a-fA-F:.]*]?");

    /** The time for which the first scrape waits for the groups' meters. */
    private static final long FIRST_SCRAPE_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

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
     * Returns the route, to be mounted under its own path.
     *
     * @param known the addresses whose host names are accepted, in addition to IP addresses
     */
    public static Route of(ActorSystem<?> system, List<WebAddress> known) {
        MetricsRoute metrics = new MetricsRoute(
                system,
                Stream.concat(
                                known.stream()
                                        .flatMap(address -> Stream.of(
                                                address.host(),
                                                address.publicUrl()
                                                        .map(URI::getHost)
                                                        .orElse(address.host()))),
                                Stream.of("localhost"))
                        .toList());
        return pathEndOrSingleSlash(() -> get(() -> extractHost(metrics::respond)));
    }

    /** Returns the registry, creating it on first use. Called by one scrape at a time. */
    private PrometheusMeterRegistry meters() {
        if (registry == null) {
            PrometheusMeterRegistry first = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new JvmMemoryMetrics().bindTo(first);
            new ProcessorMetrics().bindTo(first);
            JvmGcMetrics pauses = new JvmGcMetrics();
            pauses.bindTo(first);
            CompletionStageConverter.direct(system.getWhenTerminated()).thenRun(pauses::close);
            UittoMetrics.bind(system, first);
            awaitGroups(first);
            registry = first;
        }
        return registry;
    }

    /** Runs for each scrape, because a service may start after the first. Registering a gauge again has no effect. */
    private void registerCertificates(PrometheusMeterRegistry meters) {
        ServiceCertificates.of(system)
                .expiries()
                .forEach((service, expiry) -> Gauge.builder(
                                "uitto.service.certificate.end",
                                () -> expiry.get().getEpochSecond())
                        .baseUnit("seconds")
                        .description("Expiry time of the certificate of a service's client port, in seconds since 1970")
                        .tag("cluster", system.settings().config().getString("uitto.cluster"))
                        .tag("node", system.settings().config().getString("uitto.node"))
                        .tag("service", service)
                        .register(meters));
    }

    private void awaitGroups(PrometheusMeterRegistry first) {
        int count = Math.min(
                Raft.get(system).groups().size(), system.settings().config().getInt("uitto.metrics.max-groups"));
        long startNanos = System.nanoTime();
        while (first.find("uitto.group.role").gauges().size() < count
                && System.nanoTime() - startNanos < FIRST_SCRAPE_TIMEOUT_NANOS) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    private Route respond(String host) {
        return hosts.contains(host) || IP_ADDRESS.matcher(host).matches()
                ? completeWithFuture(sharedScrape())
                : complete(
                        StatusCodes.MISDIRECTED_REQUEST,
                        "Unknown host " + host
                                + ". Scrape this node by its address in uitto-web.addresses, by a name in uitto-web.origins, or by its IP address.\n");
    }

    /** Concurrent requests share the scrape in progress, so it never takes more than one thread. */
    private synchronized CompletableFuture<HttpResponse> sharedScrape() {
        if (last.isDone()) {
            last = CompletableFuture.supplyAsync(this::scrape, blocking);
        }
        return last;
    }

    private HttpResponse scrape() {
        ByteArrayOutputStream text = new ByteArrayOutputStream(1 << 16);
        try {
            registerCertificates(meters());
            meters().scrape(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HttpResponse.create().withEntity(HttpEntities.create(TYPE, text.toByteArray()));
    }
}
