package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupStatus;
import org.uitto.entity.ClusterSharding;
import org.uitto.internal.testing.FaultProxy;
import org.uitto.internal.testing.FaultProxy.Fault;
import org.uitto.internal.testing.SeaweedFs;
import org.uitto.internal.testing.Waiting;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.metrics.UittoMetrics;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** The commands and metrics of a node that backs itself up. */
@Tag("thorough")
@Timeout(300)
@Tag("acceptance")
class ContinuousBackupCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String LOCATION = SeaweedFs.BUCKET + "/shop";

    @TempDir
    private Path folder = Path.of("");

    private final List<ActorSystem<?>> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystems::stop);
    }

    private String write(String name, String settings) throws IOException {
        return Files.writeString(
                        folder.resolve(name),
                        "include file(\""
                                + Certificates.CONFIG.resolve("client.conf").toAbsolutePath() + "\")\n" + settings)
                .toString();
    }

    private String node(String name, String settings) throws IOException {
        return write(name + ".conf", """
                uitto.contact-points = []
                uitto.members = null
                uitto { node = a, members { a = "127.0.0.1:%1$d" }, metrics.interval = 100 ms, erasure.delay = 100 ms }
                uitto.journal { directory = "%2$s/journal", segment-size = 1 MiB }
                uitto.snapshot-store.directory = "%2$s/snapshots"
                pekko.remote.artery.canonical.port = %1$d
                """.formatted(LoopbackPorts.one(), folder.resolve(name)) + settings);
    }

    private ActorSystem<Void> start(Config settings) {
        ActorSystem<Void> system = ActorSystems.start(settings, Behaviors.empty());
        systems.add(system);
        SampleActor.ACCOUNTS.start(system);
        return system;
    }

    private static long deposit(ActorSystem<?> system, long amount) {
        return ClusterSharding.get(system)
                .entityRefFor(Account.KEY, "ann")
                .<Long>askWithStatus(replyTo -> new Account.Deposit(amount, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private static BackupStatus await(ActorSystem<?> system, Predicate<BackupStatus> condition) {
        return Waiting.waitAtMost(TIMEOUT)
                .until(
                        () -> Raft.get(system)
                                .operations()
                                .backups()
                                .status(TIMEOUT)
                                .toCompletableFuture()
                                .join(),
                        status -> status.filter(condition).isPresent())
                .orElseThrow();
    }

    private static Instant awaitPoint(ActorSystem<?> system) {
        Instant now = Instant.now();
        return await(system, status -> status.lastPoint().filter(now::isBefore).isPresent())
                .lastPoint()
                .orElseThrow();
    }

    private static void assertPrints(int exitCode, String expected, String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue((run.out() + run.err()).contains(expected), run::toString);
        assertFalse(run.toString().contains(SeaweedFs.KEY), run::toString);
    }

    @Test
    void reportsAnOutageAndAnErasureAndRestoresToATime() throws IOException {
        try (SeaweedFs server = new SeaweedFs(folder.resolve("s3"), LoopbackPorts::one);
                FaultProxy proxy = new FaultProxy(server.port())) {
            String s3 = SeaweedFs.settings(proxy.port());
            ActorSystem<Void> node = start(ActorSystems.load(
                    Path.of(node("old", s3 + "uitto.backup { location = \"" + LOCATION + "\", interval = 300 ms }"))));
            String client = write(
                    "client.conf",
                    s3 + "uitto.contact-points = [\"127.0.0.1:"
                            + node.address().getPort().orElseThrow() + "\"]");
            MeterRegistry meters = new SimpleMeterRegistry();
            UittoMetrics.bind(node, meters);
            deposit(node, 5);
            Instant point = awaitPoint(node);
            awaitPoint(node);

            proxy.inject(Fault.REFUSE);
            assertEquals(12, deposit(node, 7));
            // A slow backup also raises the age, so only the error shows that an attempt was refused.
            Duration age = await(node, status -> status.errors().toString().contains("403 InvalidAccessKeyId"))
                    .age();
            Waiting.waitAtMost(TIMEOUT)
                    .until(() -> meters.get("uitto.backup.age").gauge().value() > age.toSeconds() + 1);
            assertPrints(1, "HTTP status 403 InvalidAccessKeyId", "status", "--config", client);
            assertPrints(3, "HTTP status 403", "restore", LOCATION, "--preview", "--config", client);
            proxy.inject(Fault.NONE);
            awaitPoint(node);
            await(node, status -> status.errors().isEmpty()); // The verification follows the upload.

            assertPrints(
                    0,
                    "Backups to " + LOCATION + " by node a: the last restore point is ",
                    "status",
                    "--config",
                    client);
            Instant expiry = await(node, status -> status.node().isPresent()).expiry();
            assertPrints(
                    0, "that does expires by " + expiry + ".", "erase", "Account", "ann", "--yes", "--config", client);
            awaitPoint(node);
            ActorSystems.stop(node);

            assertPrints(
                    0,
                    "A restore takes that of " + point,
                    "restore",
                    LOCATION,
                    "--preview",
                    "--at",
                    point.toString(),
                    "--config",
                    client);
            String endpoint = "http://127.0.0.1:" + proxy.port();
            assertPrints(0, "Using the S3 endpoint " + endpoint, "restore", LOCATION, "--preview", "--config", client);
            String other = write(
                    "other.conf",
                    s3 + "uitto.backup.s3.endpoint = invalid, uitto.contact-points = [\"127.0.0.1:" + proxy.port()
                            + "\"]");
            assertPrints(0, endpoint, "restore", LOCATION, "--preview", "--endpoint", endpoint, "--config", other);
            assertPrints(0, "\"result\":\"intact\"", "restore", LOCATION, "--verify", "--json", "--config", client);
            assertPrints(
                    2,
                    "Write 2026-12-29T14:05:00Z",
                    "restore",
                    LOCATION,
                    "--at",
                    "2026-12-29 14:05",
                    "--config",
                    client);
            String earlier = node("earlier", s3);
            String latest = node("latest", s3);
            assertPrints(3, "has restore points from ", "restore", LOCATION, "--at", "2h ago", "--config", earlier);
            assertPrints(
                    0,
                    "The restore point is " + point,
                    "restore",
                    LOCATION,
                    "--at",
                    point.toString(),
                    "--config",
                    earlier);
            assertPrints(0, "Restored 2 groups", "restore", LOCATION, "--config", latest);
            assertEquals(5, deposit(start(ActorSystems.load(Path.of(earlier))), 0));
            assertEquals(0, deposit(start(ActorSystems.load(Path.of(latest))), 0));
        }
    }

    /** The key is invalid, so that no client could be built if the command tried. */
    @Test
    void withoutSettingsARestoreAsksNoServer() {
        assumeTrue(System.getenv().keySet().stream().noneMatch(name -> name.matches(".*ENDPOINT(_URL.*)?")));
        System.setProperty("uitto.backup.s3.access-key-id", "without a secret");
        ConfigFactory.invalidateCaches();
        try {
            assertPrints(3, "The S3 endpoint is unknown, so no server was asked", "restore", LOCATION, "--verify");
        } finally {
            System.clearProperty("uitto.backup.s3.access-key-id");
            ConfigFactory.invalidateCaches();
        }
    }

    @Test
    void anEmptiedLocationIsAProblemInStatusAndInTheMetrics() throws IOException {
        Path location = folder.resolve("backups");
        String file = node("a", "uitto.backup { location = \"" + location + "\", interval = 300 ms }");
        ActorSystem<Void> node = start(ActorSystems.load(Path.of(file)));
        MeterRegistry meters = new SimpleMeterRegistry();
        UittoMetrics.bind(node, meters);
        deposit(node, 5);
        awaitPoint(node);
        awaitPoint(node);
        assertPrints(0, "Backups to " + location, "status", "--config", file);

        Files.move(location, folder.resolve("away"));

        Waiting.waitAtMost(TIMEOUT)
                .until(() -> meters.get("uitto.backup.location").gauge().value() > 0);
        assertPrints(1, "On node a: Wrong backup location: " + location + " lacks", "status", "--config", file);
        assertPrints(1, "Wrong backup location", "status", "--json", "--config", file);
    }

    @Test
    void withTheDefaultIntervalEraseReportsATimeOnlyAfterANewPoint() throws IOException {
        Path location = folder.resolve("backups");
        ActorSystem<Void> node =
                start(ActorSystems.load(Path.of(node("a", "uitto.backup.location = \"" + location + "\""))));
        String client = write(
                "client.conf",
                "uitto.contact-points = [\"127.0.0.1:"
                        + node.address().getPort().orElseThrow() + "\"]");
        deposit(node, 5);
        Instant first = await(node, status -> status.lastPoint().isPresent())
                .lastPoint()
                .orElseThrow();

        assertPrints(
                0, "that does expires by ", "erase", "Account", "ann", "--yes", "--wait", "30", "--config", client);
        assertTrue(await(node, _ -> true).lastPoint().orElseThrow().isAfter(first));

        Files.move(location, folder.resolve("away"));
        Files.createFile(location);
        assertPrints(
                0,
                "\"backups_expire\":null,\"reason\":\"It is not yet known when the data leaves the backups. That needs a new restore point with [shared-main",
                "erase",
                "Account",
                "ann",
                "--json",
                "--wait",
                "1",
                "--timeout",
                "2",
                "--config",
                client);
    }

    @Test
    void withTlsANodeMakesBackupsWithEitherKindOfCertificate() throws IOException, InterruptedException {
        Path keys = folder.resolve("keys");
        assertEquals(
                0,
                Certificates.make(Certificates.PASSWORD, keys, "node", "operator")
                        .exitCode());
        for (String name : List.of("node", "operator")) {
            Path backups = folder.resolve("backups-" + name);
            Config settings = ConfigFactory.parseString("""
                    uitto.backup { location = "%4$s", interval = 300 ms }
                    pekko.remote.artery.ssl.config-ssl-engine {
                      key-store = "%1$s/%2$s.p12", trust-store = "%1$s/trust.p12"
                      key-store-password = %3$s, key-password = %3$s, trust-store-password = %3$s
                    }
                    """.formatted(keys, name, Certificates.PASSWORD, backups))
                    .withFallback(ConfigFactory.parseFile(
                            Certificates.CONFIG.resolve("tls.conf").toFile()))
                    .withFallback(ActorSystems.load(Path.of(node(name, ""))))
                    .resolve();

            ActorSystem<Void> node = start(settings);
            awaitPoint(node);
            deposit(node, 5);
            String client = write("client.conf", """
                    uitto.contact-points = ["127.0.0.1:%d"]
                    pekko.remote.artery { transport = tls-tcp, ssl = %s }
                    """.formatted(
                            node.address().getPort().orElseThrow(),
                            settings.getValue("pekko.remote.artery.ssl").render(ConfigRenderOptions.concise())));
            assertPrints(0, "that does expires by ", "erase", "Account", "ann", "--yes", "--config", client);

            assertPrints(0, "intact restore point", "restore", backups.toString(), "--verify");
        }
    }
}
