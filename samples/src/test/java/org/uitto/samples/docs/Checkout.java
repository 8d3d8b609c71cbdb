package org.uitto.samples.docs;

import static org.uitto.internal.testing.Waiting.await;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.TestJvm;
import org.uitto.tools.server.LoopbackPorts;

/**
 * A folder that looks like a built checkout, in which the documented commands run unchanged. The ports in
 * {@code config/} and in the commands are replaced by free ones, and are mapped back in the output.
 */
final class Checkout implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile("\\b73[56]\\d\\b");
    private static final Pattern NODE = Pattern.compile("config/node-(\\w)\\.conf");

    /** A Logback configuration that, once it exists, applies to newly started nodes. */
    static final String LOG_SETTINGS = "log-of-the-page.xml";

    private static final int LAST_LINES = 20;

    /** The notice that the JVM prints about options from the environment. */
    private static final Pattern JVM_NOTICE = Pattern.compile("(NOTE: )?Picked up \\w+: ");

    /** A class data sharing archive, which halves the startup work of later nodes. */
    private static final String ARCHIVE = "node.jsa";

    private final Path folder;
    private final Map<String, String> freePorts = new TreeMap<>();
    private final Map<String, Process> nodes = new TreeMap<>();

    /** The exit code and the output of a command. */
    record CommandResult(int exitCode, String text) {}

    /** Creates a fresh checkout in {@code folder}. */
    Checkout(Path folder) throws IOException {
        this.folder = folder;
        Files.createDirectories(folder.resolve("config"));
        try (Stream<Path> files = Files.list(Path.of("../config"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = folder.resolve("config").resolve(file.getFileName());
                Files.writeString(copy, withFreePorts(Files.readString(file)));
                if (Files.isExecutable(file) && !copy.toFile().setExecutable(true)) {
                    throw new IOException(copy + " can't be made executable");
                }
            }
        }
        Path jar = Files.createDirectories(folder.resolve("samples/target")).resolve("uitto-samples.jar");
        writeJar(jar);
        Files.createSymbolicLink(folder.resolve("uitto-samples.jar"), jar);
        createDataDirectories();
        writeArchive(jar);
    }

    /** Creates the archive by starting and stopping a node. */
    private void writeArchive(Path jar) {
        start("java -XX:ArchiveClassesAtExit=" + ARCHIVE + " -jar '" + jar + "' node --config config/node-a.conf");
        Process node = Objects.requireNonNull(nodes.get("a"));
        await().until(() -> logOf("a").contains("ready at ") || !node.isAlive());
        stop("a");
        run("rm -r data");
        createDataDirectories();
    }

    /** Creates the data directories of the example nodes, as the build does. */
    void createDataDirectories() {
        try {
            for (String node : List.of("a", "b", "c", "d")) {
                Files.createDirectories(folder.resolve("data").resolve(node));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Writes a jar that runs the classes on this test's class path. Class directories are packed into jars, because the
     * JVM archives only those, and only if the manifest names them by a relative path.
     */
    private void writeJar(Path jar) throws IOException {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        List<String> classPath = new ArrayList<>();
        for (String entry : LocalCluster.OWN_CLASS_PATH.split(File.pathSeparator, -1)) {
            Path packed = jar.resolveSibling("part" + classPath.size() + ".jar");
            if (Files.isDirectory(Path.of(entry))) {
                tool.run(
                        System.out,
                        System.err,
                        "--create",
                        "--no-compress",
                        "--file",
                        packed.toString(),
                        "-C",
                        entry,
                        ".");
            } else {
                Files.createSymbolicLink(packed, Path.of(entry).toAbsolutePath());
            }
            classPath.add(packed.getFileName().toString());
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "org.uitto.samples.Main");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", classPath));
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream written = new JarOutputStream(file, manifest)) {
            written.finish();
        }
    }

    private String withFreePorts(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> freePorts.computeIfAbsent(port.group(), _ -> {
                    String free;
                    do {
                        free = String.valueOf(LoopbackPorts.one());
                    } while (freePorts.containsValue(free));
                    return free;
                }));
    }

    private String withPortsOfThePages(String text) {
        String output = text;
        for (Map.Entry<String, String> port : freePorts.entrySet()) {
            output = output.replace(":" + port.getValue(), ":" + port.getKey());
        }
        return output;
    }

    /** A file of this folder. */
    Path file(String name) {
        return folder.resolve(name);
    }

    /** Adds lines of a page to a file. */
    void append(String file, String lines) {
        try {
            Files.writeString(
                    file(file),
                    "\n" + withFreePorts(lines) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command and waits for it to exit. */
    CommandResult run(String command) {
        try {
            Process process = shell(command).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String text = output.lines()
                    .filter(line -> !JVM_NOTICE.matcher(line).lookingAt())
                    .map(line -> line + "\n")
                    .collect(Collectors.joining());
            return new CommandResult(process.waitFor(), withPortsOfThePages(text));
        } catch (IOException e) {
            throw new UncheckedIOException(command, e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(command, e);
        }
    }

    private ProcessBuilder shell(String command) {
        String here = withFreePorts(command).replace("10.0.0.1", "127.0.0.1");
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-ec", here).directory(folder.toFile()).redirectErrorStream(true);
        Path java = Path.of(System.getProperty("java.home"));
        Map<String, String> environment = builder.environment();
        environment.put("JAVA_HOME", java.toString());
        environment.put("PATH", java.resolve("bin") + File.pathSeparator + environment.getOrDefault("PATH", ""));
        String withoutLauncher = command.contains("java -jar ")
                ? " " + TestJvm.ALLOW_UNSAFE + " -Xlog:disable -XX:SharedArchiveFile=\"" + file(ARCHIVE) + "\""
                : "";
        environment.put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC" + withoutLauncher);
        environment.put("XDG_CACHE_HOME", folder.resolve("cache").toString());
        environment.put("UITTO_TLS_PASSWORD", "of-this-test");
        environment.remove("UITTO_JAR");
        return builder;
    }

    /** Starts a node with a foreground command. The node also exits when this process does. */
    void start(String command) {
        Matcher node = NODE.matcher(command);
        if (!node.find()) {
            throw new IllegalArgumentException(command);
        }
        ProcessBuilder builder = shell("exec " + command + " --end-with-parent")
                .redirectOutput(
                        ProcessBuilder.Redirect.to(outputOf(node.group(1)).toFile()));
        builder.environment().put("UITTO_LOG_LEVEL", "INFO");
        if (Files.exists(file(LOG_SETTINGS))) {
            builder.environment()
                    .merge("JDK_JAVA_OPTIONS", " -Dlogback.configurationFile=" + LOG_SETTINGS, String::concat);
        }
        try {
            nodes.put(node.group(1), builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(command, e);
        }
    }

    private Path outputOf(String node) {
        return folder.resolve(node + ".out");
    }

    /** Returns the output of {@code node} since its last start. */
    String logOf(String node) {
        try {
            return Files.readString(outputOf(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the last lines of each node's output, for failure messages. */
    String lastOutput() {
        StringBuilder text = new StringBuilder();
        for (String node : nodes.keySet()) {
            List<String> lines = logOf(node).lines().toList();
            text.append("\n--- last output of node ").append(node).append('\n');
            text.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
        }
        return text.toString();
    }

    /** Kills a node with SIGKILL. */
    void kill(String node) {
        Process process = nodes.remove(node);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Stops a node with SIGTERM. */
    void stop(String node) {
        Process process = nodes.remove(node);
        if (process != null) {
            process.toHandle()
                    .destroy(); // Process.destroy() would also close standard input, which halts the node at once.
            process.onExit().join();
        }
    }

    @Override
    public void close() {
        for (String node : nodes.keySet().toArray(String[]::new)) {
            kill(node);
        }
    }
}
