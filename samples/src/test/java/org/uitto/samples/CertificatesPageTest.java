package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.Certificates.Outcome;
import org.uitto.samples.docs.Block;

/** Runs the certificate procedures of {@code docs/operate/security.md} against a running cluster of real processes. */
@Tag("long")
@Timeout(900)
class CertificatesPageTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String TIMEOUT_SECONDS = "120";
    private static final String PAGE = "docs/operate/security.md";

    @TempDir
    private Path folder = Path.of("");

    private LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER);

    /** Makes the certificates with the page's first command, in a folder that looks like a checkout. */
    @BeforeEach
    void start() throws IOException, InterruptedException {
        Files.createDirectory(folder.resolve("config"));
        Files.copy(
                Certificates.CONFIG.resolve("make-certificates"),
                folder.resolve("config/make-certificates"),
                StandardCopyOption.COPY_ATTRIBUTES);
        run("config/make-certificates tls a b c client");
        String nodes = settings("tls/\"${uitto.node}\".p12");
        cluster.close();
        cluster = LocalCluster.create(SampleActor.COUNTER, new LocalCluster.Options(nodes, List.of()));
        cluster.startAll();
        assertCounts("5", "client", "add", "5");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String settings(String keyStore) {
        return """
                include required(file("%s"))
                pekko.remote.artery.ssl.config-ssl-engine {
                  key-store = "%s/%s"
                  trust-store = "%2$s/tls/trust.p12"
                  key-store-password = %4$s
                  key-password = %4$s
                  trust-store-password = %4$s
                }
                """.formatted(Certificates.CONFIG.resolve("tls.conf"), folder, keyStore, Certificates.PASSWORD);
    }

    /** Runs the page's only command with {@code part} in it, in the shell that the page is for. */
    private void run(String part) throws IOException, InterruptedException {
        String command = "cd '" + folder + "'\n" + Block.with(PAGE, part).lineWith(part);
        Outcome outcome = Certificates.run(Certificates.PASSWORD, List.of("sh", "-ec", command));
        assertEquals(0, outcome.exitCode(), outcome.output());
    }

    private CommandRun as(String name, String... command) throws IOException {
        String own = "include required(file(\"" + cluster.clientConfig() + "\"))\n" + settings("tls/" + name + ".p12");
        Path config = Files.writeString(folder.resolve(name + ".conf"), own);
        return CommandRun.of(Stream.concat(Stream.of(command), Stream.of("--config", config.toString()))
                .toArray(String[]::new));
    }

    private void assertCounts(String expected, String name, String... command) throws IOException {
        CommandRun run = as(
                name,
                Stream.concat(
                                Stream.of("counter"),
                                Stream.concat(Stream.of(command), Stream.of("--timeout", TIMEOUT_SECONDS)))
                        .toArray(String[]::new));
        assertEquals(0, run.exitCode(), run.err() + cluster.lastOutput());
        assertEquals(expected, run.out().strip());
    }

    /**
     * Asserts that no leader is found and that the error contains {@code words}. Diagnosis takes longer on a busy
     * machine.
     */
    private void assertRefused(String words, String name, String... command) throws IOException {
        String output = "";
        for (int seconds = 8; seconds <= 64 && !output.contains(words); seconds *= 2) {
            CommandRun refused = as(
                    name,
                    Stream.concat(Stream.of(command), Stream.of("--timeout", String.valueOf(seconds)))
                            .toArray(String[]::new));
            assertEquals(4, refused.exitCode(), refused.err());
            output = refused.err();
        }
        assertTrue(output.contains(words), output);
    }

    /** Issues a certificate with the given lifetime to each node. */
    private void issueToAllNodes(Duration life) throws IOException, InterruptedException {
        for (String node : LocalCluster.NODES) {
            Certificates.makeShortLived(folder.resolve("tls"), node, life);
        }
    }

    private void awaitInLog(String node, String text) {
        waitAtMost(TIMEOUT)
                .timeoutMessage(() -> "Node " + node + " never logged \"" + text + "\"\n" + cluster.lastOutput())
                .until(() -> Files.readString(cluster.outputOf(node)).contains(text));
    }

    /** Waits until the output of {@code status} matches {@code expected}. */
    private void awaitStatus(Predicate<String> expected) {
        waitAtMost(TIMEOUT)
                .alias("the output of status")
                .timeoutMessage(cluster::lastOutput)
                .until(() -> as("client", "status").out(), expected);
    }

    @Test
    void reportsAndRenewsExpiringCertificatesWithoutDowntime() throws Exception {
        long processes = cluster.pid("a") + cluster.pid("b") + cluster.pid("c");
        issueToAllNodes(Duration.ofHours(1));
        awaitStatus(output ->
                output.contains("The certificate of the node at " + cluster.contact("a") + " expires within a day"));
        issueToAllNodes(Duration.ofSeconds(45));
        awaitStatus(output ->
                output.contains("No connection to " + cluster.contact("a") + ": its certificate has expired"));
        awaitInLog("a", "The certificate of this process expired on");

        assertRefused(cluster.contact("a") + ": its certificate has expired", "client", "counter", "get");

        run("config/make-certificates --renew");
        assertCounts("10", "client", "add", "5");
        awaitStatus(output -> !output.isEmpty() && !output.contains("ertificate"));
        assertEquals(processes, cluster.pid("a") + cluster.pid("b") + cluster.pid("c"));

        // Restarts every node to check that new connections work too.
        for (String node : LocalCluster.NODES) {
            cluster.kill(node);
            cluster.start(node);
        }
        assertCounts("15", "client", "add", "5");
    }

    @Test
    void caRotationExcludesACertificateWithoutDowntime() throws Exception {
        Files.copy(folder.resolve("tls/client.p12"), folder.resolve("tls/lost.p12"));

        run("config/make-certificates tls-new");
        run("keytool -importcert");
        assertCounts("10", "client", "add", "5");
        run("for name in");
        assertCounts("15", "client", "add", "5");
        run("cp tls-new/trust.p12");
        assertCounts("20", "client", "add", "5");

        assertRefused("not signed by a CA", "lost", "counter", "add", "100");
        awaitInLog("a", "An inbound TLS connection to this node failed: its certificate is not signed by a CA");
        assertCounts("20", "client", "get");

        run("rm -r tls-new");
        run("config/make-certificates --renew");
        for (String node : LocalCluster.NODES) {
            cluster.kill(node);
            cluster.start(node);
        }
        assertCounts("25", "client", "add", "5");
    }
}
