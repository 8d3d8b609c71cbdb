package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.docs.Checkout.CommandResult;

/** Runs the commands of the backup page in order. */
@Tag("long")
@Timeout(1200)
class BackupPageTest {
    private static final String PAGE = "docs/operate/backup.md";
    private static final String SETTINGS = "config/cluster.conf";
    private static final String BUCKET = "s3://my-bucket/shop";
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String STATUS = "config/uitto status --config config/client.conf";

    @TempDir
    private Path folder = Path.of("");

    private static CommandResult await(Checkout checkout, String command, Predicate<CommandResult> isExpected) {
        return waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .alias(command)
                .timeoutMessage(checkout::lastOutput)
                .until(() -> checkout.run(command), isExpected);
    }

    private static void start(Checkout checkout, String node) {
        checkout.start(Block.with("docs/operate/deployment.md", "node --config config/node-c.conf")
                .lineWith("node-" + node));
    }

    private static void startAll(Checkout checkout) {
        NODES.forEach(node -> start(checkout, node));
        await(checkout, STATUS, result -> result.exitCode() == 0);
    }

    /** Follows steps 3 and 4 of a restore. */
    private static void startRestored(Checkout checkout) {
        checkout.createDataDirectories();
        start(checkout, "a");
        CommandResult alone = await(checkout, STATUS, result -> result.text().matches("(?s).*counter +a +leader.*"));
        assertEquals(1, alone.exitCode(), alone::text);
        List.of("b", "c").forEach(node -> start(checkout, node));
        await(checkout, STATUS, result -> result.exitCode() == 0);
    }

    /** Waits for the metric of the alert UittoTooFewVoters. */
    private static void awaitGroupsWithTooFewVoters(Checkout checkout, int count) {
        await(
                checkout,
                "curl --noproxy '*' --silent http://127.0.0.1:7361/metrics | grep ^uitto_node_missing_voters",
                result -> result.text().endsWith(" " + count + ".0\n"));
    }

    private static void add(Checkout checkout, int sum) {
        CommandResult result =
                checkout.run("java -jar samples/target/uitto-samples.jar counter add 5 --config config/client.conf"
                        + " --timeout 120");
        assertEquals(new CommandResult(0, sum + "\n"), result);
    }

    /** Whether each replica has the whole log and knows that it is committed. */
    private static boolean areCaughtUp(CommandResult status) {
        return status.exitCode() == 0
                && Pattern.compile("\"(?:last|commit)_index\":(\\d+)")
                                .matcher(status.text())
                                .results()
                                .map(found -> found.group(1))
                                .distinct()
                                .count()
                        == 1;
    }

    /** Whether the command had no effect, so that it is safe to retry. */
    private static boolean hasChangedNothing(String command, CommandResult result) {
        return command.matches(".*--preview.*|(?!.*--yes).* recover .*")
                || result.text().contains("No backup was made.")
                || result.text().contains("nothing has changed");
    }

    private static void runs(Checkout checkout, String part, int exitCode) {
        List<DocumentedCommand> commands = DocumentedCommand.of(Block.with(PAGE, part));
        for (DocumentedCommand shown : commands) {
            CommandResult result = await( // A busy node may time out at first.
                    checkout,
                    shown.command(),
                    last -> last.exitCode() == exitCode || !hasChangedNothing(shown.command(), last));
            assertEquals(exitCode, result.exitCode(), result::text);
            assertTrue(
                    shown.matches(result.text()),
                    () -> "The page shows\n" + shown.output() + "but the actual output is:\n" + result.text());
        }
    }

