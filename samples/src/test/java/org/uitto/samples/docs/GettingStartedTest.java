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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/** {@code docs/guide/getting-started.md} works as written: its files are compiled, and its three nodes run. */
@Timeout(300)
class GettingStartedTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path folder = Path.of("");

    @Tag("thorough")
    @Test
    void theNodesOfTheGuideAgreeOnTheirBalance() throws IOException, InterruptedException {
        compile();
        List<Process> nodes = new ArrayList<>();
        try {
            Map<String, Integer> ports = ports();
            for (String node : ports.keySet()) {
                nodes.add(start(node, ports));
            }

            TreeSet<String> printed = new TreeSet<>();
            waitAtMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .timeoutMessage(() -> "the nodes printed " + printed)
                    .until(() -> {
                        for (String node : ports.keySet()) {
                            Files.readString(output(node))
                                    .lines()
                                    .filter(line -> line.startsWith("The balance is ")
                                            || line.contains("Nothing was deposited"))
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
        List<String> sources = Tutorial.writeTo(folder).stream()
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

    private static Map<String, Integer> ports() {
        Map<String, Integer> ports = new TreeMap<>();
        for (String node : List.of("a", "b", "c")) {
            ports.put(node, LoopbackPorts.one());
        }
        return ports;
    }

    private Process start(String node, Map<String, Integer> ports, String... main) throws IOException {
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
                "-Duitto.proxy.give-up-after=120s", // Waits for all three nodes to start on a busy machine.
                "-cp",
                classPath));
        if (Runtime.version().feature() >= 23) {
            command.add("--sun-misc-unsafe-memory-access=allow"); // Otherwise a JVM warning about Pekko appears in the
            // compared output.
        }
        command.addAll(main.length == 0 ? List.of("com.example.Node") : List.of(main));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output(node).toFile());
        builder.environment().put("NODE", node);
        builder.environment().put("PORT", String.valueOf(ports.getOrDefault(node, 0)));
        ports.forEach((id, port) ->
                builder.environment().put("PORT_" + id.toUpperCase(java.util.Locale.ROOT), String.valueOf(port)));
        return builder.start();
    }
}
