package org.uitto.samples.etcd;

import com.google.common.io.MoreFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Benchmarks kube-apiserver's creates per second on this service against the same on Debian's etcd, with three nodes of
 * each on one machine, in alternating turns. Run it with this module's Maven profile {@code versus}.
 */
final class KubernetesBesideEtcd {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong names = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final int inFlight;

    private KubernetesBesideEtcd(int inFlight) {
        this.inFlight = inFlight;
    }

    /** Arguments: seconds of warm-up, number of windows, seconds per window, creates in flight. */
    public static void main(String[] arguments) throws Exception {
        if (!Kubernetes.isInstalled()) {
            throw new IllegalStateException(Kubernetes.MISSING);
        }
        double warmUpSeconds = Double.parseDouble(arguments[0]);
        int windows = Integer.parseInt(arguments[1]);
        double seconds = Double.parseDouble(arguments[2]);
        KubernetesBesideEtcd load = new KubernetesBesideEtcd(Integer.parseInt(arguments[3]));
        Path folder = Files.createTempDirectory("kubernetes-beside-etcd-");
        try (BesideEtcd.Nodes etcd = DebianCluster.start(folder);
                BesideEtcd.Nodes uitto = UittoCluster.start();
                Kubernetes onEtcd = new Kubernetes(folder.resolve("on-etcd"), etcd.endpoints());
                Kubernetes onUitto = new Kubernetes(folder.resolve("on-uitto"), uitto.endpoints())) {
            onEtcd.awaitReady();
            onUitto.awaitReady();
            // Uitto needs the longer warm-up, for JIT compilation.
            System.out.printf(Locale.ROOT, "etcd warms up: %.0f/s%n", load.run(onEtcd, warmUpSeconds / 10));
            System.out.printf(Locale.ROOT, "Uitto warms up: %.0f/s%n", load.run(onUitto, warmUpSeconds));
            Results theirs = new Results("etcd");
            Results ours = new Results("Uitto");
            for (int i = 0; i < windows; i++) {
                load.measure(onEtcd, seconds, theirs);
                load.measure(onUitto, seconds, ours);
            }
            theirs.print(seconds);
            ours.print(seconds);
            System.out.printf(
                    Locale.ROOT,
                    "Uitto / etcd: %.2f; failed creates: %d%n",
                    ours.median() / theirs.median(),
                    load.failures.get());
        } finally {
            MoreFiles.deleteRecursively(folder);
        }
        System.exit(0); // jetcd's threads would keep the JVM alive.
    }

    /** Creates ConfigMaps for {@code seconds}, and returns how many per second were acknowledged in that time. */
    private double run(Kubernetes kubernetes, double seconds) throws Exception {
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        Callable<Integer> writer = () -> {
            int created = 0;
            while (System.nanoTime() < endNanos) {
                if (!kubernetes.createConfigMap("object-" + names.incrementAndGet())) {
                    failures.incrementAndGet();
                } else if (System.nanoTime() < endNanos) {
                    created++;
                }
            }
            return created;
        };
        long total = 0;
        for (Future<Integer> each : threads.invokeAll(Collections.nCopies(inFlight, writer))) {
            total += each.get();
        }
        return total / seconds;
    }

    private void measure(Kubernetes kubernetes, double seconds, Results results) throws Exception {
        Map<String, Long> before = cpuMillis();
        results.rates.add(run(kubernetes, seconds));
        cpuMillis()
                .forEach((program, millis) ->
                        results.cpuMillis.merge(program, millis - before.getOrDefault(program, 0L), Long::sum));
    }

    /** Returns the CPU time so far of this process and of those that it has started, by program. */
    private static Map<String, Long> cpuMillis() {
        Map<String, Long> all = new TreeMap<>();
        ProcessHandle own = ProcessHandle.current();
        Stream.concat(Stream.of(own), own.descendants()).forEach(process -> {
            ProcessHandle.Info info = process.info();
            String program = info.command().orElse("").replaceFirst(".*/", "");
            all.merge(
                    process.equals(own) ? "client" : program.equals("java") ? "Uitto" : program,
                    info.totalCpuDuration().orElse(Duration.ZERO).toMillis(),
                    Long::sum);
        });
        return all;
    }

    /** The measurements of one store's turns. Their CPU time includes that of the idle store and its kube-apiserver. */
    private static final class Results {
        final String name;
        final List<Double> rates = new ArrayList<>();
        final Map<String, Long> cpuMillis = new TreeMap<>();

        Results(String name) {
            this.name = name;
        }

        double median() {
            return rates.stream().sorted().toList().get(rates.size() / 2);
        }

        void print(double secondsPerTurn) {
            System.out.printf(
                    Locale.ROOT,
                    "%-6s creates/s median %,.0f (%,.0f to %,.0f); CPU ms per create:",
                    name,
                    median(),
                    Collections.min(rates),
                    Collections.max(rates));
            double creates =
                    rates.stream().mapToDouble(rate -> rate * secondsPerTurn).sum();
            cpuMillis.forEach(
                    (program, millis) -> System.out.printf(Locale.ROOT, " %s %.2f", program, millis / creates));
            System.out.println();
        }
    }
}
