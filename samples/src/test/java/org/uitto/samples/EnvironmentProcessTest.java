package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.tools.server.LoopbackPorts;

/** Real processes that are configured from environment variables alone. */
@Tag("thorough")
@Timeout(600)
class EnvironmentProcessTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String web = "127.0.0.1:" + LoopbackPorts.one();
    private final Map<String, String> environment = Map.of(
            "UITTO_NODE", "a",
            "UITTO_MEMBERS", "a=127.0.0.1:" + LoopbackPorts.one(),
            "UITTO_WEB_ADDRESSES", "a=" + web,
            "UITTO_RAFT_LOG_LEVEL", "INFO",
            "UITTO_SETTINGS", "uitto.journal { segment-size = 16 MiB, reserve = 1 MiB }");
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    private Process start(String... arguments) throws IOException {
        Files.createDirectories(folder.resolve("data/a"));
        List<String> command = TestJvm.command(Main.class.getName());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(arguments[0] + ".out").toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private String outputOf(String command) throws IOException {
        return Files.readString(folder.resolve(command + ".out"));
    }

    private void await(String command, Callable<Boolean> condition) {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() -> assertTrue(condition.call(), outputOf(command)));
    }

    private boolean serves(HttpClient client, String path) throws InterruptedException {
        try {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://" + web + path)).build();
            return client.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException _) {
            return false; // Not listening yet.
        }
    }

    @Test
    void aNodeAndItsClientNeedNoFileAndLogLinesHaveADate() throws Exception {
        start("node");
        await("node", () -> outputOf("node").contains("became leader of group counter"));

        assertEquals(0, start("counter", "add", "5", "--timeout", "120").waitFor());
        assertEquals("5", outputOf("counter").strip());
        assertTrue(Files.isDirectory(folder.resolve("data/a/journal")));
        assertTrue(Pattern.compile("(?m)^\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}\\S+ INFO ")
                .matcher(outputOf("node"))
                .find());
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "redis"})
    void aServiceHasMetricsAndHealthChecks(String service) throws Exception {
        start(service, "--port", "0");

        HttpClient client = HttpClient.newHttpClient();
        for (String path : List.of("/live", "/ready", "/metrics")) {
            await(service, () -> serves(client, path));
        }
    }
}
