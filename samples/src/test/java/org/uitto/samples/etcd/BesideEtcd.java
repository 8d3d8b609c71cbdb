package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.uitto.internal.testing.Waiting.await;

import com.google.common.io.MoreFiles;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.PutResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Benchmarks this service against Debian's etcd, with three nodes of each on one machine, in alternating turns:
 * 100-byte puts with jetcd, and the failover time after the leader is killed. Run it with this module's Maven profile
 * {@code versus}.
 */
final class BesideEtcd {
    private static final int KEYS = 1024;
    private static final int VALUE_BYTES = 100;

    /** Three nodes that serve the etcd API. */
    interface Nodes extends AutoCloseable {
        List<String> endpoints();

        /** Kills the leader and returns its index. */
        int killLeader() throws InterruptedException;

        void restart(int node) throws IOException;

        @Override
        void close();
    }

    /** The throughput and latencies of one measurement window. */
    record Window(double perSecond, Histogram nanos) {}

    /** One system and its client. */
    @SuppressWarnings("FutureReturnValueIgnored") // Completions are counted.
    static final class Contender implements AutoCloseable {
        final String name;
        final Nodes nodes;
        final Client client;
        final KV kv;
        final List<Window> windows = new ArrayList<>();
        final List<Long> failoverMillis = new ArrayList<>();

        Contender(String name, Nodes nodes) {
            this.name = name;
            this.nodes = nodes;
            this.client = Client.builder()
                    .endpoints(nodes.endpoints().toArray(String[]::new))
                    .loadBalancerPolicy("round_robin")
                    .build();
            this.kv = client.getKVClient();
        }

        CompletableFuture<PutResponse> put() {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            return kv.put(ByteSequence.from("key-" + random.nextInt(KEYS), UTF_8), ByteSequence.from(value));
        }

        Window run(int inFlight, double seconds) throws InterruptedException {
            Recorder latencies = new Recorder(3);
            AtomicInteger running = new AtomicInteger(inFlight);
            long endNanos = System.nanoTime() + (long) (seconds * 1e9);
            for (int i = 0; i < inFlight; i++) {
                next(latencies, running, endNanos);
            }
            await().until(() -> running.get() <= 0);
            Histogram nanos = latencies.getIntervalHistogram();
            return new Window(nanos.getTotalCount() / seconds, nanos);
        }

        private void next(Recorder latencies, AtomicInteger running, long endNanos) {
            long sentNanos = System.nanoTime();
            if (sentNanos >= endNanos) {
                running.decrementAndGet();
                return;
            }
            put().whenComplete((_, failure) -> {
                if (failure == null && System.nanoTime() < endNanos) {
                    latencies.recordValue(System.nanoTime() - sentNanos);
                }
                next(latencies, running, endNanos);
            });
        }

        /**
         * Measures the time from killing the leader until a put sent after the kill succeeds. A put is sent every 10
         * ms.
         */
        void failOver() throws InterruptedException, IOException {
            int killed = nodes.killLeader();
            long killedNanos = System.nanoTime();
            AtomicLong firstNanos = new AtomicLong();
            while (firstNanos.get() == 0) {
                put().thenRun(() -> firstNanos.compareAndSet(0, System.nanoTime()));
                TimeUnit.MILLISECONDS.sleep(10);
            }
            failoverMillis.add((firstNanos.get() - killedNanos) / 1_000_000);
            nodes.restart(killed);
        }

        String row() {
            Histogram all = new Histogram(3);
            windows.forEach(window -> all.add(window.nanos()));
            double[] rates =
                    windows.stream().mapToDouble(Window::perSecond).sorted().toArray();
            long[] pauses =
                    failoverMillis.stream().mapToLong(Long::longValue).sorted().toArray();
            return String.format(
                    Locale.ROOT,
                    "%-6s puts/s median %,.0f (%,.0f to %,.0f), p50 %.1f ms, p99 %.1f ms; after a killed leader, ms: %s",
                    name,
                    rates[rates.length / 2],
                    rates[0],
                    rates[rates.length - 1],
                    all.getValueAtPercentile(50) / 1e6,
                    all.getValueAtPercentile(99) / 1e6,
                    Arrays.toString(pauses));
        }

        @Override
        public void close() {
            client.close();
            nodes.close();
        }
    }

    private BesideEtcd() {}

    /** Arguments: seconds of warm-up, number of windows, seconds per window, puts in flight, number of kills. */
    public static void main(String[] arguments) throws Exception {
        double[] numbers =
                Arrays.stream(arguments).mapToDouble(Double::parseDouble).toArray();
        Path folder = Files.createTempDirectory("beside-etcd-");
        try (Contender etcd = new Contender("etcd", DebianCluster.start(folder));
                Contender uitto = new Contender("Uitto", UittoCluster.start())) {
            List<Contender> both = List.of(etcd, uitto);
            int inFlight = (int) numbers[3];
            for (Contender each : both) { // Uitto needs the longer warm-up, for JIT compilation.
                for (double seconds = each == etcd ? numbers[0] * 3 / 4 : 0; seconds < numbers[0]; seconds += 5) {
                    System.out.printf(
                            Locale.ROOT,
                            "%s warms up: %.0f/s%n",
                            each.name,
                            each.run(inFlight, 5).perSecond());
                }
            }
            for (int i = 0; i < numbers[1]; i++) {
                for (Contender each : both) {
                    each.windows.add(each.run(inFlight, numbers[2]));
                }
            }
            for (int i = 0; i < numbers[4]; i++) {
                for (Contender each : both) {
                    each.failOver();
                }
            }
            both.forEach(each -> System.out.println(each.row()));
        } finally {
            MoreFiles.deleteRecursively(folder);
        }
        System.exit(0); // jetcd's threads would keep the JVM alive.
    }

    /** Waits until all nodes respond and agree on the leader, and returns its index in {@code endpoints}. */
    static int leader(List<String> endpoints) throws InterruptedException {
        try (Client client =
                Client.builder().endpoints(endpoints.toArray(String[]::new)).build()) {
            while (true) {
                List<Long> members = new ArrayList<>();
                Set<Long> leaders = new HashSet<>();
                for (String endpoint : endpoints) {
                    try {
                        var status = client.getMaintenanceClient()
                                .statusMember(endpoint)
                                .get(5, TimeUnit.SECONDS);
                        members.add(status.getHeader().getMemberId());
                        leaders.add(status.getLeader());
                    } catch (ExecutionException | TimeoutException _) {
                        leaders.add(0L); // The node is not up yet.
                    }
                }
                if (leaders.size() == 1 && !leaders.contains(0L)) {
                    return members.indexOf(leaders.iterator().next());
                }
                TimeUnit.MILLISECONDS.sleep(50);
            }
        }
    }
}
