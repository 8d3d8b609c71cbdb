package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.CommandNames;
import org.uitto.samples.docs.Checkout.CommandResult;
import org.uitto.tools.commandline.ExitCode;

/**
 * Runs the commands that the pages show, in one scenario on one cluster that starts with the deployment page's commands. Any other block
 * has a {@linkplain Block#marker() marker} in its page.
 */
@Timeout(1800)
class PageBlocksTest {
    private static final String DEPLOYMENT = "docs/operate/deployment.md";
    private static final String RUNBOOK = "docs/operate/runbook.md";
    private static final String MONITORING = "docs/operate/monitoring.md";
    private static final String MEMBERSHIP = "docs/operate/membership.md";
    private static final String MEMBERSHIP_REFERENCE = "docs/reference/membership.md";
    private static final String RESTARTS = "docs/operate/restarts.md";
    private static final String CLI = "docs/reference/cli.md";
    private static final String JOURNALS = "docs/operate/journals.md";
    private static final String SECURITY = "docs/operate/security.md";

    /** Languages whose blocks are checked elsewhere: by {@link PageCodeTest} and ExamplesInDocsTest. */
    private static final List<String> HAVE_THEIR_OWN_TEST = List.of("java", "sql", "hocon");

    private static final Pattern TEST = Pattern.compile("\\w+Test\\b");

    private static final String JAVA_JAR = "java -jar samples/target/uitto-samples.jar ";

    /** Commands that would run for minutes. The test shortens them. */
    private static final Pattern MEASUREMENT =
            Pattern.compile(JAVA_JAR + "(bench|bench-journal|chaos|demo|simulate|soak)\\b.*");

    /**
     * Measurements that RealProcessesTest and ChaosCommandTest already run with these options, checking their output.
     */
    private static final Pattern MEASURED_ELSEWHERE =
            Pattern.compile(" (bench .*--(reads|state|lone|overload|records)|chaos|demo)\\b");

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Read-only commands, which may be retried until the cluster has settled. */
    private static final Pattern READ_ONLY =
            Pattern.compile("\\b(status|groups|top|members list|counter get|journal (verify|dump)|curl)\\b");

    /** Extracts the leader from the output that a page shows. */
    private static final Pattern LEADER = Pattern.compile(
            "(?m)^(?:counter +|\\{\"group\":\"counter\",\"(?:node|leader)\":\")(\\w)"
                    + "(?: +leader | +voter .* leads$| +a b c$| +\\d+ +\\d+ +\\d+ +-$|\".*\"role\":\"leader\"|\",\"replicas\")");

    @TempDir
    private static Path folder = Path.of("");

    @SuppressWarnings("NullAway.Init") // Set by createCheckout.
    private static Checkout checkout;

    /** A block, identified by a part of its text, and the action that tests it. */
    private record Step(String page, String part, Consumer<Block> action) {}

    /** Only the tests that run commands need the checkout, which takes seconds to create. */
    private static void createCheckout() throws IOException {
        if (checkout == null) {
            checkout = new Checkout(folder);
        }
    }

    @AfterAll
    static void stop() {
        if (checkout != null) {
            checkout.close();
        }
    }

    private static List<Step> scenario() {
        return List.of(
                new Step(DEPLOYMENT, "node --config config/node-c.conf", PageBlocksTest::startEach),
                new Step(DEPLOYMENT, "counter add 5", runs()),
                new Step(MONITORING, "curl --fail http://127.0.0.1:7361/ready", runs()),
                new Step(RUNBOOK, "backup all first.uitto", runs()),
                new Step(RUNBOOK, "recover all", after(() -> Stream.of("b", "c").forEach(checkout::kill))),
                new Step(RESTARTS, "until curl", PageBlocksTest::upgradeB),
                new Step(MONITORING, "$ config/uitto groups --config", runs()),
                new Step(CLI, "\"group\":\"counter\",\"node\"", runs()),
                new Step(CLI, "groups --json", runs()),
                new Step(MONITORING, "config/uitto top", runs()),
                new Step(MEMBERSHIP, "$ config/uitto status", after(() -> checkout.kill("c"), 1)),
                new Step(MEMBERSHIP, "members replace all c=d", after(() -> startNode("d"))),
                new Step(MEMBERSHIP_REFERENCE, "--wait 3", after(PageBlocksTest::forgetC, 1)),
                new Step(MEMBERSHIP_REFERENCE, "members remove counter a", after(PageBlocksTest::loseB, 1)),
                new Step(MONITORING, "<pattern>", PageBlocksTest::logLikeThis),
                new Step(JOURNALS, "journal-h2.conf", PageBlocksTest::giveBAnotherJournal),
                new Step(RUNBOOK, "does not vote in group", block -> awaitLoggedBy("b", block)),
                new Step(RUNBOOK, "was admitted to group", block -> {
                    awaitLoggedBy("b", block);
                    assertTrue(checkout.logOf("b").contains(" b/counter "), "the node and the group are in each line");
                }),
                new Step(RUNBOOK, "journal verify data/a/journal\nIntact", after(PageBlocksTest::stopAll)),
                new Step(RUNBOOK, "journal dump", runs()),
                new Step(RUNBOOK, "journal verify data/a/journal\nDAMAGE", after(PageBlocksTest::corruptA, 1)),
                new Step(RUNBOOK, "journal repair", runs(1, 0)),
                new Step(SECURITY, "export UITTO_TLS_PASSWORD", after(PageBlocksTest::deleteAllData)),
                new Step(SECURITY, "include required(\"tls.conf\")", PageBlocksTest::startWith),
                new Step(SECURITY, "openssl s_client", runs(0, 4)),
                new Step(SECURITY, "tls/client.p12", PageBlocksTest::giveTheClientACertificate),
                new Step(SECURITY, "status --config", runs()),
                new Step(RUNBOOK, "another group of this name is running", PageBlocksTest::startAWithOldData));
    }