    @Test
    void theCommandsProduceTheDocumentedOutput() throws IOException {
        try (Checkout checkout = new Checkout(folder)) {
            startAll(checkout);
            add(checkout, 5);
            runs(checkout, "backup all monday", 0);
            add(checkout, 10);
            runs(checkout, "--since monday", 0);
            runs(checkout, "tuesday.uitto --preview", 0);

            NODES.forEach(checkout::kill);
            checkout.run("mv data lost");
            runs(checkout, "Restored 1 group", 0);
            startRestored(checkout);
            add(checkout, 15);
            await(
                    checkout,
                    "config/uitto members list counter --config config/client.conf",
                    result -> result.text().split(" voter ", -1).length == 4);

            await(checkout, "config/uitto status --json --config config/client.conf", BackupPageTest::areCaughtUp);
            List.of("b", "c").forEach(checkout::kill);
            runs(checkout, "Nothing was changed", 0);
            runs(checkout, "--yes --config", 0);
            add(checkout, 20);

            awaitGroupsWithTooFewVoters(checkout, 1);
            checkout.run("rm -r data/b data/c && mkdir data/b data/c");
            List.of("b", "c").forEach(node -> start(checkout, node));
            await(
                    checkout,
                    "config/uitto members add all b=127.0.0.1:7352 c=127.0.0.1:7353 --config config/client.conf",
                    result -> result.exitCode() == 0);
            await(checkout, STATUS, result -> result.exitCode() == 0);
            awaitGroupsWithTooFewVoters(checkout, 0);
            checkout.kill("a");
            add(checkout, 25);
        }
    }

    @Test
    void aRecoveredClusterCanBeBackedUpOnceTheLostNodesAreForgotten() throws IOException {
        try (Checkout checkout = new Checkout(folder)) {
            startAll(checkout);
            add(checkout, 5);
            await(checkout, "config/uitto status --json --config config/client.conf", BackupPageTest::areCaughtUp);
            List.of("b", "c").forEach(checkout::kill);
            runs(checkout, "--yes --config", 0);
            add(checkout, 10);

            for (String step : List.of("nodes forget b", "nodes forget c", "backup all recovered.uitto")) {
                CommandResult result = checkout.run("config/uitto " + step + " --config config/client.conf");
                assertEquals(0, result.exitCode(), result::text);
            }

            checkout.kill("a");
            CommandResult restored =
                    checkout.run("mv data lost && config/uitto restore recovered.uitto --config config/node-a.conf");
            assertEquals(0, restored.exitCode(), restored::text);
            startRestored(checkout);
            add(checkout, 15);
        }
    }

    /** A directory replaces the page's bucket. ContinuousBackupCommandsTest covers S3. */
    @Test
    void bothWaysToRestoreToATimeOmitLaterWrites() throws IOException {
        try (Checkout checkout = new Checkout(folder)) {
            String location = folder.resolve("backups").toString();
            String setting = Block.with(PAGE, "uitto.backup.location =").text();
            checkout.append(SETTINGS, setting.replace(BUCKET, location) + "\nuitto.backup.interval = 2 s");
            startAll(checkout);
            add(checkout, 5);
            String time = awaitRestorePoint(checkout, location).toString();
            add(checkout, 10);
            awaitRestorePoint(checkout, location);

            NODES.forEach(checkout::stop);
            checkout.run("mv data first");
            checkout.append(SETTINGS, setting.replace(BUCKET, location + "-second"));
            for (DocumentedCommand shown : DocumentedCommand.of(Block.with(PAGE, "--verify"))) {
                CommandResult result =
                        checkout.run(shown.command().replace(BUCKET, location).replace("90m ago", time));
                assertEquals(0, result.exitCode(), result::text);
            }
            startRestored(checkout);
            add(checkout, 10);
            awaitRestorePoint(checkout, location + "-second");

            NODES.forEach(checkout::stop);
            checkout.run("mv data second");
            checkout.append(SETTINGS, setting.replace(BUCKET, location + "-third"));
            checkout.append(
                    SETTINGS,
                    Block.with(PAGE, "restore-from")
                            .text()
                            .replace(BUCKET, location)
                            .replace("2026-12-29 16:05 +02:00", time));
            startAll(checkout);
            add(checkout, 10);
            awaitRestorePoint(checkout, location + "-third");

            NODES.forEach(checkout::stop);
            startAll(checkout);
            add(checkout, 15); // The settings have no effect once the cluster has data.
        }
    }

    /** Returns the time of a restore point that is later than this call. */
    private static Instant awaitRestorePoint(Checkout checkout, String location) {
        Instant now = Instant.now();
        Pattern line = Pattern.compile(
                "Backups to " + Pattern.quote(location) + " by node .: the last restore point is (\\S+),");
        Function<CommandResult, Optional<Instant>> newPoint = status -> line.matcher(status.text())
                .results()
                .map(found -> Instant.parse(found.group(1)))
                .filter(now::isBefore)
                .findFirst();
        return newPoint.apply(
                        await(checkout, STATUS, status -> newPoint.apply(status).isPresent()))
                .orElseThrow();
    }
}
