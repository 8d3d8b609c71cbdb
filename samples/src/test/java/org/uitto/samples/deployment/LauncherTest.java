package org.uitto.samples.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code config/uitto-java} with a script in place of the JVM. {@link TrainingTest} uses a real one. */
@Timeout(60)
class LauncherTest {
    private static final Path LAUNCHER = Path.of("../config/uitto-java").toAbsolutePath();

    private record Result(int exitCode, String output) {}

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void install() throws IOException {
        Files.writeString(folder.resolve("my app.jar"), "version 1");
        script("bin/nproc", "echo ${CORES:-2}");
        script("jdk/bin/java", """
                case "$*" in
                    -fullversion) echo "openjdk full version \\"$VERSION\\"" >&2 ;;
                    *" -cp "*)
                        echo "training with [${JDK_JAVA_OPTIONS:-}] $*" >> trainings
                        for word; do
                            case $word in -XX:AOTCacheOutput=*) echo classes > "${word#*=}" ;; esac
                        done
                        echo the end of the training
                        exit "${TRAINING_EXIT:-0}" ;;
                    *)
                        printf '%s\\n' "pid $$" "$@"
                        while [ -n "${AWAIT:-}" ] && ! ls $AWAIT > /dev/null 2>&1; do sleep 0.02; done
                        exit 7 ;;
                esac
                """);
        environment.put("JAVA_HOME", folder.resolve("jdk").toString());
        environment.put("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("UITTO_CACHE", "my cache");
        environment.put("UITTO_TRAINING_DELAY", "invalid"); // Ends the background process at once.
        environment.put("VERSION", "25.0.1+8");
    }

    private void script(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, "#!/bin/sh\n" + text).toFile().setExecutable(true));
    }

    private Result launch(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(LAUNCHER.toString()), Stream.of(arguments))
                        .toList())
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output.replace("pid " + process.pid() + "\n", "same process\n"));
    }

    private Result train() throws IOException, InterruptedException {
        return launch("--train", "-jar", "my app.jar");
    }

    /** Starts a node, and returns the JVM's arguments, one per line. */
    private String start() throws IOException, InterruptedException {
        Result result = launch("-Xmx1g", "-jar", "my app.jar", "node", "two words");
        assertEquals(7, result.exitCode(), result.output());
        assertTrue(result.output().startsWith("same process\n"), result.output());
        assertTrue(result.output().endsWith("-Xmx1g\n-jar\nmy app.jar\nnode\ntwo words\n"), result.output());
        return result.output();
    }

    private List<String> cached() throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("my cache"))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> String.valueOf(file.getFileName()).replaceAll("\\d+", "N"))
                    .toList();
        }
    }

    @Test
    void trainsAndStartsWithTheSameObjectLayout() throws Exception {
        assertEquals(0, train().exitCode());

        assertTrue(start().contains("\n-XX:AOTCache=my cache/node-"));
        assertEquals(List.of("node-N.cache"), cached());
        for (String option : List.of("-XX:+UseCompactObjectHeaders", "--sun-misc-unsafe-memory-access=allow")) {
            assertTrue(start().contains(option), option);
            assertTrue(Files.readString(folder.resolve("trainings")).contains(option), option);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.0_452-b09", "17.0.15+6", "24+36"})
    void refusesAnOlderJdk(String version) throws Exception {
        environment.put("VERSION", version);

        Result result = launch("-jar", "my app.jar");

        assertEquals(3, result.exitCode());
        assertTrue(result.output().contains(version + "\". Install JDK 25 or later"), result.output());
    }

    @Test
    void ignoresTheCacheOfAnotherJdk() throws Exception {
        train();

        environment.put("VERSION", "25.0.2+10");

        assertFalse(start().contains("my cache"));
    }

    @Test
    void ignoresTheCacheOfAnotherJarWithTheSameSizeAndDate() throws Exception {
        Path jar = folder.resolve("my app.jar");
        FileTime date = Files.getLastModifiedTime(jar);
        train();

        Files.setLastModifiedTime(Files.writeString(jar, "version 2"), date);

        assertFalse(start().contains("my cache"));
    }

    @Test
    void addsTheSmallMachineOptionsOnlyOnFewCores() throws Exception {
        assertTrue(start().contains("/config/small-machine.options\n"));

        environment.put("CORES", "5");

        assertFalse(start().contains("small-machine.options"));
    }

    @Test
    void startsANodeThatCannotWriteTheCache() throws Exception {
        environment.put("UITTO_CACHE", "my app.jar/cache");
        environment.put("UITTO_TRAINING_DELAY", "0");

        assertFalse(start().contains("AOTCache"));
        assertEquals(3, train().exitCode(), "an explicit training run reports it");
    }

    @Test
    void trainsInTheBackgroundWithoutTheNodesOptions() throws Exception {
        script("bin/awk", "echo 9999999"); // Reports enough disk space and memory.
        environment.put("UITTO_TRAINING_DELAY", "0");
        environment.put("UITTO_TRAINING", "com.example.Training quick");
        environment.put("JDK_JAVA_OPTIONS", "-Duitto.journal.directory=/data");
        environment.put("AWAIT", "*/node-*.cache");

        String first = start();
        // The training run removes its directory.
        await().until(() -> folder.resolve("my cache").toFile().list().length <= 1);

        assertNotEquals(first, start());
        List<String> trainings = Files.readAllLines(folder.resolve("trainings"));
        assertEquals(1, trainings.size());
        assertTrue(trainings.getFirst().startsWith("training with [] "), trainings.getFirst());
        assertTrue(trainings.getFirst().endsWith(" -cp my app.jar com.example.Training quick"), trainings.getFirst());
        assertFalse(trainings.getFirst().contains("-Xmx1g"));
    }

    @Test
    void discardsTheCacheOfAFailedTrainingRun() throws Exception {
        environment.put("TRAINING_EXIT", "1");

        Result result = train();

        assertEquals(1, result.exitCode());
        assertTrue(result.output().endsWith("the end of the training\n"), result.output());
        assertEquals(List.of("log"), cached());
        assertFalse(start().contains("my cache"));
    }

    @Test
    void explainsWrongUse() throws Exception {
        assertEquals(
                new Result(2, "uitto-java: -jar is missing. Use: uitto-java [JVM OPTION...] -jar JAR [ARGUMENT...]\n"),
                launch("node"));
        assertEquals(new Result(3, "uitto-java: cannot read other.jar.\n"), launch("-jar", "other.jar"));
        assertEquals(2, launch("--train", "-jar", "my app.jar", "node").exitCode());

        environment.put("JAVA_HOME", folder.toString());

        assertTrue(train().output().contains("set JAVA_HOME"));
    }
}
