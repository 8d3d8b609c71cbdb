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
 * Searches a node's output for errors that no fault can justify: a violated Raft invariant, a committed entry that
 * cannot be applied, or a diverged state. The node may have been restarted since and appear healthy.
 */
final class InvariantViolations {
    private static final List<String> MARKERS = List.of(
            "a rule failed: ",
            "InvariantViolation",
            "cannot be applied on this node",
            "cannot be restored on this node",
            "cannot be installed on this node",
            "has diverged from the majority",
            "no state has a majority");

    private InvariantViolations() {}

    /** Returns the first such line of {@code node}, prefixed with its name; empty if there is none. */
    static Optional<String> loggedBy(String node, Path output) {
        if (!Files.exists(output)) {
            return Optional.empty(); // It was never started.
        }
        // Nodes are killed in mid-line, so use a charset in which every byte is valid.
        try (BufferedReader lines = Files.newBufferedReader(output, StandardCharsets.ISO_8859_1)) {
            return lines.lines()
                    .filter(line -> MARKERS.stream().anyMatch(line::contains))
                    .findFirst()
                    .map(line -> "node " + node + " said: " + line.strip());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the output of node " + node, e);
        }
    }
}
