package org.uitto.tools.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What a process holds in memory. */
public final class ResidentMemory {
    private ResidentMemory() {}

    /** What Linux says of the process {@code pid}; other systems are not asked, and 0 is no process. */
    public static Optional<Long> bytes(long pid) {
        Path status = Path.of("/proc", Long.toString(pid), "status");
        try {
            List<String> lines = pid == 0 || !Files.isReadable(status) ? List.of() : Files.readAllLines(status);
            return lines.stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .map(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty(); // The process has just ended.
        }
    }
}
