package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Follows {@code docs/guide/getting-started.md} with Maven as a new user would: installs the library, builds the
 * project and runs its nodes.
 */
@Tag("long")
@Timeout(600)
class TutorialByMavenTest {
    private static final Pattern LIBRARY = Pattern.compile("`(mvn -Plibrary [^`]+)`");
    private static final Pattern PORT = Pattern.compile("735\\d");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path folder = Path.of("");

    @Test
    void theTutorialReachesTheThirdDepositWithinMinutes(TestReporter reporter)
            throws IOException, InterruptedException {
        MavenSandbox maven = new MavenSandbox(folder);
        Matcher library = LIBRARY.matcher(Tutorial.text());
        assertTrue(library.find());
        maven.install(library.group(1));

        long startNanos = System.nanoTime();
        Path project = Files.createDirectory(folder.resolve("wallet"));
        Tutorial.writeTo(project);
        String tests = maven.run(project, "mvn test");
        assertTrue(tests.contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0"), tests);
        assertTrue(
                DocumentedCommand.pattern(
                                Block.with(Tutorial.PAGE, "nothing is wrong").text())
                        .matcher(tests)
                        .find(),
                tests);
        runTheNodes(maven, project);

        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        reporter.publishEntry("from an empty folder to the third deposit", seconds + " s");
    }

    /** Runs each node as in its own terminal, until one prints the final balance. */
    private void runTheNodes(MavenSandbox maven, Path project) throws IOException, InterruptedException {
        Map<String, String> ports = new HashMap<>();
        List<String> lines = PORT.matcher(Block.with(Tutorial.PAGE, "exec:java").text())
                .replaceAll(port -> ports.computeIfAbsent(port.group(), page -> String.valueOf(LoopbackPorts.one())))
                .lines()
                .toList();
        List<Path> terminals = new ArrayList<>();
        List<Process> nodes = new ArrayList<>();
        maven.run(project, lines.get(0));
        try {
            for (String node : lines.subList(2, lines.size())) {
                Path terminal = folder.resolve("terminal" + nodes.size() + ".out");
                terminals.add(terminal);
                nodes.add(maven.start(project, terminal, lines.get(1) + "\n" + node));
            }
            waitAtMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(
                            () -> terminals.stream().map(MavenSandbox::read).toList(),
                            outputs -> outputs.stream().anyMatch(output -> output.contains("The balance is 300")));
        } finally {
            for (Process node : nodes) {
                node.descendants().forEach(ProcessHandle::destroyForcibly);
                node.destroyForcibly().waitFor();
            }
        }
    }
}
