package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/** A new user's first minutes with {@code docs/guide/getting-started.md}: the library, the project and its nodes by Maven, as the page has it. */
@Tag("long")
@Timeout(600)
class TutorialByMavenTest {
    private static final Pattern LIBRARY = Pattern.compile("`(mvn -Plibrary [^`]+)`");
    private static final Pattern PORT = Pattern.compile("735\\d");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** All that is needed to build the library. */
    private static final List<String> SOURCES = List.of(
            "pom.xml",
            ".mvn",
            "persistence/pom.xml",
            "persistence/src/main",
            "runtime/pom.xml",
            "runtime/src/main",
            "samples/pom.xml",
            "samples/server/pom.xml",
            "samples/cli/pom.xml",
            "samples/redis/pom.xml",
            "samples/etcd/pom.xml",
            "samples/examples/pom.xml",
            "samples/lab/pom.xml");

    @TempDir
    private Path folder = Path.of("");

    @Test
    void theThirdDepositIsThereWithinMinutes(TestReporter reporter) throws IOException, InterruptedException {
        assumeTrue(isThereMaven(), "There is no mvn");
        seeTheRepositoryOfThisUser();
        Path sources = copyTheSources();
        Matcher library = LIBRARY.matcher(Tutorial.text());
        assertTrue(library.find());
        run(sources, library.group(1) + " -q");

        long beganAtNanos = System.nanoTime();
        Path project = Files.createDirectory(folder.resolve("wallet"));
        Tutorial.writeTo(project);
        String tests = run(project, "mvn test");
        assertTrue(tests.contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0"), tests);
        assertTrue(
                Shown.pattern(Block.with(Tutorial.PAGE, "nothing is wrong").text())
                        .matcher(tests)
                        .find(),
                tests);
        runTheNodes(project);

        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganAtNanos);
        reporter.publishEntry("from an empty folder to the third deposit", seconds + " s");
    }

    private static boolean isThereMaven() {
        return Arrays.stream(System.getenv("PATH").split(":", -1))
                .anyMatch(bin -> Files.isExecutable(Path.of(bin, "mvn")));
    }

    /** A local repository that has all of the user's but Uitto, by links: what is installed here stays here. */
    private void seeTheRepositoryOfThisUser() throws IOException {
        Path own = Files.createDirectories(folder.resolve("repository/org/uitto"));
        Path users = Path.of(System.getProperty("user.home"), ".m2", "repository");
        Files.createDirectories(users.resolve("org"));
        for (String level : List.of("", "org")) {
            try (Stream<Path> entries = Files.list(users.resolve(level))) {
                for (Path entry : entries.toList()) {
                    Path link = folder.resolve("repository").resolve(users.relativize(entry));
                    if (!own.startsWith(link)) {
                        Files.createSymbolicLink(link, entry);
                    }
                }
            }
        }
    }

    /** The checkout is not built in: other tests run with what it has built. */
    private Path copyTheSources() throws IOException {
        Path copy = folder.resolve("uitto");
        for (String source : SOURCES) {
            try (Stream<Path> files = Files.walk(Path.of("..", source))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path target = copy.resolve(Path.of("..").relativize(file));
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                }
            }
        }
        return copy;
    }

    private String run(Path where, String command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "run", ".out");
        assertEquals(0, start(where, output, command).waitFor(), () -> command + "\n" + read(output));
        return read(output);
    }

    private Process start(Path where, Path output, String command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", command)
                .directory(where.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("MAVEN_OPTS", "-Dmaven.repo.local=" + folder.resolve("repository"));
        return builder.start();
    }

    private static String read(Path output) {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return "It can't be read: " + e;
        }
    }

    /** One terminal for each node, until each has said its balance. */
    private void runTheNodes(Path project) throws IOException, InterruptedException {
        Map<String, String> ports = new HashMap<>();
        List<String> lines = PORT.matcher(Block.with(Tutorial.PAGE, "exec:java").text())
                .replaceAll(port -> ports.computeIfAbsent(port.group(), page -> String.valueOf(LoopbackPorts.one())))
                .lines()
                .toList();
        List<Path> terminals = new ArrayList<>();
        List<Process> nodes = new ArrayList<>();
        run(project, lines.get(0));
        try {
            for (String node : lines.subList(2, lines.size())) {
                Path terminal = folder.resolve("terminal" + nodes.size() + ".out");
                terminals.add(terminal);
                nodes.add(start(project, terminal, lines.get(1) + "\n" + node));
            }
            long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
            while (terminals.stream().noneMatch(terminal -> read(terminal).contains("The balance is 300"))) {
                assertTrue(
                        System.nanoTime() - deadlineNanos < 0,
                        () -> terminals.stream()
                                .map(TutorialByMavenTest::read)
                                .toList()
                                .toString());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        } finally {
            for (Process node : nodes) {
                node.descendants().forEach(ProcessHandle::destroyForcibly);
                node.destroyForcibly().waitFor();
            }
        }
    }
}
