package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.samples.ReleasedJar;

/** The samples of release 0.1 and their tests compile unchanged against this version, and the tests pass. */
@Tag("long")
@Timeout(300)
class ReleasedSourcesTest {
    @TempDir
    private static Path folder = Path.of("");

    private static Path sources = Path.of("");

    @BeforeAll
    static void compileMainAndTests() throws IOException {
        sources = Path.of(ReleasedJar.path()).resolveSibling("../src").normalize();
        assumeTrue(
                Files.isDirectory(sources),
                "The jar of version 0.1 is not in a checkout: " + sources + " does not exist");
        compiled("test", compiled("main"));
    }

    /** The libraries of this version and what they depend on, without its samples. */
    private static Stream<String> libraries() {
        return Arrays.stream(System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("samples"));
    }

    private static String classPath(Stream<Path> own) {
        return Stream.concat(own.map(Path::toString), libraries()).collect(Collectors.joining(File.pathSeparator));
    }

    private static Path compiled(String part, Path... others) throws IOException {
        Path classes = folder.resolve(part);
        List<String> arguments = new ArrayList<>(
                List.of("-nowarn", "-proc:none", "-cp", classPath(Stream.of(others)), "-d", classes.toString()));
        try (Stream<Path> files = Files.walk(sources.resolve(part + "/java"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        assertEquals(
                0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)), part);
        return classes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"counter.CounterTest", "chat.RoomTest", "chat.RoomStateTest"})
    void theTestsOfItsSamplesPass(String test) throws IOException, InterruptedException {
        Path main = folder.resolve("main");
        Path tests = folder.resolve("test");
        Path output = folder.resolve("output");

        Process run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home", ""), "bin", "java")
                                .toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath(Stream.of(tests, main, sources.resolve("main/resources"), TestRunner.classes())),
                        TestRunner.class.getName(),
                        "org.uitto.samples." + test)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();

        assertEquals(0, run.waitFor(), Files.readString(output));
    }
}
