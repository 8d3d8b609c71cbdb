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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.docs.Block;
import org.uitto.tools.cli.OperatorCommand;
import picocli.CommandLine;

/** The operator CLI and its launcher script. */
class OperateTest {
    private static final Path SCRIPT = Path.of("..", "config", "uitto").toAbsolutePath();

    @TempDir
    private Path folder;

    private record CommandResult(int exitCode, String text) {}

    private CommandResult uitto(Path script, String jar, String... command) throws Exception {
        return uitto(System.getProperty("java.home"), script, jar, command);
    }

    private CommandResult uitto(String javaHome, Path script, String jar, String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(script.toString()), Stream.of(command))
                        .toList())
                .redirectErrorStream(true);
        builder.environment().putAll(Map.of("UITTO_JAR", jar, "XDG_CACHE_HOME", folder.toString()));
        builder.environment().put("JAVA_HOME", javaHome);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(process.waitFor(), output);
    }

    /** Creates a jar whose manifest has the class path of this process. */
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
    void hasOnlyApplicationIndependentCommands() {
        CommandLine line = new OperatorCommand().parser();

        assertEquals(
                Set.of(
                        "status",
                        "groups",
                        "top",
                        "console",
                        "transfer",
                        "snapshot",
                        "messages",
                        "erase",
                        "retire",
                        "unique",
                        "rebuild",
                        "entity",
                        "count",
                        "ids",
                        "query",
                        "export",
                        "sql",
                        "load",
                        "members",
                        "split",
                        "move",
                        "balance",
                        "nodes",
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
    void theSecurityPageStatesTheCertificateOfEachCommand() throws IOException {
        String page = Files.readString(Path.of("../docs/operate/security.md"));
        String table = page.substring(page.indexOf("| Request | Required certificate |"))
                .split("\n\n", 2)[0];

        assertEquals(
                List.of(),
                new OperatorCommand()
                        .parser().getSubcommands().keySet().stream()
                                .filter(name -> !table.contains("`" + name + "`") && !table.contains("`" + name + " "))
                                .toList());
    }

    @Tag("thorough")
    @Test
    void theScriptPassesOnArgumentsOutputAndExitCode() throws Exception {
        String jar = jar();

        CommandResult help = uitto(SCRIPT, jar, "--help");
        CommandResult refused = uitto(SCRIPT, jar, "status", "--config", "no such file.conf");

        assertEquals(0, help.exitCode(), help::text);
        assertTrue(help.text().contains("your application's"), help::text);
        assertEquals(3, refused.exitCode(), refused::text);
        assertTrue(refused.text().contains("no such file.conf"), refused::text);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"config/uitto", "uitto-samples"})
    void theDocumentedCommandsInstallBashCompletion(String command) throws Exception {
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
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, process.waitFor(), output);
        assertTrue(output.startsWith("complete -o default -F _complete_uitto"), output);
    }

    /**
     * Creates a fake JVM that records its first argument and runs the shell command {@code archiving} instead of
     * writing an ahead-of-time cache.
     */
    private String fakeJava(String archiving) throws IOException {
        Path java = Files.createDirectories(folder.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                [ "$1" != -fullversion ] || exec echo 'openjdk full version "25+36"'
                echo "$1" >> "%s"
                case "$1" in *AOTCacheOutput*) archive=${1#*=}; %s; esac
                echo "all is well"
                """.formatted(folder.resolve("calls"), archiving));
        assertTrue(java.toFile().setExecutable(true));
        return folder.resolve("jdk").toString();
    }

    private String callsOf(String javaHome) throws Exception {
        String jar = jar();
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    new CommandResult(0, "all is well\n"),
                    uitto(javaHome, SCRIPT, jar, "status", "--config", "client.conf"));
        }
        return Files.readString(folder.resolve("calls")).replaceAll("(?m)=.*", "");
    }

    @Test
    void theFirstStatusCreatesAnAotCacheForLaterRuns() throws Exception {
        assertEquals("""
                -XX:+UseSerialGC
                -XX:AOTCacheOutput
                -XX:AOTCache
                """, callsOf(fakeJava("echo learnt > \"$archive\"")));
    }

    @Test
    void statusWorksWhenTheAotCacheCannotBeWritten() throws Exception {
        assertEquals("""
                -XX:+UseSerialGC
                -XX:AOTCacheOutput
                -XX:+UseSerialGC
                """, callsOf(fakeJava("echo half > \"$archive\"; echo disk full; exit 1")));
        try (Stream<Path> kept = Files.list(folder.resolve("uitto"))) {
            assertEquals(List.of(0L), kept.map(file -> file.toFile().length()).toList());
        }
    }

    @Test
    void theScriptReportsAMissingJar() throws Exception {
        Path alone = Files.copy(SCRIPT, folder.resolve("uitto"), StandardCopyOption.COPY_ATTRIBUTES);

        CommandResult output = uitto(alone, "", "status");

        assertEquals(3, output.exitCode());
        assertTrue(output.text().contains("UITTO_JAR"), output::text);
        assertEquals(List.of("uitto"), List.of(folder.toFile().list()));
    }
}
