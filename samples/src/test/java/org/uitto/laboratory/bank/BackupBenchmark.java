package org.uitto.laboratory.bank;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.backup.BackupLocation;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.RestorePoint;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.internal.testing.OneNode;
import org.uitto.internal.testing.SeaweedFs;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.cluster.SmallMachineOptions;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Measures the cost of continuous backups to a bucket on loopback.
 *
 * <ol>
 * <li>Two clusters of three processes, one with backups, take turns under full load. Each turn lasts one backup interval.
 * <li>One node in this process has the same fixed load with N and with 10 N entities. Its increments are timed from when they are due until
 *     they are stored.
 * </ol>
 *
 * <p>The arguments are N, the seconds of a turn, and the number of measured turns of each cluster, which two turns of warm-up precede.
 */
public final class BackupBenchmark {
    private static final int INCREMENTS = 9;
    private static final int WARM_UP_TURNS = 2;
    private static final int DEPOSITS_PER_TICK = 20;
    private static final Duration TICK = Duration.ofMillis(10);
    private static final Duration INCREMENT_INTERVAL = Duration.ofSeconds(1);
    private static final String PATIENT = "uitto.proxy.give-up-after = 120 s\n";

    private BackupBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        int accounts = Integer.parseInt(arguments[0]);
        Path folder = Files.createTempDirectory("uitto-backups");
        try (SeaweedFs server = new SeaweedFs(folder.resolve("s3"), LoopbackPorts::one)) {
            String s3 = SeaweedFs.settings(server.port());
            compareThroughput(s3, accounts, Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
            compareIncrements(s3, accounts, folder);
        } finally {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    private static Run start(String settings) throws Exception {
        Run run = new Run(
                LocalCluster.create(
                        SampleActor.ACCOUNTS,
                        new LocalCluster.Options(settings, SmallMachineOptions.javaOptions(SeaweedFs.JAVA_OPTION))),
                System.out::println);
        run.startClient(PATIENT);
        run.startOrClose(SampleActor.ACCOUNTS);
        run.log("a cluster has started");
        return run;
    }

    private static void compareThroughput(String s3, int accounts, int seconds, int turns) throws Exception {
        try (Run with = start(s3
                        + "uitto.backup { location = \"%s/load\", interval = %d s }"
                                .formatted(SeaweedFs.BUCKET, seconds));
                Run without = start("")) {
            List<AccountLoad> loads =
                    List.of(new AccountLoad(with.client(), accounts), new AccountLoad(without.client(), accounts));
            for (AccountLoad load : loads) {
                load.open();
            }
            double[] sums = new double[2];
            for (int turn = -WARM_UP_TURNS; turn < turns; turn++) {
                double[] rates = new double[2];
                for (int place = 0; place < 2; place++) {
                    int side = Math.floorMod(turn + place, 2);
                    long startNanos = System.nanoTime();
                    AccountLoad.Running deposits = loads.get(side).deposits();
                    TimeUnit.SECONDS.sleep(seconds);
                    rates[side] = deposits.replies.sum() * 1e9 / (System.nanoTime() - startNanos);
                    deposits.finish();
                    sums[side] += turn < 0 ? 0 : rates[side];
                }
                BackupStatus status = statusOf(with.client());
                if (turn >= 0
                        && (!status.errors().isEmpty() || status.lastPoint().isEmpty())) {
                    throw new IllegalStateException("The backups fail: " + status);
                }
                System.out.printf(
                        Locale.ROOT,
                        "%s: %.0f writes/s with backups, %.0f without; the last point is %d s old%n",
                        turn < 0 ? "warm-up" : "measured",
                        rates[0],
                        rates[1],
                        status.age().toSeconds());
            }
            System.out.printf(
                    Locale.ROOT,
                    "Backups every %d s cost %.1f %% of the throughput.%n",
                    seconds,
                    100 * (1 - sums[0] / sums[1]));
        }
    }

    private static BackupStatus statusOf(ActorSystem<?> system) throws Exception {
        return Run.join(Raft.get(system).operations().backups().status(Run.TIMEOUT))
                .orElseThrow();
    }

    private static void compareIncrements(String s3, int accounts, Path folder) throws Exception {
        String location = SeaweedFs.BUCKET + "/sizes";
        Config settings = ConfigFactory.parseString(s3
                        + PATIENT
                        + "uitto.backup { location = \"%s\", interval = %d s }"
                                .formatted(location, INCREMENT_INTERVAL.toSeconds()))
                .withFallback(OneNode.settings(folder.resolve("node"), LoopbackPorts.one()));
        ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "sizes", settings);
        try (BackupLocation bucket = BackupLocation.open(location, settings)) {
            ClusterSharding sharding = ClusterSharding.get(node);
            sharding.init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
            Runnable tick = () -> ThreadLocalRandom.current()
                    .ints(DEPOSITS_PER_TICK, 0, accounts)
                    .forEach(id -> sharding.entityRefFor(Account.KEY, "a" + id)
                            .tell(new Account.Deposit(1, node.ignoreRef())));
            for (int size : List.of(accounts, 10 * accounts)) {
                new AccountLoad(node, size).open();
                Cancellable load = node.scheduler().scheduleAtFixedRate(TICK, TICK, tick, node.executionContext());
                medianMillis(node, size == accounts ? INCREMENTS : 3); // The warm-up.
                long allocated = allocatedBytes();
                long millis = medianMillis(node, INCREMENTS);
                allocated = allocatedBytes() - allocated;
                load.cancel();
                List<RestorePoint> points = bucket.points();
                System.out.printf(
                        Locale.ROOT,
                        "%d entities: an increment takes %d ms, has %d KiB and allocates %d KiB.%n",
                        size,
                        millis,
                        points.getLast().bytes() >> 10,
                        (allocated / INCREMENTS) >> 10);
            }
        } finally {
            ActorSystems.stop(node);
        }
    }

    private static long medianMillis(ActorSystem<?> node, int count) throws Exception {
        long[] millis = new long[count];
        Instant previous = statusOf(node).lastPoint().orElse(Instant.EPOCH);
        for (int done = 0; done < count; ) {
            Instant point = statusOf(node).lastPoint().orElse(Instant.EPOCH);
            if (point.isAfter(previous)) {
                millis[done++] = Duration.between(previous.plus(INCREMENT_INTERVAL), Instant.now())
                        .toMillis();
                previous = point;
            } else {
                TimeUnit.MILLISECONDS.sleep(3);
            }
        }
        Arrays.sort(millis);
        return millis[count / 2];
    }

    private static long allocatedBytes() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("uitto-backups"))
                .mapToLong(thread -> ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean())
                        .getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }
}
