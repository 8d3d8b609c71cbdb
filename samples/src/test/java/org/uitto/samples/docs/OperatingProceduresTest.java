package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.Programs;
import org.uitto.samples.docs.Checkout.CommandResult;

/** Follows procedures of the operator's pages step by step on node processes, and checks that no write is lost. */
@Tag("long")
@Timeout(900)
class OperatingProceduresTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final String JAR = "java -jar samples/target/uitto-samples.jar ";
    private static final String CLIENT = " --config config/client.conf";

    private Checkout checkout;

    @BeforeEach
    void createCheckout(@TempDir Path folder) throws IOException {
        checkout = new Checkout(folder);
    }

    @AfterEach
    void stopNodes() {
        checkout.close();
    }

    @Test
    void anUpgradeAndACorruptJournalLoseNoWrite() throws IOException {
        checkout.append("config/cluster.conf", "uitto.raft.initial-protocol-version = 8");
        start(NODES);
        follow("deployment", "counter add 5");
        follow("upgrade", "upgrade --yes");
        checkout.append("config/cluster.conf", "uitto.raft.initial-protocol-version = auto");

        checkout.stop("b");
        Files.writeString(checkout.file("data/b/journal/0000000000000001.segment"), "not a segment".repeat(100));
        assertEquals(
                1, checkout.run("config/uitto journal verify data/b/journal").exitCode());
        run("mv data/b corrupt-b; mkdir data/b");
        start(List.of("b"));

        checkout.stop("a");
        assertAdditionGives(10); // It needs the vote of b.
    }

    @Test
    void oneOfTwoGroupsOfOneNameIsDiscardedAndItsDataStaysReadable() {
        start(NODES);
        assertAdditionGives(5);
        run("config/uitto backup all first.uitto" + CLIENT);
        checkout.stop("a");
        assertAdditionGives(10);
        run("mv data/a old-a; config/uitto restore first.uitto --config config/node-a.conf");
        launch("a");
        await("config/uitto status" + CLIENT, status -> status.text().contains("another group of this name"));
        checkout.stop("a");
        run("mv data/a discarded-a; mkdir data/a");
        start(List.of("a"));
        checkout.stop("c");
        assertAdditionGives(15); // It needs the vote of a.

        NODES.forEach(checkout::kill); // From here on, the cluster is unreachable.
        run("mv data kept; mkdir data; mv discarded-a data/a");
        launch("a");
        assertAdditionGives(10);
        run("config/uitto backup all discarded.uitto --allow-unreachable" + CLIENT);
    }

    @Test
    void theReplicaOfALostNodeIsRebuiltInItsZone() {
        String settings = block("repair", "uitto.zone").text();
        NODES.forEach(node -> checkout.append("config/node-" + node + ".conf", settings.replace("1a", "1" + node)));
        checkout.append("config/node-d.conf", settings.replace("1a", "1c"));
        checkout.append("config/cluster.conf", "uitto.auto-balance.repair-after = 15 s");
        start(List.of("a", "b", "c", "d"));
        assertAdditionGives(5);

        checkout.kill("c");

        await(
                "config/uitto groups --timeout 2" + CLIENT,
                groups -> groups.text().contains("a b d"));
        DocumentedCommand shown =
                DocumentedCommand.of(block("repair", "config/uitto nodes")).getFirst();
        await(shown.command(), nodes -> shown.matches(nodes.text()));
        checkout.stop("a");
        assertAdditionGives(10); // It needs the vote of d.
    }

    @Test
    void aNodeWithTlsStartsToRequireOperatorsAndToRepairItself() throws IOException {
        Programs.assumeOpenSsl();
        run("config/make-certificates tls a b c client");
        String include = block("security", "include required").text();
        String required = "\nuitto.remoting.require-operator-certificate = ";
        checkout.append("config/node-a.conf", include + required + "off");
        checkout.append(
                "config/node-a.conf", "uitto { members = null, members.a = \"127.0.0.1:7351\", expected-voters = 1 }");
        checkout.append("config/client.conf", "uitto { contact-points = [\"127.0.0.1:7351\"], expected-voters = 1 }");
        String keyStore = block("security", "tls/client.p12").text();
        checkout.append("config/client.conf", include + "\n" + keyStore);
        start(List.of("a"));
        assertAdditionGives(5);
        follow("security", "status --config");

        run(inlineCommand("security", "config/make-certificates tls operator"));
        run(inlineCommand("repair", "config/make-certificates --operator --renew tls a b c"));
        checkout.append("config/node-a.conf", required + "on\nuitto.auto-balance.enabled = on");
        checkout.stop("a");
        start(List.of("a"));

        String backup = "config/uitto backup all first.uitto" + CLIENT;
        await(backup, refused -> refused.exitCode() != 0 && refused.text().contains("operator"));
        assertAdditionGives(10);
        checkout.append("config/client.conf", keyStore.replace("client", "operator"));
        run(backup);
    }

    @Test
    void theDiskStoreShowsInTheDataDirectoryAndTheMetrics() {
        checkout.append(
                "config/cluster.conf", block("disk-store", "store = disk").text());
        String command = block("disk-store", "--actor accounts").text();
        NODES.forEach(node -> checkout.start(command.replace("node-a", "node-" + node)));

        await(
                "curl --noproxy '*' --silent http://127.0.0.1:7361/metrics | grep '^uitto_store_memory_bytes.* [1-9]'",
                found -> found.exitCode() == 0);

        follow("disk-store", "journal-store");
    }

    private static String inlineCommand(String page, String command) throws IOException {
        assertTrue(Files.readString(Path.of("../docs/operate", page + ".md")).contains("`" + command + "`"), command);
        return command;
    }

    private static Block block(String page, String part) {
        return Block.with("docs/operate/" + page + ".md", part);
    }

    private void follow(String page, String part) {
        DocumentedCommand.of(block(page, part)).forEach(shown -> shown.assertPrinted(run(shown.command())));
    }

    private String run(String command) {
        CommandResult result = checkout.run(command);
        assertEquals(0, result.exitCode(), () -> command + "\n" + result.text() + checkout.lastOutput());
        return result.text();
    }

    private void launch(String node) {
        checkout.start(JAR + "node --config config/node-" + node + ".conf");
    }

    /** Starts nodes, and waits until they are ready. */
    private void start(List<String> nodes) {
        nodes.forEach(this::launch);
        for (String node : nodes) {
            int port = 7361 + node.charAt(0) - 'a';
            await("curl --noproxy '*' --fail http://127.0.0.1:" + port + "/ready", ready -> ready.exitCode() == 0);
        }
    }

    private void assertAdditionGives(int sum) {
        assertEquals(sum + "\n", run(JAR + "counter add 5 --timeout 120" + CLIENT));
    }

    private void await(String command, Predicate<CommandResult> isExpected) {
        waitAtMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(2))
                .alias(command)
                .timeoutMessage(checkout::lastOutput)
                .until(() -> checkout.run(command), isExpected);
    }
}
