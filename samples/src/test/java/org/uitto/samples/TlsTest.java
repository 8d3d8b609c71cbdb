package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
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

/**
 * Nodes that use TLS as set up by {@code config/tls.conf} and {@code config/make-certificates}, and peers without a
 * valid certificate.
 */
@Tag("thorough")
@Timeout(600)
class TlsTest {
    private static final String TIMEOUT_SECONDS = "180";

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

    /** Returns the include line that an operator adds, and the paths of this test's stores. */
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
                .flatMap(expected -> expected)
                .toArray(String[]::new));
    }

    private static void assertCounts(String expected, LocalCluster cluster, Path config, String... arguments) {
        CommandRun run = counter(config, TIMEOUT_SECONDS, arguments);
        assertEquals(0, run.exitCode(), run.err() + cluster.lastOutput());
        assertEquals(expected, run.out().strip());
    }

    private static void assertRefused(LocalCluster cluster, Path config, String reason) {
        String expected = cluster.contact("a") + ": " + reason;
        String output = "";
        for (int seconds = 8;
                seconds <= 64 && !output.contains(expected);
                seconds *= 2) { // A busy node may refuse later.
            CommandRun run = counter(config, String.valueOf(seconds), "add", "100");
            assertEquals(ExitCode.NO_LEADER, run.exitCode(), run.err());
            output = run.err();
        }
        assertTrue(output.contains(expected), output);
    }

    private static void connectWithoutCertificate(String contact) throws IOException, InterruptedException {
        // A client learns of the rejection only after its handshake, so it must stay to read.
        Certificates.run("", List.of("sh", "-c", "sleep 1 | openssl s_client -connect " + contact));
    }

    /** Waits until node a logs why it rejected a connection. */
    private static void awaitLogged(LocalCluster cluster, String reason) {
        waitAtMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(50))
                .timeoutMessage(() -> reason + cluster.lastOutput())
                .until(() -> isLogged(cluster, reason));
    }

    private static boolean isLogged(LocalCluster cluster, String reason) throws IOException {
        return Files.readString(cluster.outputOf("a"))
                .contains("An inbound TLS connection to this node failed: " + reason);
    }

    /** Asserts that a foreign actor system, which tries to stop the nodes, gets no reply. */
    private static void assertGetsNoReply(LocalCluster cluster, String settings) {
        try (ForeignActorSystem foreign = new ForeignActorSystem(settings)) {
            for (String node : LocalCluster.NODES) {
                foreign.tell(cluster.contact(node), "/user", PoisonPill.getInstance());
            }
            assertFalse(foreign.getsReply(cluster.contact("a"), Duration.ofSeconds(3)));
        }
    }

    @Test
    void servesOnlyClientsWithACertificateFromItsCa() throws IOException, InterruptedException {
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
            Path untrustedClient = Files.writeString(
                    folder.resolve("believer.conf"),
                    Files.readString(client(cluster, "client", ours))
                            .replace(
                                    ours.resolve("client.p12").toString(),
                                    theirs.resolve("client.p12").toString()));
            assertRefused(cluster, untrustedClient, "it does not accept the certificate of this process");
            for (int i = 0; i < 10 && !isLogged(cluster, "it presented no certificate"); i++) {
                connectWithoutCertificate(cluster.contact("a"));
            }
            assertGetsNoReply(cluster, "");
            assertGetsNoReply(cluster, settings("\"" + theirs.resolve("client.p12") + "\"", theirs));

            awaitLogged(cluster, "it uses plain TCP, not TLS");
            awaitLogged(cluster, "it does not accept the certificate of this process");
            awaitLogged(cluster, "its certificate is not signed by a CA in " + ours.resolve("trust.p12"));
            awaitLogged(cluster, "it presented no certificate");
            assertCounts("5", cluster, client, "get");
        }
    }

    @Tag("long")
    @Test
    void aNodeWithACertificateFromAnotherCaCannotJoin() throws IOException, InterruptedException {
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

            // Bootstrapping a group needs all its members: without the third there is no leader.
            assertNotEquals(0, counter(client, "8", "add", "5").exitCode());
            for (String node : LocalCluster.NODES) {
                String output = Files.readString(cluster.outputOf(node));
                assertFalse(output.contains(": leader") || output.contains(": follower"), output);
            }

            cluster.kill("c");
            Files.move(aside, own, StandardCopyOption.REPLACE_EXISTING);
            cluster.start("c");
            assertCounts("5", cluster, client, "add", "5");
        }
    }
}
