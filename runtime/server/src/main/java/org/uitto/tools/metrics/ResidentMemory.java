package org.uitto.tools.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the resident set size of a process. */
public final class ResidentMemory {
    private ResidentMemory() {}

    /** Returns the resident set size of {@code pid}; empty on systems other than Linux, and for pid 0. */
    public static Optional<Long> bytes(long pid) {
        Path status = Path.of("/proc", Long.toString(pid), "status");
        try {
            List<String> lines = pid == 0 || !Files.isReadable(status) ? List.of() : Files.readAllLines(status);
            return lines.stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .map(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                    .findFirst();
        } catch (IOException _) {
            return Optional.empty(); // The process has just exited.
        }
    }
}
