package org.uitto.laboratory.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupLocation;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.RestorePoint;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.FaultProxy;
import org.uitto.internal.testing.FaultProxy.Fault;
import org.uitto.internal.testing.OneNode;
import org.uitto.internal.testing.SeaweedFs;
import org.uitto.internal.testing.Waiting;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/**
 * The bank backs itself up to a bucket under load, with kills, a split and an outage of the bucket, and is then destroyed. New clusters from
 * ten times each have the exact total, every transfer that was acknowledged before their cut, and none that was sent after it.
 */
@Tag("long")
@Timeout(1_200)
class BankRestoreTest {
    private static final int PAIRS = 100;
    private static final int RESTORES = 10;
    private static final int IN_FLIGHT = 8;
    private static final String LOCATION = SeaweedFs.BUCKET + "/bank";
    private static final String PATIENT = "uitto.proxy.give-up-after = 120 s\n";
    private static final String ENTITIES =
            "uitto.entities { groups = 2, store = " + System.getProperty("uitto-bank.store", "heap") + " }\n";
    private static final List<String> JAVA_OPTIONS = Stream.concat(
                    LocalCluster.Options.QUICK_START.stream(), Stream.of(SeaweedFs.JAVA_OPTION))
            .toList();

    /** A transfer of 1 from account {@code pair} to account {@code PAIRS + pair}. */
    private record Transfer(int pair, Instant sent, Instant acknowledged) {}

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder = Path.of("");

    private final Queue<Transfer> transfers = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Consumer<String> out = System.out::println;

    @Test
    void eachRestoredClusterHasExactlyTheTransfersBeforeItsCut() throws Exception {
        try (SeaweedFs server = new SeaweedFs(folder.resolve("s3"), LoopbackPorts::one)) {
            Instant opened = runAndDestroy(server);
            assertEquals(List.of(), List.copyOf(failures));

            String s3 = SeaweedFs.settings(server.port());
            List<RestorePoint> points;
            try (BackupLocation location =
                    BackupLocation.open(LOCATION, ConfigFactory.parseString(s3).withFallback(ConfigFactory.load()))) {
                BackupLocation.Verification found = location.verify();
                assertEquals(List.of(), found.problems());
                points = found.restorable().stream()
                        .filter(point -> point.time().isAfter(opened))
                        .toList();
            }
            assertTrue(points.size() >= RESTORES, points::toString);
            for (int i = 0; i < RESTORES; i++) {
                RestorePoint point = points.get(i * (points.size() - 1) / (RESTORES - 1));
                String settings = s3
                        + ENTITIES
                        + PATIENT
                        + "uitto.backup { restore-from = \"%s\", restore-at = \"%s\" }\n"
                                .formatted(LOCATION, point.time());
                if (i < RESTORES - 1) {
                    checkOnOneNode(point, settings);
                } else {
                    try (Run run = new Run(
                            LocalCluster.create(SampleActor.ACCOUNTS, new LocalCluster.Options(settings, JAVA_OPTIONS)),
                            out)) {
                        run.cluster().startAll();
                        check(point, run.startClient(PATIENT));
                    }
                }
            }
        }
    }

    /** Returns the time at which all accounts were open. */
    private Instant runAndDestroy(SeaweedFs server) throws Exception {
        try (FaultProxy proxy = new FaultProxy(server.port())) {
            String settings = SeaweedFs.settings(proxy.port()) + ENTITIES + """
                    uitto.backup { location = "%s", interval = 1 s, s3.timeout = 2 s }
                    uitto.lease.heartbeat-timeout = 5 s
                    uitto.snapshot { after-log-bytes = 512 KiB, retained-log-bytes = 256 KiB }
                    """.formatted(LOCATION);
            try (Run run = new Run(
                    LocalCluster.create(SampleActor.ACCOUNTS, new LocalCluster.Options(settings, JAVA_OPTIONS)), out)) {
                run.cluster().startAll();
                ActorSystem<?> client = run.startClient(PATIENT);
                new AccountLoad(client, 2 * PAIRS).open();
                Instant opened = Instant.now();
                AtomicBoolean isRunning = new AtomicBoolean(true);
                List<CompletableFuture<Void>> tellers = Stream.generate(() -> transferWhile(client, isRunning))
                        .limit(IN_FLIGHT)
                        .toList();

                for (int round = 0; round < 2; round++) {
                    String holder = awaitPoints(run, 2);
                    run.cluster().kill(holder);
                    run.log("killed " + holder + ", which made the backups");
                    awaitPoints(run, 1);
                    run.cluster().start(holder);
                    if (round == 0) {
                        run.statuses()
                                .await(
                                        holder,
                                        Account.KEY.group(),
                                        Duration.ofMillis(250),
                                        Run.TIMEOUT,
                                        replica -> replica.group().leader().isPresent());
                        Run.join(EntitySplitting.of(client).split(Account.KEY, EntityTypeKey.SLICES / 4, Run.TIMEOUT));
                    }
                }
                for (Fault fault : List.of(Fault.HANG, Fault.THROTTLE)) {
                    awaitPoints(run, 2);
                    proxy.inject(fault);
                    int before = transfers.size();
                    run.log("the bucket fails: "
                            + await(run, status -> !status.errors().isEmpty()).errors());
                    assertTrue(transfers.size() > before, "commands continue");
                    proxy.inject(Fault.NONE);
                }
                awaitPoints(run, 2);
                isRunning.set(false);
                tellers.forEach(CompletableFuture::join);
                LocalCluster.NODES.forEach(run.cluster()::kill);
                return opened;
            }
        }
    }

