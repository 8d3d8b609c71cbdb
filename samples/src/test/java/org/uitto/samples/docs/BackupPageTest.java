package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.docs.Checkout.Said;

/** The commands of the page on backups, from the first to the last. */
@Tag("long")
@Timeout(600)
class BackupPageTest {
    private static final String PAGE = "docs/operate/backup.md";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private Path folder = Path.of("");

    private static Said await(Checkout checkout, String command, Predicate<Said> isWell) {
        long untilNanos = System.nanoTime() + PATIENCE.toNanos();
        Said said = checkout.run(command);
        while (!isWell.test(said)) {
            Said last = said;
            assertTrue(System.nanoTime() < untilNanos, () -> command + ": " + last + checkout.lastWords());
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            said = checkout.run(command);
        }
        return said;
    }

    private static void startAll(Checkout checkout) {
        Block.with("README.md", "node --config config/node-a.conf")
                .text()
                .lines()
                .forEach(checkout::start);
        await(checkout, "config/uitto status --config config/client.conf", said -> said.exitCode() == 0);
    }

    private static void add(Checkout checkout, int sum) {
        Said said = checkout.run("java -jar samples/target/uitto-samples.jar counter add 5 --config config/client.conf"
                + " --timeout 120");
        assertEquals(new Said(0, sum + "\n"), said);
    }

    /** Whether each replica has the whole log and knows that it is committed. */
    private static boolean haveAll(Said status) {
        return status.exitCode() == 0
                && Pattern.compile("\"(?:last|commit)_index\":(\\d+)")
                                .matcher(status.text())
                                .results()
                                .map(found -> found.group(1))
                                .distinct()
                                .count()
                        == 1;
    }

    /** Whether whoever runs the command again does nothing twice. */
    private static boolean hasChangedNothing(String command, Said said) {
        return command.matches(".*--preview.*|(?!.*--yes).* recover .*")
                || said.text().contains("No backup was made.")
                || said.text().contains("nothing has changed");
    }

    private static void runs(Checkout checkout, String part, int exitCode) {
        List<Shown> commands = Shown.of(Block.with(PAGE, part));
        for (Shown shown : commands) {
            Said said = await( // A busy node may answer too late at first.
                    checkout,
                    shown.command(),
                    last -> last.exitCode() == exitCode || !hasChangedNothing(shown.command(), last));
            assertEquals(exitCode, said.exitCode(), said::text);
            assertTrue(
                    shown.isLike(said.text()),
                    () -> "The page shows\n" + shown.output() + "and this is it:\n" + said.text());
        }
    }

    @Test
    void theCommandsDoWhatThePageSays() throws IOException {
        try (Checkout checkout = new Checkout(folder)) {
            startAll(checkout);
            add(checkout, 5);
            runs(checkout, "backup all monday", 0);
            add(checkout, 10);
            runs(checkout, "--since monday", 0);
            runs(checkout, "--preview", 0);

            List.of("a", "b", "c").forEach(checkout::kill);
            checkout.run("mv data lost");
            runs(checkout, "Restored 1 group", 0);
            startAll(checkout);
            add(checkout, 15);
            await(
                    checkout,
                    "config/uitto members list counter --config config/client.conf",
                    said -> said.text().split(" voter ", -1).length == 4);

            await(checkout, "config/uitto status --json --config config/client.conf", BackupPageTest::haveAll);
            List.of("b", "c").forEach(checkout::kill);
            runs(checkout, "Nothing was changed", 0);
            runs(checkout, "--yes --config", 0);
            add(checkout, 20);
        }
    }
}
