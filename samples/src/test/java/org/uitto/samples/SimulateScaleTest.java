package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The output and the options of {@code simulate --scale}. */
class SimulateScaleTest {
    @Tag("thorough")
    @Test
    void printsItsFiguresAsTextOrJson() throws IOException {
        CommandRun text = CommandRun.of("simulate", "--scale", "--nodes", "3", "--groups", "4");
        CommandRun json = CommandRun.of("simulate", "--scale", "--nodes", "3", "--groups", "4", "--json");

        assertEquals(0, text.exitCode(), text.err());
        JsonNode report = new ObjectMapper().readTree(json.out());
        assertEquals(3, report.get("added").get("replica_moves").asInt(), json.out());
        assertTrue(text.out().contains("Idle node: sends " + report.get("idle_messages") + " messages/s"), text.out());
    }

    @Test
    void refusesInvalidOptions() {
        assertRefused("Use 3 to 1000 nodes", "simulate", "--scale", "--nodes", "2");
        assertRefused("at least one group per node", "simulate", "--scale", "--groups", "0");
        assertRefused("--scale is a single run", "simulate", "--scale", "--entities");
        assertRefused("--scale", "simulate", "--nodes", "5");
    }

    private static void assertRefused(String message, String... arguments) {
        CommandRun run = CommandRun.of(arguments);

        assertEquals(2, run.exitCode(), run.err());
        assertTrue(run.err().contains(message), run.err());
    }
}
