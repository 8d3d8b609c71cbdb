package org.uitto.samples.docs;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.Certificates;

/**
 * Follows {@code docs/guide/getting-started.md} with Maven as a new user would: installs the library, builds the
 * project and runs its nodes. It then packages the project as {@code docs/operate/deployment.md} describes.
 */
@Tag("long")
@Timeout(1200)
class TutorialByMavenTest {
    private static final Pattern LIBRARY = Pattern.compile("`(mvn -Plibrary [^`]+)`");

    private static final String DEPLOYMENT = "docs/operate/deployment.md";

    private final Tutorial tutorial = new Tutorial();

    @TempDir
    private Path folder = Path.of("");

    @Test
    void theTutorialReachesTheThirdVoteWithinMinutes(TestReporter reporter) throws IOException, InterruptedException {
        MavenSandbox maven = new MavenSandbox(folder);
        Matcher library = LIBRARY.matcher(Tutorial.text());
        assertTrue(library.find());
        maven.install(library.group(1));
        for (String jar : List.of("sources", "javadoc")) {
            try (Stream<Path> files = Files.walk(folder.resolve("repository/org/uitto/uitto-runtime"))) {
                assertTrue(files.anyMatch(file -> file.toString().endsWith("-" + jar + ".jar")), jar);
            }
        }
        try (Stream<Path> files = Files.walk(folder.resolve("repository/org/uitto/uitto-entities"))) {
            assertTrue(files.anyMatch(file -> file.toString().endsWith("-sources.jar")));
        }

        long startNanos = System.nanoTime();
        Path project = Files.createDirectory(folder.resolve("wallet"));
        tutorial.writeTo(project);
        String tests = maven.run(project, "mvn test");
        assertTrue(tests.contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0"), tests);
        assertFalse(tests.contains("WARNING:"), tests);
        assertTrue(
                DocumentedCommand.pattern(
                                Block.with(Tutorial.PAGE, "nothing is wrong").text())
                        .matcher(tests)
                        .find(),
                tests);
        List<String> one = commands("compile exec:java -Dexec.mainClass=com.example.Poll");
        maven.run(project, one.getFirst());
        runNodes(maven, project, List.of(one.getLast() + " " + tutorial.freePortOption()));
        List<String> three = commands("NODE=a");
        maven.run(project, three.getFirst());
        runNodes(maven, project, three.subList(1, three.size()));

        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        reporter.publishEntry("from an empty folder to the third vote", seconds + " s");

        runPackagedNodes(maven, project);
    }

    /** Their ids come from the jar's {@code application.conf}, so they start only if the page's include works. */
    private void runPackagedNodes(MavenSandbox maven, Path project) throws IOException, InterruptedException {
        Path pom = project.resolve("pom.xml");
        String plugin = Block.with(DEPLOYMENT, "maven-shade-plugin").text();
        Files.writeString(pom, Files.readString(pom).replace("</plugins>", plugin + "</plugins>"));
        Files.writeString(project.resolve("src/main/resources/application.conf"), "uitto.node = ${NODE}\n", APPEND);
        Block commands = Block.with(DEPLOYMENT, "-Dconfig.file");
        maven.run(project, commands.lineWith("mvn "));

        String settings = Block.with(DEPLOYMENT, "cluster = \"shop\"")
                .text()
                .replaceFirst("\n", "\ninclude classpath(\"application.conf\")\n")
                .replace("node = a", "");
        String overrides = """
                uitto.members { a = "127.0.0.1:7351", b = "127.0.0.1:7352", c = "127.0.0.1:7353" }
                uitto.data-directory = "%s/packaged/"${NODE}
                """.formatted(folder);
        Certificates.create(project.resolve("tls"), "a", "b", "c");
        Files.copy(Path.of("../config/tls.conf"), folder.resolve("tls.conf"));
        Path file = Files.writeString(folder.resolve("node.conf"), settings + "\n" + tutorial.withFreePorts(overrides));
        String start = commands.lineWith("java ").replace("/etc/uitto/node.conf", "'" + file + "'");
        runNodes(
                maven,
                project,
                Stream.of("a", "b", "c")
                        .map(node -> "NODE=" + node + " UITTO_TLS_PASSWORD=" + Certificates.PASSWORD + " " + start)
                        .toList());
    }

    private List<String> commands(String part) {
        return tutorial.withFreePorts(Block.with(Tutorial.PAGE, part).text())
                .lines()
                .toList();
    }

    /** Runs each node as in its own terminal, and votes at each, or deposits 100 cents if it is no poll. */
    private void runNodes(MavenSandbox maven, Path project, List<String> lines)
            throws IOException, InterruptedException {
        List<Path> terminals = new ArrayList<>();
        List<Process> nodes = new ArrayList<>();

        try {
            for (String node : lines) {
                Path terminal = folder.resolve("terminal" + nodes.size() + ".out");
                terminals.add(terminal);
                nodes.add(maven.start(project, terminal, node));
            }
            for (int i = 0; i < nodes.size(); i++) {
                if (lines.get(i).contains("com.example.Poll")) {
                    Tutorial.vote(nodes.get(i), terminals.get(i), i + 1);
                } else {
                    assertEquals(
                            "The balance is " + (i + 1) * 100, Tutorial.deposit(nodes.get(i), terminals.get(i), 100));
                }
                String output = MavenSandbox.read(terminals.get(i));
                assertFalse(output.contains("WARNING:"), output);
            }
        } finally {
            for (Process node : nodes) {
                node.descendants().forEach(ProcessHandle::destroyForcibly);
                node.destroyForcibly().waitFor();
            }
        }
    }
}
