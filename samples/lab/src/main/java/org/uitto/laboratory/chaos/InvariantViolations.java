package org.uitto.laboratory.chaos;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What no fault excuses, found in what a node says: it has broken a rule of Raft or seen it broken, could not apply what is committed, or
 * had another state than the others. It may have been started again since, and be well.
 */
final class InvariantViolations {
    private static final List<String> SIGNS = List.of(
            "a rule failed: ",
            "InvariantViolation",
            "can't be applied on this node",
            "can't be restored on this node",
            "can't be taken over on this node",
            "is not that of the majority",
            "none is that of a majority");

    private InvariantViolations() {}

    /** The first line with which {@code node} says so, and which node that is; empty if it never has. */
    static Optional<String> saidBy(String node, Path output) {
        if (!Files.exists(output)) {
            return Optional.empty(); // It was never started.
        }
        // Nodes are killed in the midst of a line: no bytes may be wrong.
        try (BufferedReader lines = Files.newBufferedReader(output, StandardCharsets.ISO_8859_1)) {
            return lines.lines()
                    .filter(line -> SIGNS.stream().anyMatch(line::contains))
                    .findFirst()
                    .map(line -> "node " + node + " said: " + line.strip());
        } catch (IOException e) {
            throw new UncheckedIOException("What node " + node + " said can't be read", e);
        }
    }
}
