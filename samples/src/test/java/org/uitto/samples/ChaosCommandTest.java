package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A short run of the chaos command, with the faults that need no privileges. */
@Tag("thorough")
@Timeout(600)
class ChaosCommandTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void passesAllChecksUnderKillsAndPauses(@TempDir Path folder) throws IOException {
        Path history = folder.resolve("history.ndjson");
        Path report = folder.resolve("report.html");

        CommandRun run = CommandRun.of(
                "chaos",
                "--minutes",
                "0.3",
                "--nemesis",
                "kill,pause",
                "--seed",
                "5",
                "--json",
                "--history",
                history.toString(),
                "--report",
                report.toString());

        assertEquals(0, run.exitCode(), run.err());
        JsonNode verdict = JSON.readTree(run.out());
        assertTrue(verdict.get("ok").asBoolean(), run.out());
        assertTrue(verdict.get("acknowledged").asInt() > 0, run.out());
        assertTrue(verdict.get("faults").size() > 0, run.out());
        assertEquals(6, verdict.get("checks").size(), run.out());
        assertEquals("commands keep their order", verdict.at("/checks/5/name").asText(), run.out());
        List<String> lines = Files.readAllLines(history);
        assertTrue(lines.size() > 100, () -> lines.size() + " operations");
        for (String line : lines) {
            assertTrue(JSON.readTree(line).has("status"), line);
        }
        String page = Files.readString(report);
        assertTrue(page.contains("No violation") && page.contains("<svg"), page);
        assertTrue(!page.contains("{faults}") && !page.contains("{timeline}"), page);
    }

    @Tag("long")
    @Test
    void passesAllChecksWithTheDiskStoreAndTls() throws IOException {
        CommandRun run = CommandRun.of(
                "chaos",
                "--disk-store",
                "--tls",
                "--minutes",
                "0.5",
                "--nemesis",
                "kill,full-disk,dropped-connections",
                "--json");

        assertEquals(0, run.exitCode(), run.err());
        assertTrue(JSON.readTree(run.out()).get("longest_recovery_ms").asLong() > 0, run.out());
    }

    @Tag("long")
    @Test
    void passesAllChecksWithEtcdClients() throws IOException {
        CommandRun run =
                CommandRun.of("chaos", "--etcd", "--minutes", "0.2", "--nemesis", "kill", "--seed", "7", "--json");

        assertEquals(0, run.exitCode(), run.err());
        JsonNode checks = JSON.readTree(run.out()).get("checks");
        assertEquals("watches are complete", checks.get(5).get("name").asText(), run.out());
    }

    @Test
    void passesAllChecksWithRedisClients() throws IOException {
        CommandRun run =
                CommandRun.of("chaos", "--redis", "--minutes", "0.2", "--nemesis", "kill", "--seed", "7", "--json");

        assertEquals(0, run.exitCode(), run.err());
        JsonNode queue = JSON.readTree(run.out()).get("checks").get(5);
        assertEquals("queue is exact", queue.get("name").asText(), run.out());
        assertTrue(queue.get("detail").asText().matches("added=[1-9].*"), run.out());
    }
}
