package org.uitto.laboratory.bench;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.laboratory.cluster.LocalCluster;

/** The memory and disk space of nodes, as the operating system counts them. */
final class NodeFootprint {
    /** A JVM option. Without it, the arrays that the log keeps for reuse would be measured as live. */
    static final String CLEAR_SOFT_REFERENCES = "-XX:SoftRefLRUPolicyMSPerMB=0";

    private static final Pattern AFTER_GC = Pattern.compile("Pause Full .*->([0-9]+)M\\(");

    private NodeFootprint() {}

    /** Returns the heap use of {@code node}, which must run with {@link GcPauses#OPTION}, after a full GC. */
    static int heapMebibytes(LocalCluster cluster, String node) throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        new ProcessBuilder(jcmd.toString(), Long.toString(cluster.pid(node)), "GC.run")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        int last = 0;
        for (String line : Files.readAllLines(cluster.outputOf(node))) {
            Matcher after = AFTER_GC.matcher(line);
            last = after.find() ? Integer.parseInt(after.group(1)) : last;
        }
        return last;
    }

    /** Returns the highest resident memory that a running node has had; empty except on Linux. */
    static OptionalLong peakResidentMebibytes(LocalCluster cluster) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String node : cluster.nodes()) {
            Path status = Path.of("/proc", Long.toString(cluster.pid(node)), "status");
            if (Files.exists(status)) {
                lines.addAll(Files.readAllLines(status));
            }
        }
        return lines.stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                .max();
    }

    /** Returns the size of a folder's files. One with several hard links counts once. */
    static long diskMebibytes(Path folder) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
                return FileVisitResult.CONTINUE;
            }
        });
        return sizes.values().stream().mapToLong(Long::longValue).sum() >> 20;
    }
}
