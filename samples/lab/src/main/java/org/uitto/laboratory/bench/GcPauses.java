package org.uitto.laboratory.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;

/** Sums the GC pauses of the nodes, from the logs that {@link #OPTION} enables. */
final class GcPauses {
    /** The JVM option for each node. */
    static final String OPTION = "-Xlog:gc";

    private static final Pattern PAUSE = Pattern.compile("\\[gc\\s*].* Pause .* ([0-9.]+)ms$");

    private GcPauses() {}

    /** Returns the total pause time of all nodes so far. */
    static Duration of(LocalCluster cluster) {
        return LocalCluster.NODES.stream()
                .map(node -> in(cluster.outputOf(node)))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static Duration in(Path output) {
        try (Stream<String> lines = Files.lines(output)) {
            return among(lines.toList());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the GC pauses from the node's output file " + output, e);
        }
    }

    /** Returns the total pause time reported in {@code lines}. */
    static Duration among(List<String> lines) {
        double millis = 0;
        for (String line : lines) {
            Matcher pause = PAUSE.matcher(line);
            millis += pause.find() ? Double.parseDouble(pause.group(1)) : 0;
        }
        return Duration.ofNanos(Math.round(millis * 1e6));
    }
}