    private static boolean isMeasurement(String line) {
        return MEASUREMENT.matcher(line).matches();
    }

    /** Shortens a measurement command and reduces its size. */
    private static String shortened(String measurement) {
        return measurement
                .replaceAll("(bench --entities \\d+) --json", "$1 --seconds 1 --warmup 1 --json")
                .replaceAll("(--(?:seconds|warmup)) \\d+", "$1 1")
                .replaceAll("--minutes \\d+", "--minutes 0.1")
                .replaceAll("(--(?:groups|seeds|entities)) \\d+", "$1 8")
                .replaceAll(" soak ", " soak --additions 30000 ")
                // New JVMs on a busy machine cannot complete thousands of puts within etcd's timeout.
                .replaceAll("--etcd-puts \\d+(.*) --in-flight \\d+", "--etcd-puts 3000$1 --in-flight 32")
                .replaceAll(" bench-journal\\b.*", " bench-journal --millis 20 --rounds 1 --warmup 1");
    }

    private static Consumer<Block> runs(Integer... exitCodes) {
        return after(() -> {}, exitCodes);
    }

    /**
     * Runs {@code preparation} and then the commands of a block. Commands beyond {@code exitCodes} must exit with 0.
     */
    private static Consumer<Block> after(Runnable preparation, Integer... exitCodes) {
        return block -> {
            preparation.run();
            List<DocumentedCommand> commands = DocumentedCommand.of(block);
            for (int i = 0; i < commands.size(); i++) {
                run(commands.get(i), i < exitCodes.length ? exitCodes[i] : 0);
            }
        };
    }

