package org.uitto.laboratory.bench;

import com.google.common.math.Quantiles;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LoadGenerator;
import org.uitto.laboratory.internal.Folders;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.metrics.UittoMetrics;
import org.uitto.role.GroupStatus.Role;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Measures the overhead of metrics: a single in-process node handles writes alternately with and without meters, which
 * are scraped periodically. Used by one thread.
 */
final class MetricsBench implements Benchmark {
    private static final int ROUNDS = 8;
    private static final int IN_FLIGHT = 256;
    private static final int ACTIVE = 100;
    private static final Duration SETTLING = Duration.ofSeconds(3);
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(4);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

    private final int count;
    private final Path folder;
    private final ActorSystem<Void> node;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<Double> scrapeMillis = new ArrayList<>();
    private final Latencies<AppendLog.Total> replies = new Latencies<>();

    /** Starts the node, for {@code count} groups. */
    MetricsBench(int count) throws IOException {
        this.count = count;
        this.folder = Files.createTempDirectory("uitto-metrics-");
        int port = LoopbackPorts.one();
        Config own = ConfigFactory.parseString(
                """
                include classpath("config/cluster.conf")
                uitto { node = a, members = null, members { a = "127.0.0.1:%s" } }
                uitto.journal.directory = "%s"
                uitto.snapshot-store.directory = "%s"
                uitto.metrics.max-groups = %s
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
                """.formatted(port, folder.resolve("journal"), folder.resolve("snapshots"), count, port));
        this.node = ActorSystems.start(
                ConfigFactory.load(own.withFallback(ConfigFactory.parseResources("application.conf"))),
                Behaviors.<Void>empty());
    }

    @Override
    public Map<String, Object> measure(Duration warmup, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        Raft raft = Raft.get(node);
        List<ActorRef<AppendLog.Command>> ledgers = IntStream.range(0, count)
                .mapToObj(i -> raft.start(ReplicatedActor.of(AppendLog.NAME + "-" + i, AppendLog::new)))
                .toList();
        awaitLeaders(raft);
        LedgerWrites writes = new LedgerWrites(node, ledgers.subList(0, Math.min(ACTIVE, count)), REPLY_TIMEOUT);
        LoadGenerator loop = new ClosedLoopLoadGenerator<>(node, writes, replies);
        loop.start(IN_FLIGHT);
        TimeUnit.NANOSECONDS.sleep(warmup.toNanos());
        perSecond(measuring, true); // Warm up the scraping code.
        List<Double> losses = new ArrayList<>();
        double without = 0;
        for (int round = 0; round < ROUNDS; round++) {
            boolean isFirstWith = round % 2 == 0; // Alternate the order, to cancel out drift.
            double one = perSecond(measuring, isFirstWith);
            double other = perSecond(measuring, !isFirstWith);
            without += (isFirstWith ? other : one) / ROUNDS;
            losses.add(100 * (1 - (isFirstWith ? one / other : other / one)));
        }
        Run.join(loop.stop());
        replies.requireNoFailure();
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("groups", count);
        figures.put("writes_per_second_without_meters", Math.round(without));
        figures.put("lost_with_meters_percent", median(losses));
        figures.put(
                "lost_in_each_round_percent",
                losses.stream().map(MetricsBench::rounded).toList());
        figures.put("scrape_ms", median(scrapeMillis));
        figures.put(
                "scrapes_ms", scrapeMillis.stream().map(MetricsBench::rounded).toList());
        return figures;
    }

    /** The median is used because background load distorts single rounds. */
    private static double median(List<Double> values) {
        return rounded(Quantiles.median().compute(values));
    }

    private static double rounded(double value) {
        return Math.round(value * 10) / 10.0;
    }

    private static void awaitLeaders(Raft raft) throws InterruptedException, ExecutionException {
        while (!raft.operations().statuses(REPLY_TIMEOUT).toCompletableFuture().get().groups().stream()
                .allMatch(replica -> replica.group().role() == Role.LEADER)) {
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    private double perSecond(Duration measuring, boolean withMeters) throws InterruptedException, IOException {
        UittoMetrics metrics = withMeters ? UittoMetrics.bind(node, registry) : null;
        TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
        long before = replies.acknowledged();
        long startNanos = System.nanoTime();
        long endNanos = startNanos + measuring.toNanos();
        for (long left = measuring.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            TimeUnit.NANOSECONDS.sleep(Math.min(left, SCRAPE_INTERVAL.toNanos()));
            if (withMeters) {
                scrape();
            }
        }
        double perSecond = (replies.acknowledged() - before) / ((System.nanoTime() - startNanos) / 1e9);
        if (metrics != null) {
            metrics.close();
            while (!registry.getMeters().isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
        return perSecond;
    }

    private void scrape() throws IOException {
        long startNanos = System.nanoTime();
        registry.scrape(OutputStream.nullOutputStream());
        scrapeMillis.add((System.nanoTime() - startNanos) / 1e6);
    }

    @Override
    public void close() {
        ActorSystems.stop(node);
        Folders.delete(folder);
    }
}
