package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.docs.Block;
import org.uitto.tools.cli.OperatorCommand;
import picocli.CommandLine;

/** The operator's own command line, and the script that starts it. */
class OperateTest {
    private static final Path SCRIPT = Path.of("..", "config", "uitto").toAbsolutePath();

    @TempDir
    private Path folder;

    private record Said(int exitCode, String text) {}

    private Said uitto(Path script, String jar, String... command) throws Exception {
        return uitto(System.getProperty("java.home"), script, jar, command);
    }

    private Said uitto(String javaHome, Path script, String jar, String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(script.toString()), Stream.of(command))
                        .toList())
                .redirectErrorStream(true);
        builder.environment().putAll(Map.of("UITTO_JAR", jar, "XDG_CACHE_HOME", folder.toString()));
        builder.environment().put("JAVA_HOME", javaHome);
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Said(process.waitFor(), said);
    }

    /** A jar that names the class path of this process. */
    private String jar() throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        String classPath = Arrays.stream(LocalCluster.OWN_CLASS_PATH.split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "org.uitto.samples.Main");
        Path jar = folder.resolve("uitto-samples.jar");
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream written = new JarOutputStream(file, manifest)) {
            written.finish();
        }
        return jar.toString();
    }

    @Test
    void hasTheCommandsThatDoForEveryCluster() {
        CommandLine line = new OperatorCommand().parser();

        assertEquals(
                Set.of(
                        "status",
                        "groups",
                        "top",
                        "transfer",
                        "snapshot",
                        "members",
                        "balance",
                        "upgrade",
                        "backup",
                        "restore",
                        "recover",
                        "journal",
                        "completion"),
                line.getSubcommands().keySet());
        StringWriter out = new StringWriter();
        assertEquals(0, line.setOut(new PrintWriter(out, true)).execute("members", "list", "--help"));
        assertTrue(out.toString().contains("Usage: uitto members list"), out::toString);
    }

    @Test
    void theScriptHandsOnWhatItIsToldAndWhatComesBack() throws Exception {
        String jar = jar();

        Said help = uitto(SCRIPT, jar, "--help");
        Said refused = uitto(SCRIPT, jar, "status", "--config", "no such file.conf");

        assertEquals(0, help.exitCode(), help::text);
        assertTrue(help.text().contains("your application's"), help::text);
        assertEquals(3, refused.exitCode(), refused::text);
        assertTrue(refused.text().contains("no such file.conf"), refused::text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"config/uitto", "uitto-samples"})
    void theLinesOfThePageHaveBashCompleteCommands(String command) throws Exception {
        Path jar = Path.of(jar());
        Files.createDirectories(folder.resolve("samples/target"));
        Files.move(jar, folder.resolve("samples/target/uitto-samples.jar"));
        Files.createDirectory(folder.resolve("config"));
        Files.copy(SCRIPT, folder.resolve("config/uitto"), StandardCopyOption.COPY_ATTRIBUTES);
        String lines = Block.with("docs/reference/cli.md", "source <(" + command + " completion)")
                .text();

        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        "-c",
                        lines + "\ncomplete -p " + Path.of(command).getFileName())
                .directory(folder.toFile())
                .redirectErrorStream(true);
        Path java = Path.of(System.getProperty("java.home"));
        builder.environment().put("JAVA_HOME", java.toString());
        builder.environment().merge("PATH", java.resolve("bin") + File.pathSeparator, (path, own) -> own + path);
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, process.waitFor(), said);
        assertTrue(said.startsWith("complete -o default -F _complete_uitto"), said);
    }

    /** A JVM that notes how it is called, and archives classes as {@code archiving} does: a line for the shell. */
    private String pretendedJava(String archiving) throws IOException {
        Path java = Files.createDirectories(folder.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                echo "$1" >> "%s"
                case "$1" in *ArchiveClassesAtExit*) archive=${1#*=}; %s; esac
                echo "all is well"
                """.formatted(folder.resolve("calls"), archiving));
        assertTrue(java.toFile().setExecutable(true));
        return folder.resolve("jdk").toString();
    }

    private String callsOf(String javaHome) throws Exception {
        String jar = jar();
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    new Said(0, "all is well\n"), uitto(javaHome, SCRIPT, jar, "status", "--config", "client.conf"));
        }
        return Files.readString(folder.resolve("calls")).replaceAll("(?m)=.*", "");
    }

    @Test
    void theFirstStatusHasTheJvmLearnForTheNext() throws Exception {
        assertEquals("""
                -XX:+UseSerialGC
                -XX:ArchiveClassesAtExit
                -XX:SharedArchiveFile
                """, callsOf(pretendedJava("echo learnt > \"$archive\"")));
    }

    @Test
    void aStatusIsNoWorseWhereTheJvmCannotLearn() throws Exception {
        assertEquals("""
                -XX:+UseSerialGC
                -XX:ArchiveClassesAtExit
                -XX:+UseSerialGC
                """, callsOf(pretendedJava("echo half > \"$archive\"; echo disk full; exit 1")));
        try (Stream<Path> kept = Files.list(folder.resolve("uitto"))) {
            assertEquals(List.of(0L), kept.map(file -> file.toFile().length()).toList());
        }
    }

    @Test
    void withoutItsJarTheScriptSaysWhereItLooks() throws Exception {
        Path alone = Files.copy(SCRIPT, folder.resolve("uitto"), StandardCopyOption.COPY_ATTRIBUTES);

        Said said = uitto(alone, "", "status");

        assertEquals(3, said.exitCode());
        assertTrue(said.text().contains("UITTO_JAR"), said::text);
        assertEquals(List.of("uitto"), List.of(folder.toFile().list()));
    }
}
