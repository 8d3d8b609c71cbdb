package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.uitto.laboratory.bench.Performance.median;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.io.MoreFiles;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.uitto.tools.server.LoopbackPorts;

/** Measures a killed {@link RestartNode} until it serves a view again, with several builds in turn. Run it with the Maven profile {@code versus}. */
final class RestartBenchmark {
    private static final String SETTINGS = """
            include required(classpath("uitto.conf"))
            uitto { node = a, data-directory = %s, members.a = "127.0.0.1:%s", proxy.give-up-after = 5 m }
            """;

    private record Start(double cpuSeconds, double heapMib) {}

    private final Path folder = Files.createTempDirectory("uitto-restart-");
    private final int port = LoopbackPorts.free(1).iterator().next();

    private RestartBenchmark() throws IOException {}

    /** Arguments: the number of articles, the number of rounds, and samples jars. The first jar writes the data, so it must be the oldest. */
    public static void main(String[] arguments) throws IOException {
        RestartBenchmark benchmark = new RestartBenchmark();
        try {
            benchmark.compare(
                    Integer.parseInt(arguments[0]),
                    Integer.parseInt(arguments[1]),
                    Stream.of(arguments).skip(2).map(Path::of).toList());
        } finally {
            MoreFiles.deleteRecursively(benchmark.folder);
        }
    }

    private void compare(int articleCount, int roundCount, List<Path> jars) throws IOException {
        var unusedEmpty = run(jars.getFirst(), folder.resolve("empty"), 0, 0);
        var unusedFull = run(jars.getFirst(), folder.resolve("full"), 0, articleCount);
        ListMultimap<Path, Start> empty = ArrayListMultimap.create();
        ListMultimap<Path, Start> full = ArrayListMultimap.create();
        for (int round = 0; round < roundCount; round++) {
            for (Path jar : round % 2 == 0 ? jars : Lists.reverse(jars)) {
                empty.put(jar, restart(jar, folder.resolve("empty"), 0));
                full.put(jar, restart(jar, folder.resolve("full"), articleCount));
            }
        }
        System.out.printf("| Jar | CPU time when empty | With the articles | Live heap |%n|---|---|---|---|%n");
        for (Path jar : jars) {
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.1f s | %.1f s | %.0f MiB |%n",
                    jar,
                    median(empty.get(jar), Start::cpuSeconds),
                    median(full.get(jar), Start::cpuSeconds),
                    median(full.get(jar), Start::heapMib));
        }
    }

    /** Uses a copy, because a snapshot after one start would shorten the next. */
    private Start restart(Path jar, Path data, int expectedCount) throws IOException {
        Path copy = folder.resolve("copy");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(data.relativize(file)));
            }
        }
        Start start = run(jar, copy, expectedCount, 0);
        System.out.println(jar + " with " + expectedCount + " articles: " + start);
        MoreFiles.deleteRecursively(copy);
        return start;
    }

    private Start run(Path jar, Path data, int expectedCount, int addedCount) throws IOException {
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx3g",
                        "-cp",
                        PerformanceCluster.classPathOf(jar),
                        RestartNode.class.getName(),
                        SETTINGS.formatted(ConfigUtil.quoteString(data.toString()), port),
                        Integer.toString(addedCount))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            String[] reply = node.inputReader(UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(PerformanceProcess.REPLY + expectedCount + " "))
                    .findFirst()
                    .orElseThrow(() ->
                            new IOException("The node of " + jar + " has not listed " + expectedCount + " articles"))
                    .split(" ", -1);
            return new Start(Long.parseLong(reply[2]) / 1e3, Double.parseDouble(reply[3]) / (1 << 20));
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }
}
