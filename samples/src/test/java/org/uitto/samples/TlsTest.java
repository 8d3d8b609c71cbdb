package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.pekko.actor.PoisonPill;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.Certificates.Outcome;
import org.uitto.tools.commandline.ExitCode;

/** Nodes that talk over TLS as {@code config/tls.conf} and {@code config/make-certificates} have it, and strangers. */
@Tag("thorough")
@Timeout(600)
class TlsTest {
    private static final String PATIENCE_SECONDS = "180";

    @TempDir
    Path folder = Path.of("");

    private Path certificates(String authority, String... names) throws IOException, InterruptedException {
        Path made = folder.resolve(authority);
        Outcome outcome = Certificates.make(
                Certificates.PASSWORD,
                Stream.concat(Stream.of(made), Stream.of(names)).toArray());
        assertEquals(0, outcome.exitCode(), outcome.output());
        return made;
    }

    /** The line that an operator adds, and where this test has its stores. */
    private static String settings(String keyStore, Path authority) {
        return """
                include required(file("%s"))
                pekko.remote.artery.ssl.config-ssl-engine {
                  key-store = %s
                  key-store-password = %3$s
                  key-password = %3$s
                  trust-store = "%4$s"
                  trust-store-password = %3$s
                }
                """.formatted(
                        Certificates.CONFIG.resolve("tls.conf"),
                        keyStore,
                        Certificates.PASSWORD,
                        authority.resolve("trust.p12"));
    }

    private Path client(LocalCluster cluster, String name, Path authority) throws IOException {
        String own = "include required(file(\"" + cluster.clientConfig() + "\"))\n"
                + settings("\"" + authority.resolve("client.p12") + "\"", authority);
        return Files.writeString(folder.resolve(name + ".conf"), own);
    }

    private static CommandRun counter(Path config, String timeoutSeconds, String... arguments) {
        return CommandRun.of(Stream.of(
                        Stream.of("counter"),
                        Stream.of(arguments),
                        Stream.of("--config", config.toString(), "--timeout", timeoutSeconds))
                .flatMap(words -> words)
                .toArray(String[]::new));
    }

    private static void assertCounts(String expected, LocalCluster cluster, Path config, String... arguments) {
        CommandRun run = counter(config, PATIENCE_SECONDS, arguments);
        assertEquals(0, run.exitCode(), run.err() + cluster.lastOutput());
        assertEquals(expected, run.out().strip());
    }

    private static void assertRefused(LocalCluster cluster, Path config, String reason) {
        String words = cluster.contact("a") + ": " + reason;
        String said = "";
        for (int seconds = 8; seconds <= 64 && !said.contains(words); seconds *= 2) { // A busy node may refuse later.
            CommandRun run = counter(config, String.valueOf(seconds), "add", "100");
            assertEquals(ExitCode.NO_LEADER, run.exitCode(), run.err());
            said = run.err();
        }
        assertTrue(said.contains(words), said);
    }

    private static void greetWithoutCertificate(String contact) throws IOException, InterruptedException {
        // Whoever is refused hears of that behind the greeting only, so something is to be read.
        Certificates.run("", List.of("sh", "-c", "sleep 1 | openssl s_client -connect " + contact));
    }

    /** Node a says why it refused someone, if not at once. */
    private static void awaitSaid(LocalCluster cluster, String reason) throws IOException {
        long untilNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!isSaid(cluster, reason)) {
            assertTrue(System.nanoTime() - untilNanos < 0, () -> reason + cluster.lastOutput());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private static boolean isSaid(LocalCluster cluster, String reason) throws IOException {
        return Files.readString(cluster.outputOf("a"))
                .contains("An inbound TLS connection to this node failed: " + reason);
    }

    /** Of a program that speaks as nodes do among each other, and would end them. */
    private static void assertNotHeard(LocalCluster cluster, String settings) {
        try (Stranger stranger = new Stranger(settings)) {
            for (String node : LocalCluster.NODES) {
                stranger.tell(cluster.contact(node), "/user", PoisonPill.getInstance());
            }
            assertFalse(stranger.isHeard(cluster.contact("a"), Duration.ofSeconds(3)));
        }
    }

    @Test
    void whoHasACertificateOfTheAuthorityIsServedAndNobodyElse() throws IOException, InterruptedException {
        Path ours = certificates("ours", "node", "client");
        Path theirs = certificates("theirs", "client");
        String nodes = settings("\"" + ours.resolve("node.p12") + "\"", ours);
        try (LocalCluster cluster =
                LocalCluster.create(SampleActor.COUNTER, new LocalCluster.Options(nodes, List.of()))) {
            cluster.startAll();
            Path client = client(cluster, "client", ours);
            assertCounts("5", cluster, client, "add", "5");

            assertRefused(cluster, cluster.clientConfig(), "it uses TLS, and this process plain TCP");
            assertRefused(cluster, client(cluster, "stranger", theirs), "its certificate is not signed by a CA");
            Path believer = Files.writeString(
                    folder.resolve("believer.conf"),
                    Files.readString(client(cluster, "client", ours))
                            .replace(
                                    ours.resolve("client.p12").toString(),
                                    theirs.resolve("client.p12").toString()));
            assertRefused(cluster, believer, "it does not accept the certificate of this process");
            for (int i = 0; i < 10 && !isSaid(cluster, "it presented no certificate"); i++) {
                greetWithoutCertificate(cluster.contact("a"));
            }
            assertNotHeard(cluster, "");
            assertNotHeard(cluster, settings("\"" + theirs.resolve("client.p12") + "\"", theirs));

            awaitSaid(cluster, "it uses plain TCP, not TLS");
            awaitSaid(cluster, "it does not accept the certificate of this process");
            awaitSaid(cluster, "its certificate is not signed by a CA in " + ours.resolve("trust.p12"));
            awaitSaid(cluster, "it presented no certificate");
            assertCounts("5", cluster, client, "get");
        }
    }

    @Test
    void aNodeWithACertificateOfAnotherAuthorityDoesNotJoin() throws IOException, InterruptedException {
        Path ours = certificates("ours", "a", "b", "c", "client");
        Path theirs = certificates("theirs", "c");
        Path own = ours.resolve("c.p12");
        Path aside = Files.move(own, folder.resolve("c.p12"));
        Files.copy(theirs.resolve("c.p12"), own);
        String nodes = settings("\"" + ours + "/\"${uitto.node}\".p12\"", ours);
        try (LocalCluster cluster =
                LocalCluster.create(SampleActor.COUNTER, new LocalCluster.Options(nodes, List.of()))) {
            cluster.startAll();
            Path client = client(cluster, "client", ours);

            // A group begins with all its members: without the third there is no leader.
            assertNotEquals(0, counter(client, "8", "add", "5").exitCode());
            for (String node : LocalCluster.NODES) {
                String said = Files.readString(cluster.outputOf(node));
                assertFalse(said.contains(": leader") || said.contains(": follower"), said);
            }

            cluster.kill("c");
            Files.move(aside, own, StandardCopyOption.REPLACE_EXISTING);
            cluster.start("c");
            assertCounts("5", cluster, client, "add", "5");
        }
    }
}
