package org.uitto.samples.shop;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.uitto.laboratory.cluster.SmallMachineOptions;
import org.uitto.samples.journals.PostgresqlServer;

/**
 * Measures the shop's projection on three processes: the delay of events, and the time to resume after a kill. The delay counts
 * from the command handler, so it is an upper bound on the time from the commit to the projection's handler.
 *
 * <p>The arguments are the events per second, the seconds of warm-up and the seconds of measurement. Any further arguments are
 * JVM options of the nodes. Run it in the folder {@code samples}.
 */
public final class ShopBenchmark {
    /** Pekko's default. The projection closes a batch with a timer, which the 20 ms of config/cluster.conf would delay. */
    private static final String SETTINGS = "pekko.scheduler.tick-duration = 10 ms";

    private static final int REPORT_SECONDS = 5;

    private ShopBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path programs = PostgresqlServer.programs()
                .orElseThrow(() -> new IllegalStateException(
                        "PostgreSQL is not installed. On Debian: apt-get install postgresql"));
        List<String> javaOptions = SmallMachineOptions.javaOptions(
                List.of(arguments).subList(3, arguments.length).toArray(String[]::new));
        try (PostgresqlServer server = PostgresqlServer.start(programs);
                ShopCluster shop = new ShopCluster(server, SETTINGS, javaOptions);
                CartLoad load = new CartLoad(shop.client(), Integer.parseInt(arguments[0]))) {
            shop.startAll();
            shop.awaitProjectingEverywhere();
            for (int seconds = 0; seconds < Integer.parseInt(arguments[1]); seconds += REPORT_SECONDS) {
                measure(shop, "Warm-up", REPORT_SECONDS);
            }
            measure(shop, "Measured", Integer.parseInt(arguments[2]));
            kill(shop, shop.leader());
            shop.startAll();
            shop.awaitProjectingEverywhere();
            kill(shop, shop.follower());
            shop.awaitView(load.finish());
            System.out.println("The view is exact.");
        }
    }

    private static void measure(ShopCluster shop, String phase, int seconds) throws InterruptedException {
        long startMillis = System.currentTimeMillis();
        TimeUnit.SECONDS.sleep(seconds);
        long[] delays = shop.delaysSince(startMillis);
        System.out.println(phase + ": " + delays.length / seconds + " events/s"
                + (delays.length == 0
                        ? ""
                        : "; from command handler to projection handler p50 " + delays[delays.length / 2] + " ms, p99 "
                                + delays[(int) (delays.length * 0.99)] + " ms, max " + delays[delays.length - 1]
                                + " ms"));
    }

    private static void kill(ShopCluster shop, String node) throws Exception {
        List<String> led = shop.groupsLedBy(node);
        ShopCluster.Failover failover = shop.kill(node);
        System.out.println("Killed projecting node " + node + ", leader of " + led + ": resumed after "
                + failover.resumedMillis() + " ms, caught up after " + failover.caughtUpMillis() + " ms");
    }
}
