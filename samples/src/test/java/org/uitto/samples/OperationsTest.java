package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.tools.commandline.ExitCode;

/** Operator commands against a cluster of node processes. */
@Tag("thorough")
@Timeout(600)
class OperationsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Long election timeouts, so that a busy machine rarely causes an election. */
    private static final LocalCluster.Options LONG_ELECTION_TIMEOUTS =
            new LocalCluster.Options("uitto.raft.election-timeout { min = 3 s, max = 5 s }", List.of());

    private static LocalCluster cluster;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.create(SampleActor.COUNTER, LONG_ELECTION_TIMEOUTS);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void awaitHealthy() {
        cluster.startAll();
        awaitCluster().until(() -> run("status").exitCode() == 0);
    }

    private static CommandRun run(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--config", cluster.clientConfig().toString()));
        return CommandRun.of(command.toArray(String[]::new));
    }

    /**
     * Retries a command until its result matches {@code expected}: on a busy machine a node may reply late or lose
     * leadership.
     */
    private static CommandRun runUntil(Predicate<CommandRun> expected, String... arguments) {
        return awaitCluster().alias(String.join(" ", arguments)).until(() -> run(arguments), expected);
    }

    private static boolean isDone(CommandRun run) {
        return run.exitCode() == 0;
    }

    private static boolean isRefused(CommandRun run) {
        return run.err().startsWith("Refused");
    }

    private static ConditionFactory awaitCluster() {
        return waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).timeoutMessage(cluster::lastOutput);
    }

    private static List<JsonNode> json(String lines) {
        ObjectMapper mapper = new ObjectMapper();
        return lines.lines()
                .filter(line -> line.endsWith("}"))
                .map(line -> {
                    try {
                        return mapper.readTree(line);
                    } catch (IOException e) {
                        throw new UncheckedIOException(line, e);
                    }
                })
                .toList();
    }

    /** Waits until all replicas agree on the leader and the term, and returns their statuses. */
    private static List<JsonNode> settled() {
        List<List<JsonNode>> seen = new ArrayList<>();
        awaitCluster().until(() -> {
            List<JsonNode> replicas = json(run("status", "--json").out());
            seen.add(replicas);
            return replicas.size() == 3
                    && replicas.stream()
                                    .map(replica -> replica.get("leader").asText() + replica.get("term"))
                                    .distinct()
                                    .count()
                            == 1
                    && !replicas.getFirst().get("leader").isNull();
        });
        return seen.getLast();
    }

    private static String leader() {
        return settled().getFirst().get("leader").asText();
    }

    @Tag("thorough")
    @Test
    void eachNodeReportsItsReadinessOverHttp() {
        for (String node : List.of("a", "b", "c")) {
            awaitCluster().until(() -> ready(node).equals("ready\n"));
        }
        cluster.kill("b");
        cluster.kill("c");

        awaitCluster().until(() -> ready("a").equals("not ready\n"));
    }

    private static String ready(String node) {
        URI page = URI.create(cluster.pages(node) + "/ready");
        try {
            return HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException _) {
            return ""; // The HTTP server starts after the node.
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theTableHasALineForEachReplica() {
        CommandRun run = runUntil(OperationsTest::isDone, "status");

        List<String> lines = run.out().lines().toList();
        assertEquals(4, lines.size(), run.out());
        assertTrue(lines.get(0).startsWith("GROUP    NODE  ROLE"), run.out());
        assertTrue(lines.get(0).endsWith("(plain TCP: connections are unauthenticated)"), run.out());
        assertTrue(lines.get(1).startsWith("counter  a     "), run.out());
        assertTrue(lines.get(2).startsWith("counter  b     "), run.out());
        assertTrue(lines.get(3).startsWith("counter  c     "), run.out());
    }

    @Test
    void jsonStatusHasALineForEachReplica() {
        List<JsonNode> replicas = settled();

        String leader = replicas.getFirst().get("leader").asText();
        for (JsonNode replica : replicas) {
            boolean leads = replica.get("node").asText().equals(leader);
            assertEquals("counter", replica.get("group").asText());
            assertEquals(
                    "plain TCP: whoever reaches the port is believed",
                    replica.get("connections").asText());
            assertEquals(leads ? "leader" : "follower", replica.get("role").asText());
            assertEquals(leads ? 2 : 0, replica.get("peers").size(), replica.toString());
            assertTrue(replica.get("durable_index").asLong()
                    <= replica.get("last_index").asLong());
            assertTrue(replica.get("trouble").isNull());
        }
    }

    @Tag("thorough")
    @Test
    void commandsFailForAnUnknownGroup() {
        CommandRun status = run("status", "none-such");
        assertEquals(1, status.exitCode());
        assertEquals("No replica of none-such responds. The groups are [counter].", status.lastLine());
        CommandRun misspelt = run("status", "--json", "countr");
        assertEquals(1, misspelt.exitCode());
        assertEquals(
                "No replica of countr responds. Did you mean counter?",
                misspelt.err().strip());
        for (String command : List.of("transfer countr", "members list countr", "members remove countr a")) {
            CommandRun other = run(command.split(" "));
            assertEquals(4, other.exitCode(), command);
            assertTrue(other.err().contains("Did you mean counter?"), command + ": " + other.err());
        }
        assertEquals(0, run("status", "counter").exitCode());
        CommandRun run = run("snapshot", "none-such");
        assertEquals(1, run.exitCode());
        assertTrue(run.err().startsWith("No replica of none-such responds."), run.err());
    }

    @Test
    void groupsAreListedWithTheirLeaders() {
        CommandRun run = runUntil(OperationsTest::isDone, "groups");

        assertEquals(0, run.exitCode(), run.err());
        assertEquals("GROUP    LEADER  REPLICAS", run.out().lines().findFirst().orElseThrow());
        assertTrue(run.lastLine().matches("counter +[abc] +a b c"), run.out());
    }

    @Test
    void membersAreListedWithTheirAddresses() {
        CommandRun run = runUntil(
                list -> list.out().matches("(?s).*counter +" + leader() + " [^\n]+ leads\n.*"), "members", "list");
        String leader = run.out().replaceFirst("(?s).*counter +([abc]) [^\n]+ leads\n.*", "$1");

        assertEquals(0, run.exitCode(), run.err());
        List<String> lines = run.out().lines().toList();
        assertEquals(4, lines.size(), run.out());
        for (int i = 0; i < 3; i++) {
            String node = LocalCluster.NODES.get(i);
            String leads = node.equals(leader) ? " +leads" : "";
            assertTrue(
                    lines.get(i + 1).matches("counter +" + node + " +voter +" + cluster.contact(node) + leads),
                    run.out() + leader);
        }
        assertEquals(4, run("members", "list", "none-such").exitCode());
    }

    @Test
    void rejectsAnInvalidMembershipChangeWithTheReason() {
        CommandRun unknown = runUntil(OperationsTest::isRefused, "members", "remove", "counter", "z");
        assertEquals(1, unknown.exitCode());
        assertEquals(
                "Refused, and nothing has changed: [z] are not members of the group, whose configuration is [a, b, c].",
                unknown.err().strip());

        CommandRun noVoters = runUntil(OperationsTest::isRefused, "members", "remove", "counter", "a", "b", "c");
        assertEquals(1, noVoters.exitCode());
        assertTrue(noVoters.err().contains("The change would leave no voters."), noVoters.err());

        CommandRun noGroup = run("members", "remove", "none-such", "a", "--wait", "1");
        assertEquals(4, noGroup.exitCode());
        assertTrue(noGroup.err().startsWith("No responding node leads none-such."), noGroup.err());
    }

    @Tag("thorough")
    @Test
    void rejectsANewMemberAtTheAddressOfAnother() {
        settled();
        String port = cluster.contact("b").replaceAll(".*:", "");

        for (String contact : List.of(cluster.contact("b"), "localhost:" + port)) {
            CommandRun run = runUntil(OperationsTest::isRefused, "members", "add", "counter", "x=" + contact);
            assertEquals(1, run.exitCode(), run.out());
            assertTrue(run.err().startsWith("Refused, and nothing has changed: "), run.err());
            assertTrue(run.err().contains("b"), run.err());
        }
        CommandRun moved =
                runUntil(OperationsTest::isDone, "members", "replace", "counter", "b=b=" + cluster.contact("b"));
        assertEquals(0, moved.exitCode(), moved.err());
        assertEquals(
                "The voters of counter are [a, b, c]. The address of b is " + cluster.contact("b") + ".",
                moved.lastLine());
        assertEquals(
                4,
                runUntil(OperationsTest::isDone, "members", "list", "counter")
                        .out()
                        .lines()
                        .count());
    }

    @Tag("thorough")
    @Test
    void promotionOfAnUnreachableLearnerWaitsAndCanBeUndone() {
        settled();
        Predicate<CommandRun> isAnswered = run -> run.exitCode() != ExitCode.NO_LEADER;
        CommandRun waiting =
                runUntil(isAnswered, "members", "add", "counter", "d=127.0.0.1:1", "--learner", "--wait", "60");
        assertEquals(0, waiting.exitCode(), "Adding a learner does not wait for it: " + waiting.err());

        CommandRun promoted = runUntil(isAnswered, "members", "promote", "counter", "d", "--wait", "2");
        assertEquals(1, promoted.exitCode());
        assertTrue(promoted.err().startsWith("Still in progress;"), promoted.err());
        assertTrue(runUntil(OperationsTest::isDone, "members", "list").out().contains("learner, to vote"));

        CommandRun back = runUntil(isAnswered, "members", "remove", "counter", "d");
        assertEquals(0, back.exitCode(), back.err());
        assertEquals(
                "The voters of counter are [a, b, c]. d could not be asked for its groups: make sure that it is not the only node of another group before you delete its data.",
                back.lastLine());
    }

    @Tag("thorough")
    @Test
    void reportsAnUnresponsiveNode() {
        cluster.kill("c");

        CommandRun snapshot = run("snapshot", "counter", "--timeout", "10");
        assertEquals(1, snapshot.exitCode(), snapshot.out());
        assertTrue(snapshot.err().contains("node c: does not respond"), snapshot.err());
        runUntil(
                list -> list.out().lines().anyMatch(line -> line.matches("counter +c .*does not respond")),
                "members",
                "list",
                "counter");
        CommandRun run = run("status", "--timeout", "2");

        assertEquals(1, run.exitCode());
        assertTrue(run.out().contains("The node at " + cluster.contact("c") + " does not respond."), run.out());
    }

    @Test
    void transfersLeadershipToTheNamedNode() {
        String target = leader().equals("a") ? "b" : "a";

        awaitCluster().until(() -> {
            run("transfer", "counter", target);
            return leader().equals(target); // On a busy machine the first attempt may time out.
        });

        CommandRun again = runUntil(OperationsTest::isDone, "transfer", "counter", target);
        assertEquals(0, again.exitCode());
        assertEquals(target + " leads counter.", again.lastLine());
        CommandRun toUnknownNode = run("transfer", "counter", "nobody");
        assertEquals(1, toUnknownNode.exitCode());
        assertTrue(
                toUnknownNode.err().startsWith(target + " still leads counter: nobody is not a member: the voters are"),
                toUnknownNode.err());
    }

    @Test
    void takesASnapshotOnRequest() {
        runUntil(OperationsTest::isDone, "counter", "add", "5");

        CommandRun run = runUntil(OperationsTest::isDone, "snapshot", "counter", "b", "--timeout", "60");

        assertEquals(0, run.exitCode(), run.err());
        assertTrue(
                run.out().matches("node b: (has a snapshot up to|nothing was applied since).* index \\d+\\.\\R"),
                run.out());
        awaitCluster()
                .until(() -> json(run("status", "--json").out()).stream()
                        .anyMatch(replica -> replica.path("node").asText().equals("b")
                                && replica.path("snapshot_index").asLong() > 0));
    }

    @Tag("thorough")
    @Test
    void aWatchReconnectsToARestartedNode() throws InterruptedException {
        StringWriter out = new StringWriter();
        Thread watch = new Thread(() -> Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .execute(
                        "status",
                        "--watch",
                        "--json",
                        "--interval",
                        "0.2",
                        "--timeout",
                        "2",
                        "--config",
                        cluster.clientConfig().toString()));
        watch.start();
        awaitCluster().until(() -> incarnationOfC(out) > 0);
        long before = incarnationOfC(out);

        cluster.stopAndWait("c");
        cluster.start("c");

        awaitCluster().until(() -> incarnationOfC(out) > before);
        watch.interrupt();
        watch.join(TIMEOUT.toMillis());
        assertFalse(watch.isAlive());
    }

    private static long incarnationOfC(StringWriter out) {
        return json(out.toString()).stream()
                .filter(replica -> replica.path("node").asText().equals("c"))
                .mapToLong(replica -> replica.path("incarnation").asLong())
                .max()
                .orElse(0);
    }
}
