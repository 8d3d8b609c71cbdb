package org.uitto.samples.tickets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Sends requests to the service, and runs its executable jar. */
final class Tickets {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    static final Path JAR = Path.of("target/tickets.jar").toAbsolutePath();

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private Tickets() {}

    static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInSameThread().dontCatchUncaughtExceptions();
    }

    /** Returns the status and the body of the response, or the exception if there is none. */
    static String request(int port, String method, String path, String key) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("Idempotency-Key", key)
                .timeout(TIMEOUT)
                .build();
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException e) {
            return e.toString();
        }
    }

    static String get(int port, String path) throws InterruptedException {
        return request(port, "GET", path, "none");
    }

    static void awaitReady(int port) {
        await().until(() -> get(port, "/actuator/health/readiness"), response -> response.startsWith("200"));
    }

    /** Builds the jar of an earlier release in {@code folder}. It has no view. */
    static Path releaseWithoutTheView(Path folder) throws IOException {
        String name = "org/uitto/samples/tickets/TicketsApplication";
        String source = Files.readString(Path.of("src/main/java", name + ".java"));
        Path changed = Files.writeString(
                folder.resolve("TicketsApplication.java"), source.replace(".withViews(Show.ON_SALE)", ""));
        String[] arguments = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", folder.toString(), changed.toString()
        };
        assertEquals(0, ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments));
        Path jar = Files.copy(JAR, folder.resolve("earlier.jar"));
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Path entry = entries.getPath("BOOT-INF/classes", name + ".class");
            Files.write(entry, Files.readAllBytes(folder.resolve(name + ".class")));
        }
        return jar;
    }

    static ProcessBuilder jar(Path jar, Path folder, Map<String, String> variables, String... arguments) {
        return java(List.of("-jar", jar.toString()), folder, variables, arguments);
    }

    static ProcessBuilder java(List<String> program, Path folder, Map<String, String> variables, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        command.addAll(program);
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().putAll(variables);
        return builder;
    }

    /** Runs the jar to its end, and returns its exit code, its standard output and its standard error. */
    static String run(Path folder, Map<String, String> variables, String... arguments)
            throws IOException, InterruptedException {
        Path out = folder.resolve("out.txt");
        Path err = folder.resolve("err.txt");
        Process process = jar(JAR, folder, variables, arguments)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "The command does not end");
            return process.exitValue() + " " + Files.readString(out) + Files.readString(err);
        } finally {
            process.destroyForcibly();
        }
    }
}
