package org.uitto.samples.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;

/** Tests the {@code train} command, and {@code config/uitto-java} with the JVM that runs the tests. */
class TrainingTest {
    private static final String JAVA_HOME = System.getProperty("java.home");

    @TempDir
    private Path folder;

    /** An application with its own training run. */
    public static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            System.out.println("started " + arguments[0]);
        }
    }

    private String run(int exitCode, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", JAVA_HOME);
        builder.environment().put("UITTO_CACHE", folder.resolve("cache").toString());
        builder.environment().put("UITTO_TRAINING", Application.class.getName() + " training");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(exitCode, process.waitFor(), output);
        return output;
    }

    private String train(int exitCode, String option) throws IOException, InterruptedException {
        return run(
                exitCode,
                JAVA_HOME + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                option,
                "-cp",
                LocalCluster.OWN_CLASS_PATH,
                "org.uitto.samples.Main",
                "train",
                "--rounds",
                "1");
    }

    private String applicationJar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Application.class.getName());
        String entry = Application.class.getName().replace('.', '/') + ".class";
        Path jar = folder.resolve("application.jar");
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                var bytes = ClassLoader.getSystemResourceAsStream(entry)) {
            out.putNextEntry(new JarEntry(entry));
            bytes.transferTo(out);
        }
        return jar.toString();
    }

    @Tag("thorough")
    @Test
    void theJvmLoadsClassesFromTheCacheUnlessItIsCorrupt() throws Exception {
        String jar = applicationJar();
        String[] start = {"../config/uitto-java", "-Xlog:class+load", "-jar", jar, "node"};
        String fromCache = Application.class.getName() + " source: shared objects file";

        String created = run(0, "../config/uitto-java", "--train", "-jar", jar);

        assertTrue(run(0, start).contains(fromCache));
        assertTrue(
                run(1, "../config/uitto-java", "-XX:+Misspelled", "-jar", jar).contains("Unrecognized VM option"));

        Path cache = Path.of(created.strip().substring("Created ".length()));
        byte[] bytes = Files.readAllBytes(cache);
        for (int i = bytes.length / 4; i < bytes.length; i += 64) {
            bytes[i] ^= 1;
        }
        Files.delete(cache);
        Files.write(cache, bytes);
        String output = run(0, start);

        assertTrue(output.contains("started node"));
        assertFalse(output.contains(fromCache));
    }

    @Tag("long")
    @Test
    void trainingSendsItsCommandsAndRemovesItsData() throws Exception {
        String output = train(0, "-Djava.io.tmpdir=" + folder);

        assertTrue(output.endsWith("Training finished after 38850 commands.\n"), output);
        assertEquals(List.of(), List.of(folder.toFile().list()));
    }

    @Tag("thorough")
    @Test
    void trainingRefusesPropertiesThatCouldNameRealData() throws Exception {
        String output = train(3, "-Duitto.journal.directory=" + folder);

        assertTrue(output.contains("the system properties uitto.journal.directory would apply"), output);
        assertEquals(List.of(), List.of(folder.toFile().list()));
    }
}
