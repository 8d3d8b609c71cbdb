package org.uitto.laboratory.bank;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.backup.BackupLocation;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.RestorePoint;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.internal.testing.OneNode;
import org.uitto.internal.testing.Waiting;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Measures the bytes that continuous backups upload for N kept events and for 10 N, and the live heap. One node has small logs, and backs itself
 * up to a directory after each tenth of N. The argument is N. A small heap makes the increments contain snapshots.
 */
public final class BackupVolumeBenchmark {
    private static final int ACCOUNTS = 100;
    private static final int IN_FLIGHT = 500;

    private BackupVolumeBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        int step = Integer.parseInt(arguments[0]) / 10;
        Path folder = Files.createTempDirectory("uitto-backups");
        String location = folder.resolve("backups").toString();
        Config settings = ConfigFactory.parseString("""
                uitto.backup { location = "%s", interval = 100 ms }
                uitto.events.keep = all
                uitto.snapshot { after-log-bytes = 1 MiB, retained-log-bytes = 1 MiB }
                uitto.proxy.give-up-after = 120 s
                """.formatted(location))
                .withFallback(OneNode.settings(folder.resolve("node"), LoopbackPorts.one()));
        ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "volume", settings);
        try (BackupLocation backups = BackupLocation.open(location, settings)) {
            ClusterSharding.get(node).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
            long firstBytes = 0;
            for (int round = 1; round <= 100; round++) {
                deposit(node, step);
                Instant written = Instant.now();
                Waiting.waitAtMost(Run.TIMEOUT)
                        .until(() -> Run.join(
                                        Raft.get(node).operations().backups().status(Run.TIMEOUT))
                                .flatMap(BackupStatus::lastPoint)
                                .filter(written::isBefore)
                                .isPresent());
                if (round == 10 || round == 100) {
                    long bytes = backups.points().stream()
                            .mapToLong(RestorePoint::bytes)
                            .sum();
                    firstBytes = round == 10 ? bytes : firstBytes;
                    ManagementFactory.getMemoryMXBean().gc();
                    System.out.printf(
                            Locale.ROOT,
                            "%d events: %.1f MiB uploaded (%.1f times), %d MiB of live heap.%n",
                            round * step,
                            bytes / 1048576.0,
                            (double) bytes / firstBytes,
                            ManagementFactory.getMemoryMXBean()
                                            .getHeapMemoryUsage()
                                            .getUsed()
                                    >> 20);
                }
            }
        } finally {
            ActorSystems.stop(node);
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    private static void deposit(ActorSystem<?> node, int count) throws Exception {
        for (int left = count; left > 0; left -= IN_FLIGHT) {
            Run.join(StageResults.all(IntStream.range(0, Math.min(left, IN_FLIGHT))
                    .mapToObj(number -> ClusterSharding.get(node)
                            .entityRefFor(Account.KEY, "a" + number % ACCOUNTS)
                            .<Long>askWithStatus(replyTo -> new Account.Deposit(1, replyTo), Run.TIMEOUT))
                    .toList()));
        }
    }
}
