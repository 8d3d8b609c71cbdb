package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Detection of invariant violations in the logs of nodes. */
class InvariantViolationsTest {
    @TempDir
    private Path folder;

    private Optional<String> violationLoggedBy(String node, String... lines) throws IOException {
        return InvariantViolations.loggedBy(node, Files.write(folder.resolve(node + ".out"), List.of(lines)));
    }

    @Test
    void reportsAViolationEvenAfterTheNodeRecovered() throws IOException {
        String halted =
                "10:00:00.000 ERROR RoleContext: Node a halted its replica of group kv: a rule failed: a: the leader b"
                        + " has another entry at 7 than this node (State Machine Safety). This is a bug in Uitto or a corrupt disk.";

        assertEquals(
                Optional.of("node a said: " + halted),
                violationLoggedBy("a", "node a: ready", halted, "node a: ready"));
    }

    @Test
    void reportsDivergenceEvenAfterItWasRepaired() throws IOException {
        String differed =
                "ERROR StateRepair: kv on node a: The state of this replica has diverged from the majority at index 7.";

        assertEquals(Optional.of("node a said: " + differed), violationLoggedBy("a", differed));
    }

    @Test
    void ignoresErrorsCausedByInjectedFaults() throws IOException {
        assertEquals(
                Optional.empty(),
                violationLoggedBy(
                        "a",
                        "ERROR RoleContext: Node a halted its replica of group kv: its log can't be written: EIO"));
        assertEquals(Optional.empty(), InvariantViolations.loggedBy("b", folder.resolve("b.out")));
    }
}
