package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code docs/guide/getting-started.md} works as written: its files are compiled, and its nodes run. */
@Timeout(300)
class GettingStartedTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Tutorial tutorial = new Tutorial();

    @TempDir
    private Path folder = Path.of("");

    @Tag("thorough")
    @Test
    void theNodesOfTheGuideAgreeOnTheirBalance() throws IOException, InterruptedException {
        compile();
        List<Process> nodes = new ArrayList<>();
        try {
            Map<String, String> ports = Map.of("a", "7351", "b", "7352", "c", "7353");
            for (String node : ports.keySet()) {
                Map<String, String> variables =
                        Map.of("NODE", node, "PORT", tutorial.withFreePorts(ports.getOrDefault(node, "")));
                nodes.add(start(node, variables, "-Dconfig.resource=three-nodes.conf", "com.example.Node"));
            }

            TreeSet<String> printed = new TreeSet<>();
            waitAtMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .timeoutMessage(() -> "the nodes printed " + printed)
                    .until(() -> {
                        for (String node : ports.keySet()) {
                            Files.readString(output(node))
                                    .lines()
                                    .filter(line ->
                                            line.startsWith("The balance is ") || line.contains("The deposit failed"))
                                    .forEach(printed::add);
                        }
                        return printed.size() >= 3;
                    });
            assertEquals("[The balance is 100, The balance is 200, The balance is 300]", printed.toString());
        } finally {
            for (Process node : nodes) {
                node.destroyForcibly().waitFor();
            }
        }
    }

    @Tag("thorough")
    @Test
    void oneNodeWithFiveLinesOfConfigurationKeepsItsBalance() throws IOException, InterruptedException {
        compile();
        assertEquals(
                5,
                Files.readAllLines(folder.resolve("src/main/resources/application.conf"))
                        .size());

        for (String balance : List.of("The balance is 100", "The balance is 200")) {
            Process node = start("single", Map.of(), "com.example.Node");
            try {
                waitAtMost(TIMEOUT).until(() -> read("single"), output -> output.contains(balance));
            } finally {
                node.destroyForcibly().waitFor();
            }
        }
    }

    @Tag("thorough")
    @Test
    void theTestsOfTheGuidePass() throws IOException, InterruptedException {
        compile();

        Process tests = start("tests", Map.of(), TestRunner.class.getName(), "com.example.WalletTest");

        assertEquals(0, tests.waitFor(), () -> read("tests"));
        String shown = Block.with(Tutorial.PAGE, "nothing is wrong").text();
        assertTrue(
                DocumentedCommand.pattern(shown + "\nkeepsWhatIsDeposited, losesNothingWhateverGoesWrong")
                        .matcher(read("tests").strip())
                        .matches(),
                () -> read("tests"));
    }

    private String read(String process) {
        try {
            return Files.readString(output(process));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compile() throws IOException {
        List<String> sources = tutorial.writeTo(folder).stream()
                .map(Path::toString)
                .filter(file -> file.endsWith(".java"))
                .toList();
        assertEquals(3, sources.size(), sources.toString());
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> arguments = new ArrayList<>(List.of(
                "--release",
                "17",
                "-cp",
                System.getProperty("java.class.path", ""),
                "-d",
                classes().toString()));
        arguments.addAll(sources);
        assertEquals(0, compiler.run(null, null, null, arguments.toArray(String[]::new)));
    }

    private Path classes() {
        return folder.resolve("classes");
    }

    private Path output(String node) {
        return folder.resolve(node + ".out");
    }

    private Process start(String node, Map<String, String> variables, String... main) throws IOException {
        // Not the samples' own application.conf, which is on this test's class path.
        String classPath = Stream.concat(
                        Stream.of(
                                classes().toString(),
                                folder.resolve("src/test/resources").toString(),
                                folder.resolve("src/main/resources").toString(),
                                TestRunner.classes().toString()),
                        Stream.of(System.getProperty("java.class.path", "").split(":", -1))
                                .filter(entry -> !entry.contains("samples")))
                .reduce((one, other) -> one + ":" + other)
                .orElseThrow();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duitto.proxy.give-up-after=120s", // Waits for all three nodes to start on a busy machine.
                "-cp",
                classPath));
        if (Runtime.version().feature() >= 23) {
            command.add("--sun-misc-unsafe-memory-access=allow"); // Otherwise a JVM warning about Pekko appears in the
            // compared output.
        }
        command.addAll(List.of(main));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output(node).toFile());
        builder.environment().putAll(variables);
        return builder.start();
    }
}
