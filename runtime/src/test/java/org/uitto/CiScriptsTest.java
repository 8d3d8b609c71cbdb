package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.Programs;

/**
 * Runs the scripts of {@code .ci} in a small repository, with a stand-in for Maven and without installing anything.
 * Bash takes the start of its clock from the variable {@code SECONDS}, which brings a deadline near.
 */
class CiScriptsTest {
    private static final List<String> REQUIRED =
            List.of("ReleasedApiTest", "ReleasedDataTest", "MixedVersionsTest", "RaftSimulationTest");

    /** Logs each class with its commit, and passes it unless a variable names it. It fails its tests when stopped. */
    private static final String MAVEN = """
            #!/usr/bin/env bash
            classes=a.QuickTest
            for argument; do
              case $argument in
                -Dsurefire.includesFile=*) classes=$(sed 's|[.]java$||; s|/|.|g' "${argument#*=}") ;;
                -Duitto.test.commit=*) seeds=${argument#*=} ;;
              esac
            done
            report() {
              mkdir -p m/target/surefire-reports
              printf '<?xml?>\\n<testsuite time="1" tests="1" errors="%s">\\n%s\\n</testsuite>\\n' "$1" "$2" \\
                > "m/target/surefire-reports/TEST-$class.xml"
              echo "[INFO] Tests run: 1, Failures: 0, Errors: $1, Skipped: 0"
            }
            trap 'report 1 ""; exit 1' TERM
            sleep 0.05 # A report must be newer than the start.
            for class in $classes; do
              echo "[INFO] Running $class"
              echo "$class $seeds" >> "$CALLS"
              case $class in
                $SILENT) ;;
                $SLOW) sleep 600 & wait ;;
                $FAILING) report 1 '    <error message="The run of seed 237607550 failed"/>' ;;
                *) report 0 "" ;;
              esac
            done
            """;

    private record Result(int exitCode, String output) {
        void assertExit(int expected, String text) {
            assertEquals(expected, exitCode, output);
            assertTrue(output.contains(text), output);
        }
    }

    @TempDir
    private Path folder = Path.of("");

    @BeforeEach
    void createRepository() throws Exception {
        Programs.assumeLinuxWith("bash", "git", "awk", "timeout");
        try (Stream<Path> scripts = Files.list(Path.of("../.ci"))) {
            for (Path script : scripts.toList()) {
                write("repo/.ci/" + script.getFileName(), Files.readString(script));
            }
        }
        write(
                "repo/.ci/install.sh",
                "install_build_tools() { :; }; install_programs() { NODE_PATH=; }; install_long_programs() { :; }");
        write("repo/.ci/failures", "");
        write("bin/mvn", MAVEN);
        for (String name : REQUIRED) {
            addClass(name, "thorough", "");
        }
        addClass("FirstLongTest", "long", "");
        addClass("SecondLongTest", "long", "");
        run(Map.of(), "git init -q");
        commit();
    }

