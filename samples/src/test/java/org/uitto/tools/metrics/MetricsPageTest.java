package org.uitto.tools.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.management.javadsl.PekkoManagement;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.metrics.UittoMetrics;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.samples.docs.Block;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebServer;

/**
 * {@code docs/reference/metrics.md} lists exactly the meters that exist, and the shipped Prometheus alerts and Grafana
 * dashboard use no others.
 */
@Timeout(300)
class MetricsPageTest {
    private static final String PAGE = "docs/reference/metrics.md";

    /** Present only with TLS. */
    private static final String CERTIFICATE = "uitto_node_certificate_end_seconds";

    /** Present only if a service's port uses TLS; the etcd service's ClientTlsTest checks it. */
    private static final String SERVICE_CERTIFICATE = "uitto_service_certificate_end_seconds";

    /** Present only while an entity has failed; EntityFailureTest checks it. */
    private static final String FAILED_ENTITY = "uitto_entity_failed";

    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(uitto_\\w+)`([^|]+)\\|");
    private static final Pattern QUOTED = Pattern.compile("`(\\w+)`");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(uitto_\\w+)\\{([^}]*)}");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern PART_OF_HISTOGRAM = Pattern.compile("(_seconds)_(bucket|count|sum|max)$");

    @TempDir
    private static Path folder = Path.of("");

    private static final List<ActorSystem<Void>> NODES = new ArrayList<>();
    private static final PrometheusMeterRegistry BOTH = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private static final int MANAGEMENT = LoopbackPorts.one();

    @BeforeAll
    static void start() {
        int[] ports = {LoopbackPorts.one(), LoopbackPorts.one()};
        for (String node : List.of("a", "b")) {
            int port = ports[node.equals("a") ? 0 : 1];
            Config settings = ConfigFactory.parseString("""
                    uitto { node = %s, cluster = metrics-test, members { a = "127.0.0.1:%s", b = "127.0.0.1:%s" } }
                    uitto.journal { directory = "%s", segment-size = 1 MiB }
                    uitto.snapshot-store.directory = "%s"
                    uitto.metrics.interval = 100 ms
                    pekko.actor.provider = remote
                    pekko.remote.warn-about-direct-use = off
                    pekko.remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = %s } }
                    pekko.remote.artery.advanced.maximum-frame-size = 512 KiB
                    pekko.management.http { hostname = "127.0.0.1", port = %s }
                    """.formatted(
                                    node,
                                    ports[0],
                                    ports[1],
                                    folder.resolve(node).resolve("journal"),
                                    folder.resolve(node).resolve("snapshots"),
                                    port,
                                    MANAGEMENT))
                    .withFallback(ConfigFactory.parseString(Block.with("docs/operate/monitoring.md", "readiness-checks")
                            .text()));
            ActorSystem<Void> system =
                    ActorSystems.start(settings.withFallback(ConfigFactory.load()), Behaviors.<Void>empty());
            NODES.add(system);
            SampleActor.COUNTER.start(system);
            UittoMetrics.bind(system, BOTH);
        }
    }

    @AfterAll
    static void stop() {
        NODES.forEach(ActorSystems::stop);
    }

    private static Map<String, Set<String>> documented() throws IOException {
        Map<String, Set<String>> all = new TreeMap<>();
        for (Matcher row = ROW.matcher(Files.readString(Path.of("..", PAGE))); row.find(); ) {
            Set<String> labels = found(QUOTED, row.group(2));
            labels.addAll(List.of("cluster", "node"));
            if (row.group(1).startsWith("uitto_group_")) {
                labels.add("group");
            }
            all.put(row.group(1), labels);
        }
        return all;
    }

    private static Map<String, Set<String>> served() {
        Map<String, Set<String>> all = new TreeMap<>();
        for (Matcher sample = SAMPLE.matcher(BOTH.scrape()); sample.find(); ) {
            Set<String> labels = found(LABEL, sample.group(2));
            labels.remove("le");
            all.put(meter(sample.group(1)), labels);
        }
        return all;
    }

    private static String meter(String series) {
        return PART_OF_HISTOGRAM.matcher(series).replaceFirst("$1");
    }

    private static Set<String> found(Pattern pattern, String text) {
        Set<String> all = new TreeSet<>();
        for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
            all.add(matcher.group(1));
        }
        return all;
    }

    private static int statusOf(String url) {
        try {
            return HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException _) {
            return 0;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theServedMetersMatchTheDocumentation() throws IOException {
        Map<String, Set<String>> documented = documented();
        assertEquals(Set.of("cluster", "node"), documented.remove(CERTIFICATE));
        assertEquals(Set.of("cluster", "node", "service"), documented.remove(SERVICE_CERTIFICATE));
        assertEquals(Set.of("cluster", "node", "group", "entity", "event"), documented.remove(FAILED_ENTITY));
        // Present only with a shared log; SharedLogCommandsTest checks it.
        assertEquals(
                Set.of("cluster", "node", "entity_type", "group", "state"), documented.remove("uitto_shared_type"));
        // Present only with views; ViewMetersTest checks them.
        for (String name : List.of("uitto_view_built_ratio", "uitto_view_problems")) {
            assertEquals(Set.of("cluster", "node", "entity_type", "view", "version"), documented.remove(name));
        }

        // Present only after a transaction; TransactionsTest checks them.
        for (String outcome : List.of("commits", "refusals", "conflicts")) {
            assertEquals(
                    Set.of("cluster", "node", "group"), documented.remove("uitto_transaction_" + outcome + "_total"));
        }

        TransactionCounters.of(NODES.getFirst()).ofProcedure("AddPet").calls().increment();
        TransactionCounters.of(NODES.getFirst())
                .liveQueries
                .ofProcedure("PetsOf")
                .runs()
                .increment();
        await("all of " + documented.keySet()).until(() -> served().keySet().containsAll(documented.keySet()));

        assertEquals(documented, served());
    }

    @Test
    void dashboardAndAlertsUseOnlyExistingMeters() throws IOException {
        Set<String> known = documented().keySet();
        for (String file : List.of("grafana-dashboard.json", "prometheus-alerts.yml")) {
            Set<String> asked = found(Pattern.compile("\\b(uitto_\\w+)"), Files.readString(Path.of("../config", file)));
            asked.removeIf(series -> known.contains(series) || known.contains(meter(series)));
            assertEquals(Set.of(), asked, file);
        }
    }

    /** Requires {@code promtool}, for example from Debian's Prometheus package. */
    @Test
    @Tag("thorough")
    void alertsFireWhenTheyShould() throws IOException, InterruptedException {
        Optional<Path> tool = Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator, -1))
                .map(folder -> Path.of(folder, "promtool"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(tool.isPresent(), "Needs promtool on the PATH");
        Path series = Path.of("src/test/resources/org/uitto/tools/metrics/alerts-test.yml");

        Process check = new ProcessBuilder(tool.get().toString(), "test", "rules", series.toString())
                .redirectErrorStream(true)
                .start();
        String found = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, check.waitFor(), found);
    }

    @Test
    void eachAlertHasARunbookSection() throws IOException {
        String operations = Files.readString(Path.of("../docs/operate/runbook.md"));
        Set<String> alerts =
                found(Pattern.compile("alert: (\\w+)"), Files.readString(Path.of("../config/prometheus-alerts.yml")));

        assertEquals(alerts, found(Pattern.compile("(?m)^### (Uitto\\w+)$"), operations));
    }

    @Tag("thorough")
    @Test
    void servesMetricsOnlyForKnownHostNames() throws IOException {
        WebAddress address = new WebAddress("127.0.0.1", LoopbackPorts.one());
        ActorSystem<Void> node = NODES.getFirst();
        WebServer.serve(
                        node,
                        address,
                        "127.0.0.1",
                        Directives.pathPrefix(
                                "metrics",
                                () -> MetricsRoute.of(node, List.of(address, new WebAddress("a.internal", 80)))))
                .toCompletableFuture()
                .join();

        await("the group's meters")
                .until(() -> answer(address, "127.0.0.1")
                        .contains("uitto_group_role{cluster=\"metrics-test\",group=\"counter\",node=\"a\"}"));
        String first = answer(address, "127.0.0.1");
        assertTrue(first.contains("jvm_memory_used_bytes{area=\"heap\""), first);
        assertTrue(answer(address, "localhost").startsWith("HTTP/1.1 200"));
        assertTrue(answer(address, "a.internal").startsWith("HTTP/1.1 200"));
        assertTrue(answer(address, "cafe.example").startsWith("HTTP/1.1 421"));
    }

    private static String answer(WebAddress address, String host) {
        try (Socket socket = new Socket(address.host(), address.port())) {
            socket.getOutputStream()
                    .write(("GET /metrics HTTP/1.1\r\nHost: " + host + ":" + address.port()
                                    + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Tag("thorough")
    @Test
    void pekkoManagementReportsReadinessAndLiveness() {
        String own = PekkoManagement.get(Adapter.toClassic(NODES.getFirst()))
                .start()
                .toCompletableFuture()
                .join()
                .toString();

        await(own + "/ready").until(() -> statusOf(own + "/ready") == 200);
        await(own + "/alive").until(() -> statusOf(own + "/alive") == 200);
    }

    /** The example in the documentation. */
    @Test
    void bindRegistersMetersAndCloseRemovesThem() {
        ActorSystem<Void> system = NODES.getFirst();

        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        UittoMetrics metrics = UittoMetrics.bind(system, registry);
        new JvmMemoryMetrics().bindTo(registry); // The dashboard also shows the heap.

        assertTrue(registry.scrape().contains("jvm_memory_used_bytes{area=\"heap\""));
        await("the group's meters")
                .until(() -> registry.scrape()
                        .contains("uitto_group_role{cluster=\"metrics-test\",group=\"counter\",node=\"a\"}"));
        for (String bound : List.of("2.5E-5", "30.0")) {
            String bucket =
                    "uitto_journal_fsync_seconds_bucket{cluster=\"metrics-test\",node=\"a\",le=\"" + bound + "\"}";
            await(bucket).until(() -> registry.scrape().contains(bucket));
        }
        metrics.close();
        await("they are removed").until(() -> !registry.scrape().contains("uitto_"));
    }

    private static ConditionFactory await(String what) {
        return waitAtMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(50))
                .alias(what);
    }
}
