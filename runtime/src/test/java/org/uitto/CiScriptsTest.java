package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.Programs;

/** Runs the scripts of {@code .ci} in a small folder, with a stand-in for Maven and without installing anything. */
@Tag("thorough")
@Tag("acceptance")
class CiScriptsTest {
    /** Has two classes. It logs each one that it runs, and passes it unless a variable names its step and its name. */
    private static final String MAVEN = """
            #!/usr/bin/env bash
            step= excluded=/dev/null offset=
            for argument; do
              case $argument in
                -Dsurefire.reportNameSuffix=*) step=${argument#*=} ;;
                -Dsurefire.excludesFile=*) excluded=${argument#*=} ;;
                -Duitto.test.seed-offset=*) offset=${argument#*=} ;;
                -Plint,release) [[ lint != $FAILING ]] || exit 1 ;;
              esac
            done
            [ -n "$step" ] || exit 0
            report() {
              mkdir -p m/target/surefire-reports
              printf '<?xml?>\\n<testsuite time="1" tests="1" errors="%s">\\n%s\\n</testsuite>\\n' "$1" "$2" \\
                > "m/target/surefire-reports/TEST-a.$class-$step.xml"
              echo "[INFO] Tests run: 1, Failures: 0, Errors: $1, Skipped: 0"
            }
            sleep 0.05 # A report must be newer than the start.
            for class in FirstTest SecondTest; do
              ! grep -q -x "a/$class.java" "$excluded" || continue
              echo "$step $class $offset" >> "$CALLS"
              case "$step $class" in
                $SILENT) ;;
                $SLOW) sleep 600 ;;
                $FAILING) report 1 "" ;;
                $SKIPPED) report 0 '    <skipped message="No browser"/>' ;;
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
        Programs.assumeLinuxWith("bash", "awk", "timeout");
        try (Stream<Path> scripts = Files.list(Path.of("../.ci"))) {
            for (Path script : scripts.toList()) {
                write("repo/.ci/" + script.getFileName(), Files.readString(script));
            }
        }
        write(
                "repo/.ci/install.sh",
                "install_build_tools() { :; }; install_programs() { NODE_PATH=; }; install_long_programs() { :; }");
        write("repo/.ci/releases", "");
        write("repo/runtime/src/test/resources/org/uitto/mutation/mutations.txt", "## A1 a bug\n## B2 B3b another\n");
        write("bin/mvn", MAVEN);
    }

    private void write(String path, String text) throws IOException {
        Path file = folder.resolve(path);
        Files.createDirectories(file.resolveSibling(""));
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    private Result run(Map<String, String> variables, String command) throws Exception {
        write("calls", "");
        File output = folder.resolve("output").toFile();
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(folder.resolve("repo").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output);
        Map<String, String> environment = builder.environment();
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

    private List<String> calls() throws IOException {
        return Files.readAllLines(folder.resolve("calls")).stream()
                .map(String::strip)
                .toList();
    }

    @Test
    void aRunAlwaysHasTheSameTestsAndEndsWithTheSummary() throws Exception {
        Result result = run(Map.of(), ".ci/run");

        assertEquals(0, result.exitCode, result.output);
        assertEquals(
                List.of("quick FirstTest", "quick SecondTest", "acceptance FirstTest", "acceptance SecondTest"),
                calls());
        assertTrue(result.output.endsWith("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0\n"), result.output);
    }

    @Test
    void aRunFailsForAFailureASkipAnEmptyStepOrATimeout() throws Exception {
        run(Map.of("FAILING", "acceptance Second*"), ".ci/run").assertExit(1, "To repeat a.SecondTest");
        run(Map.of("FAILING", "lint"), ".ci/run").assertExit(1, "Static analysis has failed");
        run(Map.of("SKIPPED", "quick First*"), ".ci/run").assertExit(1, "not in .ci/expected-skips");
        run(Map.of("SILENT", "acceptance *"), ".ci/run").assertExit(1, "Maven has reported no test");
        run(Map.of("SLOW", "quick Second*", "UITTO_STEP_LIMIT", "2s"), ".ci/run")
                .assertExit(1, "The time limit of 2s");
    }

    @Test
    void allContinuesWithTheSameSeedsWhereItWasStoppedAndStartsAgainAfterAPass() throws Exception {
        run(Map.of("SLOW", "long Second*", "FAILING", "mutantsB First*", "UITTO_STEP_LIMIT", "5s"), ".ci/all")
                .assertExit(1, "Run .ci/all again");
        List<String> first = calls();
        String offset = first.getFirst().substring("pools FirstTest ".length());

        run(Map.of(), ".ci/all").assertExit(0, "All steps have passed");
        assertEquals(List.of("long SecondTest " + offset, "mutantsB FirstTest", "mutantsB SecondTest"), calls());

        run(Map.of(), ".ci/all").assertExit(0, "All steps have passed");
        assertEquals(first.size(), calls().size());
        assertFalse(calls().contains(first.getFirst()), "The seeds must be new");
    }

    @Test
    void theMutantsFailUnlessTheirTestPasses() throws Exception {
        run(Map.of(), ".ci/mutants C1 D2").assertExit(0, "The step mutants");
        run(Map.of("FAILING", "*"), ".ci/mutants C1 D2").assertExit(1, "-Duitto.mutations=C1,D2");
        run(Map.of("SILENT", "*"), ".ci/mutants").assertExit(1, "-Duitto.mutations=all");
    }
}