    private void write(String path, String text) throws IOException {
        Path file = folder.resolve(path);
        Files.createDirectories(file.resolveSibling(""));
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    private void addClass(String name, String tag, String body) throws IOException {
        write("repo/m/src/test/java/a/" + name + ".java", "@Tag(\"%s\")\nclass %s {%s}\n".formatted(tag, name, body));
    }

    /** Adds 40 classes, whose recorded times exceed the limit of {@code .ci/run}. */
    private void addThoroughClasses() throws IOException {
        for (int number : IntStream.range(0, 40).toArray()) {
            addClass("Class" + number + "Test", "thorough", "");
            Files.writeString(
                    folder.resolve("repo/.ci/class-times"),
                    "200\ta.Class" + number + "Test\n",
                    StandardOpenOption.APPEND);
        }
    }

    private String commit() throws Exception {
        String command =
                "git add -A && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m change";
        return run(Map.of(), command + " && git rev-parse --short=12 HEAD")
                .output
                .strip();
    }

    private Result run(Map<String, String> variables, String command) throws Exception {
        write("calls", "");
        File output = folder.resolve("output").toFile();
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(folder.resolve("repo").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("GIT_") || name.equals("UITTO_BASE"));
        environment.put("PATH", folder.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        environment.put("CALLS", folder.resolve("calls").toString());
        List.of("HOME", "XDG_CACHE_HOME", "TMPDIR").forEach(name -> environment.put(name, folder.toString()));
        environment.putAll(variables);
        Process process = builder.start();
        try {
            return new Result(process.waitFor(), Files.readString(output.toPath()));
        } finally {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
        }
    }

    private List<String> lines(String path) throws IOException {
        return Files.readAllLines(folder.resolve(path));
    }

    @Test
    void aRunWithoutTestsFails() throws Exception {
        run(Map.of("SILENT", "*"), ".ci/run quick").assertExit(1, "Maven has reported no test");
    }

    @Tag("thorough")
    @Test
    void aRunContinuesWhileTimeIsLeftAndEndsWithTheSummary() throws Exception {
        addThoroughClasses();

        Result result = run(Map.of(), ".ci/run quick thorough");

        result.assertExit(0, "44 of 44 thorough classes have run");
        assertEquals(45, lines("calls").size());
        assertTrue(result.output.endsWith("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0\n"), result.output);
    }

    @Tag("thorough")
    @Test
    void aRunFailsIfOneClassFailsOrHasNoResult() throws Exception {
        addThoroughClasses();

        run(Map.of("SILENT", "a.Class7Test"), ".ci/run thorough").assertExit(1, "these classes: a.Class7Test");
        run(Map.of("FAILING", "a.Class7Test"), ".ci/run thorough").assertExit(1, "To repeat a.Class7Test");
    }

    @Test
    void aRunOfAllClassesFailsIfOneFails() throws Exception {
        Result result = run(Map.of("FAILING", "*"), ".ci/run all thorough");

        result.assertExit(1, "To repeat a.QuickTest");
        assertTrue(result.output.contains("-Dmaven.test.failure.ignore"), "It must not skip the later modules");
    }

    @Tag("thorough")
    @Test
    void aRunPassesIfItsDeadlineStopsAClass() throws Exception {
        addClass("SlowTest", "thorough", "");
        write("repo/.ci/class-times", "1\ta.SlowTest\n");

        Result result = run(Map.of("SLOW", "a.SlowTest"), "SECONDS=1665 .ci/run thorough");

        result.assertExit(0, "did not start: a.SlowTest");
        assertFalse(result.output.contains("Errors: 1"), result.output);
    }

    @Tag("thorough")
    @Test
    void aSearchFailsIfNoClassFinishes() throws Exception {
        run(Map.of("SILENT", "*"), ".ci/long 1").assertExit(1, "0 of 2 long classes");
        run(Map.of("SLOW", "*"), "SECONDS=27 .ci/long 1").assertExit(1, "No class has finished");
    }

    @Tag("thorough")
    @Test
    void aSearchFailsForAStoppedClassOnlyIfItIsOverdue() throws Exception {
        Map<String, String> slow = Map.of("SLOW", "a.SecondLongTest");
        run(slow, "SECONDS=20 .ci/long 1").assertExit(0, "The time limit stopped a.SecondLongTest");

        write("uitto-long-record", "a.SecondLongTest\t-100\t1\n"); // This time makes it overdue at once.
        run(slow, "SECONDS=20 .ci/long 1").assertExit(1, "a.SecondLongTest hangs");
    }

    @Tag("thorough")
    @Test
    void aFailedSeedIsReplayedFirstUntilATestHasIt() throws Exception {
        String failed = commit();
        run(Map.of("FAILING", "a.SecondLongTest"), ".ci/long 5").assertExit(1, "To repeat a.SecondLongTest");
        List<String> recorded = List.of("a.SecondLongTest " + failed + " 237607550");
        assertEquals(recorded, lines("repo/.ci/failures"));

        String fixed = commit();
        run(Map.of(), ".ci/long 5").assertExit(0, "until a test runs its seed 237607550");
        assertEquals(List.of("a.SecondLongTest " + failed, "a.FirstLongTest " + fixed), lines("calls"));
        assertEquals(recorded, lines("repo/.ci/failures"));

        addClass("SeedTest", "thorough", "long seed = 237_607_550;");
        commit();
        run(Map.of(), ".ci/long 5").assertExit(0, "was removed from .ci/failures");
        assertEquals(List.of(), lines("repo/.ci/failures"));
    }

    @Tag("thorough")
    @Test
    void theMutantsFailUnlessTheirTestPasses() throws Exception {
        run(Map.of(), ".ci/mutants C1 D2").assertExit(0, "-Duitto.mutations=C1,D2");
        run(Map.of("FAILING", "*.MutationGateTest"), ".ci/mutants").assertExit(1, "-Duitto.mutations=all");
        run(Map.of("SILENT", "*"), ".ci/mutants").assertExit(1, "Maven has reported no test");
    }
}
