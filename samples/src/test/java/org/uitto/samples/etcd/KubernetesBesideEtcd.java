package org.uitto.samples.etcd;

import com.google.common.io.MoreFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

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
            System.out.printf(Locale.ROOT, "etcd warms up: %.0f/s%n", load.run(onEtcd, warmUpSeconds / 4));
            System.out.printf(Locale.ROOT, "Uitto warms up: %.0f/s%n", load.run(onUitto, warmUpSeconds));
            List<Double> theirs = new ArrayList<>();
            List<Double> ours = new ArrayList<>();
            for (int i = 0; i < windows; i++) {
                theirs.add(load.run(onEtcd, seconds));
                ours.add(load.run(onUitto, seconds));
            }
            double base = printMedian("etcd", theirs);
            System.out.printf(
                    Locale.ROOT,
                    "Uitto / etcd: %.2f; failed creates: %d%n",
                    printMedian("Uitto", ours) / base,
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

    private static double printMedian(String name, List<Double> rates) {
        List<Double> sorted = rates.stream().sorted().toList();
        double median = sorted.get(sorted.size() / 2);
        System.out.printf(
                Locale.ROOT,
                "%-6s creates/s median %,.0f (%,.0f to %,.0f)%n",
                name,
                median,
                sorted.get(0),
                sorted.get(sorted.size() - 1));
        return median;
    }
}
