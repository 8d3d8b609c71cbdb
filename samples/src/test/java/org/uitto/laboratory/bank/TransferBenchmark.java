package org.uitto.laboratory.bank;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.cluster.SmallMachineOptions;
import org.uitto.laboratory.internal.run.Run;

/**
 * Measures completed transfers beside plain writes, on three processes. A measurement of transfers lasts until the last one is credited.
 *
 * <p>The arguments are the number of accounts, the number of groups, and the seconds of each of the six phases, of which the first two are the warm-up. Any further
 * arguments are JVM options of the nodes.
 */
public final class TransferBenchmark {
    private static final int ROUNDS = 3;

    private TransferBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        int seconds = Integer.parseInt(arguments[2]);
        LocalCluster.Options options = new LocalCluster.Options(
                "uitto.entities.groups = " + arguments[1],
                SmallMachineOptions.javaOptions(
                        List.of(arguments).subList(3, arguments.length).toArray(String[]::new)));
        Consumer<String> out = System.out::println;
        try (Run run = new Run(LocalCluster.create(SampleActor.ACCOUNTS, options), out)) {
            run.cluster().startAll();
            AccountLoad load = new AccountLoad(
                    run.startClient("uitto.proxy.give-up-after = 120 s"), Integer.parseInt(arguments[0]));
            long expected = load.open();
            for (int round = 0; round < ROUNDS; round++) {
                AccountLoad.Running deposits = load.deposits();
                double writes = measure(run, "writes", deposits, seconds);
                double transfers = measure(run, "transfers", load.transfers(), seconds);
                System.out.printf(
                        Locale.ROOT, "%s: ratio %.2f%n", round == 0 ? "warm-up" : "measured", transfers / writes);
                expected += deposits.replies.sum();
            }
            long total = load.total();
            if (total != expected) {
                throw new IllegalStateException("The accounts have " + total + " instead of " + expected);
            }
        }
    }

    private static double measure(Run run, String name, AccountLoad.Running load, int seconds) throws Exception {
        long startNanos = System.nanoTime();
        Duration cpuBefore = run.cluster().cpuTime();
        TimeUnit.SECONDS.sleep(seconds);
        load.finish();
        double perSecond = load.replies.sum() * 1e9 / (System.nanoTime() - startNanos);
        System.out.printf(
                Locale.ROOT,
                "  %.0f %s/s, %d failed, %.0f us of node CPU time each%n",
                perSecond,
                name,
                load.failures.sum(),
                run.cluster().cpuTime().minus(cpuBefore).toNanos() / 1e3 / load.replies.sum());
        return perSecond;
    }
}
