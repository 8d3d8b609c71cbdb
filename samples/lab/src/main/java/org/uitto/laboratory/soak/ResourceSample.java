package org.uitto.laboratory.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.tools.metrics.ResidentMemory;

/**
 * The cluster's resource use at one point in time.
 *
 * @param acknowledged the number of commands acknowledged so far
 * @param diskBytes the size of each node's data files
 * @param memoryBytes the resident memory of each node; omits nodes that are down or for which it is unknown
 */
public record ResourceSample(
        double seconds, String phase, long acknowledged, Map<String, Long> diskBytes, Map<String, Long> memoryBytes) {
    /** Samples {@code cluster}. */
    public static ResourceSample of(LocalCluster cluster, double seconds, String phase, long acknowledged) {
        Map<String, Long> disk = new LinkedHashMap<>();
        Map<String, Long> memory = new LinkedHashMap<>();
        for (String node : LocalCluster.NODES) {
            disk.put(node, sizeOf(cluster.dataOf(node)));
            ResidentMemory.bytes(cluster.pid(node)).ifPresent(bytes -> memory.put(node, bytes));
        }
        return new ResourceSample(seconds, phase, acknowledged, disk, memory);
    }

    private static long sizeOf(Path folder) {
        if (!Files.isDirectory(folder)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException | UncheckedIOException _) {
            return 0; // A file was deleted during the scan; the next sample counts again.
        }
    }

    /** Returns the figures by name, in output order. */
    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("seconds", Math.round(seconds * 10) / 10.0);
        fields.put("phase", phase);
        fields.put("acknowledged", acknowledged);
        diskBytes.forEach((node, bytes) -> fields.put("disk_bytes_" + node, bytes));
        memoryBytes.forEach((node, bytes) -> fields.put("memory_bytes_" + node, bytes));
        return fields;
    }
}
