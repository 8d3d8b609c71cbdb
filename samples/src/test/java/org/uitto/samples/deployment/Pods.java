package org.uitto.samples.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.nemesis.Namespaces;
import org.uitto.samples.Certificates;

/**
 * Simulates the pods of the manifest as processes, each on its own host and with the DNS name that Kubernetes would
 * give it. A pod's paths are mapped below its own folder; everything else is taken unchanged from the manifest and the
 * Containerfile.
 */
final class Pods implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private record Pod(String host, Process process) {}

    private final Manifest manifest = Manifest.read();
    private final Containerfile image = Containerfile.read();
    private final Namespaces hosts;
    private final Path folder;
    private final Map<String, Pod> running = new TreeMap<>();

    Pods(Namespaces hosts, Path folder) {
        this.hosts = hosts;
        this.folder = folder;
    }

    /** Starts {@code pod} on {@code host} and points its name there. Its volume keeps its earlier contents. */
    void start(String pod, String host) throws IOException, InterruptedException {
        Path root = folder.resolve(pod);
        if (!Files.exists(root)) {
            prepare(root);
        }
        List<String> command = new ArrayList<>(image.command());
        command.add("--end-with-parent");
        Process process = process(pod, host, command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(outputOf(pod).toFile()))
                .start();
        running.put(pod, new Pod(host, process));
        writeNames();
    }

    private void prepare(Path root) throws IOException, InterruptedException {
        String secret = manifest.container().at("/volumeMounts/2/mountPath").asText();
        Path keys = Certificates.create(folder.resolve("tls"), "node");
        String mounted = manifest.container().at("/volumeMounts/0/mountPath").asText();
        Files.createDirectories(below(root, mounted));
        List<String> command = image.command();
        Path settings = Files.createDirectories(
                below(root, command.get(command.indexOf("--config") + 1)).getParent());
        for (Map.Entry<String, String> file : manifest.settings().entrySet()) {
            Files.writeString(
                    settings.resolve(file.getKey()),
                    file.getValue()
                            .replace("\"" + mounted, "\"" + below(root, mounted))
                            .replace("\"" + secret, "\"" + keys));
        }
        Path jar = below(root, command.get(command.indexOf("-jar") + 1));
        Files.createDirectories(jar.getParent());
        writeJar(jar);
        Files.copy(
                Path.of("../config/uitto-java"),
                below(root, command.getFirst()),
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
    }

    private static Path below(Path root, String path) {
        return root.resolve(path.substring(1));
    }

    /** Writes a jar that runs the classes on this test's class path. */
    private static void writeJar(Path jar) throws IOException {
        java.util.jar.Manifest contents = new java.util.jar.Manifest();
        Attributes attributes = contents.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, "org.uitto.samples.Main");
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(LocalCluster.OWN_CLASS_PATH.split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(Collectors.joining(" ")));
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream written = new JarOutputStream(file, contents)) {
            written.finish();
        }
    }

    private ProcessBuilder process(String pod, String host, List<String> command) {
        List<String> line = new ArrayList<>(hosts.launcher(host));
        for (String word : command) {
            line.add(word.startsWith("/") ? below(folder.resolve(pod), word).toString() : word);
        }
        ProcessBuilder builder = new ProcessBuilder(line);
        Map<String, String> environment = builder.environment();
        environment.putAll(image.environment());
        environment.put("POD_NAME", pod);
        environment.put("UITTO_TLS_PASSWORD", Certificates.PASSWORD);
        environment.put("UITTO_CACHE", "off"); // The image's cache is created when the image is built.
        environment.merge(
                "PATH",
                Path.of(System.getProperty("java.home"), "bin").toString(),
                (inherited, java) -> java + File.pathSeparator + inherited);
        environment.put(
                "JDK_JAVA_OPTIONS",
                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djdk.net.hosts.file=" + folder.resolve("hosts"));
        return builder;
    }

    private Path outputOf(String pod) {
        return folder.resolve(pod + ".out");
    }

    /** Writes the hosts file that stands in for the cluster's DNS. */
    private void writeNames() throws IOException {
        String domain =
                "." + manifest.resource("StatefulSet").at("/spec/serviceName").asText();
        List<String> lines = running.entrySet().stream()
                .map(pod -> hosts.hostOf(pod.getValue().host()) + " " + pod.getKey() + domain)
                .toList();
        Path written = Files.write(folder.resolve("hosts.new"), lines);
        Files.move(
                written, folder.resolve("hosts"), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    private Pod at(String name) {
        return Objects.requireNonNull(running.get(name), name);
    }

    /** Stops {@code pod} gracefully, as Kubernetes does. */
    void stop(String pod) {
        Process process = at(pod).process();
        process.toHandle()
                .destroy(); // Process.destroy() would also close standard input, which halts the node at once.
        process.onExit().join();
    }

    /** Kills {@code pod}, as a machine failure would. */
    void kill(String pod) {
        at(pod).process().destroyForcibly().onExit().join();
    }

    /** Waits until the readiness probe of {@code pod} succeeds. */
    void awaitReady(String pod) throws InterruptedException {
        String path = manifest.container().at("/readinessProbe/httpGet/path").asText();
        int port = manifest.container().at("/ports/1/containerPort").asInt();
        URI probe = URI.create("http://" + hosts.hostOf(at(pod).host()) + ":" + port + path);
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .timeoutMessage(() -> pod + " is not ready" + allOutput())
                .until(() -> isReady(probe));
    }

    private static boolean isReady(URI probe) throws InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(probe).timeout(Duration.ofSeconds(3)).build();
        try {
            return HttpClient.newHttpClient()
                            .send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        } catch (IOException _) {
            return false;
        }
    }

    /** Runs {@code command} in {@code pod}, as {@code kubectl exec} does, and returns its output. */
    String run(String pod, String command) throws IOException, InterruptedException {
        Path errors = folder.resolve("errors");
        Process process = process(pod, at(pod).host(), List.of(command.split(" ", -1)))
                .redirectError(errors.toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int exitCode = process.waitFor();
        assertEquals(0, exitCode, () -> command + ": " + output + allOutput());
        return output.strip();
    }

    private String allOutput() {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                text.append("\n--- ").append(file.getFileName()).append('\n').append(Files.readString(file));
            }
        } catch (IOException e) {
            text.append(e);
        }
        return text.toString();
    }

    @Override
    public void close() {
        running.values().forEach(pod -> pod.process().destroyForcibly().onExit().join());
        hosts.close();
    }
}