    private static void run(DocumentedCommand shown, int exitCode) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        boolean isReadOnly = READ_ONLY.matcher(shown.command()).find();
        // A slow machine needs longer to reach the state in which the documented change waits.
        String command = shown.command().replace("--wait 3", "--wait 40");
        CommandResult result = checkout.run(command);
        while (result.exitCode() != exitCode || !shown.matches(result.text())) {
            boolean mayRetry = isReadOnly || result.exitCode() == ExitCode.NO_LEADER;
            if (!mayRetry || System.nanoTime() - deadlineNanos > 0) {
                fail("The page shows exit code " + exitCode + " and\n" + shown.output() + "\nbut the actual result is: "
                        + result + checkout.lastOutput());
            }
            Matcher leader = LEADER.matcher(shown.output());
            if (leader.find()) {
                checkout.run("config/uitto transfer counter " + leader.group(1) + " --config config/client.conf");
            }
            result = checkout.run(command);
        }
    }

    private static ConditionFactory awaitCluster() {
        return waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).timeoutMessage(checkout::lastOutput);
    }

    private static void awaitLoggedBy(String node, Block block) {
        Pattern pattern = DocumentedCommand.pattern(block.text());
        awaitCluster().until(() -> pattern.matcher(checkout.logOf(node)).find());
    }

    private static CommandResult uitto(String command) {
        return checkout.run("config/uitto " + command + " --config config/client.conf");
    }

    private static void startEach(Block block) {
        block.text().lines().forEach(checkout::start);
        awaitCluster().until(() -> uitto("status").exitCode() == 0);
    }

    private static void startNode(String node) {
        checkout.start(Block.with(DEPLOYMENT, "node --config config/node-c.conf")
                .lineWith("node-a")
                .replace("node-a", "node-" + node));
    }

    /** Also restarts node c, the other one that is down. */
    private static void upgradeB(Block block) {
        List<DocumentedCommand> commands = DocumentedCommand.of(block);
        checkout.start(commands.get(0).command().replace(" &", ""));
        startNode("c");
        run(commands.get(1), 0);
        awaitCluster().until(() -> uitto("status").exitCode() == 0);
    }

    private static void forgetC() {
        awaitCluster().until(() -> uitto("nodes forget c").exitCode() == 0);
    }

    private static void loseB() {
        awaitCluster().until(() -> uitto("members remove counter e").exitCode() == 0);
        checkout.kill("b");
        awaitCluster().until(() -> uitto("status --timeout 2").text().contains("127.0.0.1:7352 does not respond"));
    }

    private static void logLikeThis(Block pattern) {
        checkout.append(Checkout.LOG_SETTINGS, """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder>%s</encoder></appender>
                  <root level="INFO"><appender-ref ref="out"/></root>
                </configuration>""".formatted(pattern.text()));
    }

    private static void giveBAnotherJournal(Block line) {
        checkout.kill("b");
        checkout.append("config/node-b.conf", line.text());
        startNode("b");
    }

    private static void awaitHealthy() {
        awaitCluster().until(() -> uitto("status").exitCode() == 0);
    }

    private static void stopAll() {
        awaitHealthy();
        Stream.of("a", "b", "d").forEach(checkout::stop);
        checkout.run("cp -r data/a a-of-old");
    }

    /** Flips a bit of the journal's first event. */
    private static void corruptA() {
        try {
            Path segment = checkout.file("data/a/journal/0000000000000001.segment");
            byte[] bytes = Files.readAllBytes(segment);
            String log = "uitto/counter/a";
            int idEnd = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(log) + log.length();
            bytes[idEnd + 20] ^= 1; // In the first event of the log.
            Files.write(segment, bytes);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void deleteAllData() {
        checkout.run("rm -r data");
        checkout.createDataDirectories();
    }

    private static void startWith(Block line) {
        Stream.of("a", "b", "c").forEach(node -> checkout.append("config/node-" + node + ".conf", line.text()));
        Stream.of("a", "b", "c").forEach(PageBlocksTest::startNode);
        Stream.of("a", "b", "c")
                .forEach(node -> awaitCluster().until(() -> checkout.logOf(node).contains("node " + node + ": ready")));
    }

    private static void giveTheClientACertificate(Block line) {
        String include = Block.with(SECURITY, "include required(\"tls.conf\")").text();
        checkout.append("config/client.conf", include + "\n" + line.text());
    }

    private static void startAWithOldData(Block words) {
        checkout.stop("a");
        checkout.run("rm -r data/a; mv a-of-old data/a");
        startNode("a");
        String fromC = words.text().replace("node b at 127.0.0.1:7352", "node c at 127.0.0.1:7353");
        awaitCluster().until(() -> {
            CommandResult status = uitto("status");
            return status.exitCode() == 1
                    && (status.text().contains(words.text()) || status.text().contains(fromC));
        });
    }

    private static Stream<String> measurements() throws IOException {
        return Block.all().stream()
                .flatMap(block -> block.text().lines())
                .filter(PageBlocksTest::isMeasurement)
                .distinct();
    }

    @TestFactory
    Stream<DynamicTest> measurementCommandsParse() throws IOException {
        return measurements()
                .map(line -> DynamicTest.dynamicTest(line, () -> {
                    String[] arguments = line.substring(JAVA_JAR.length()).split(" ");
                    assertEquals(arguments[0], CommandNames.of(arguments));
                }));
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> measurementCommandsSucceed() throws IOException {
        createCheckout();
        return measurements()
                .filter(line -> !MEASURED_ELSEWHERE.matcher(line).find())
                .map(line -> DynamicTest.dynamicTest(line, () -> {
                    CommandResult result = checkout.run(shortened(line));
                    assertEquals(0, result.exitCode(), result::text);
                }));
    }

    @Test
    void everyBlockIsRunOrHasAMarker() throws IOException {
        List<Block> decided = new ArrayList<>();
        scenario().forEach(step -> decided.add(Block.with(step.page, step.part)));
        for (Block block : Block.all()) {
            if (!block.marker().isEmpty()) {
                decided.add(block);
            }
            for (Matcher test = TEST.matcher(block.marker()); test.find(); ) {
                assertTrue(PageCodeTest.isTest(test.group()), block + ": there is no " + test.group());
            }
        }

        List<Block> undecided = new ArrayList<>(Block.all());
        undecided.removeIf(block -> HAVE_THEIR_OWN_TEST.contains(block.language())
                || block.text().lines().allMatch(line -> PageCodeTest.isMaven(line) || isMeasurement(line)));
        decided.forEach(block -> assertTrue(undecided.remove(block), () -> "It is run twice: " + block));
        assertEquals(
                "",
                undecided.stream().map(Block::toString).collect(Collectors.joining("\n")),
                "Run these blocks here, or put <!-- run by: SomeTest --> or <!-- not run: reason --> above them");
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> commandsProduceTheDocumentedOutput() throws IOException {
        createCheckout();
        return scenario().stream().map(step -> {
            Block block = Block.with(step.page, step.part);
            return DynamicTest.dynamicTest(block.toString(), () -> step.action.accept(block));
        });
    }
}