    private CompletableFuture<Void> transferWhile(ActorSystem<?> client, AtomicBoolean isRunning) {
        return CompletableFuture.runAsync(
                () -> {
                    while (isRunning.get()) {
                        int pair = ThreadLocalRandom.current().nextInt(PAIRS);
                        Instant sent = Instant.now();
                        try {
                            Run.join(account(client, pair)
                                    .<Account.Transfer>askWithStatus(
                                            replyTo -> new Account.Send("a" + (PAIRS + pair), 1, replyTo),
                                            Run.TIMEOUT));
                            transfers.add(new Transfer(pair, sent, Instant.now()));
                            Thread.sleep(10); // Sets the rate.
                        } catch (Exception e) {
                            failures.add(e);
                            return;
                        }
                    }
                },
                Thread.ofPlatform().daemon().name("teller")::start);
    }

    private static EntityRef<Account.Command> account(ActorSystem<?> system, int number) {
        return ClusterSharding.get(system).entityRefFor(Account.KEY, "a" + number);
    }

    private static BackupStatus await(Run run, Predicate<BackupStatus> condition) {
        return Waiting.waitAtMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(200))
                .until(
                        () -> Run.join(
                                Raft.get(run.client()).operations().backups().status(Duration.ofSeconds(1))),
                        status -> status.filter(condition).isPresent())
                .orElseThrow();
    }

    /** Returns the node that has made the last of them. */
    private static String awaitPoints(Run run, int count) {
        String holder = "";
        for (int i = 0; i < count; i++) {
            Instant now = Instant.now();
            holder = await(
                            run,
                            status -> status.node().isPresent()
                                    && status.lastPoint().filter(now::isBefore).isPresent())
                    .node()
                    .orElseThrow();
        }
        return holder;
    }

    private void checkOnOneNode(RestorePoint point, String settings) throws Exception {
        ActorSystem<Void> node = ActorSystem.create(
                Behaviors.empty(),
                "restored",
                ConfigFactory.parseString(settings)
                        .withFallback(
                                OneNode.settings(Files.createTempDirectory(folder, "restored"), LoopbackPorts.one())));
        try {
            ClusterSharding.get(node).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
            check(point, node);
        } finally {
            ActorSystems.stop(node);
        }
    }

    private void check(RestorePoint point, ActorSystem<?> system) throws Exception {
        assertEquals(
                2 * PAIRS * AccountLoad.OPENING_BALANCE, new AccountLoad(system, 2 * PAIRS).total(), point::toString);
        int[] least = new int[PAIRS];
        int[] most = new int[PAIRS];
        for (Transfer transfer : transfers) {
            least[transfer.pair()] += transfer.acknowledged().isBefore(point.time()) ? 1 : 0;
            most[transfer.pair()] += transfer.sent().isBefore(point.time().plus(point.cutDuration())) ? 1 : 0;
        }
        for (int pair = 0; pair < PAIRS; pair++) {
            long received = Run.join(account(system, PAIRS + pair).ask(Account.Look::new, Run.TIMEOUT))
                            .balance()
                    - AccountLoad.OPENING_BALANCE;
            assertTrue(
                    least[pair] <= received && received <= most[pair],
                    point + " has " + received + " transfers of pair " + pair + ", not " + least[pair] + " to "
                            + most[pair]);
        }
        out.accept(point.name() + " is exact, with " + IntStream.of(least).sum() + " acknowledged transfers");
    }
}
