package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.uitto.tools.server.LoopbackPorts;

/** Sends the same random pipelines to Uitto and to a real Redis, and compares the replies and the published messages. */
final class PipelineComparison {
    private static final int KIB = 1024;

    /** The sizes at which a value changes its encoding, or a reply, a batch or a connection is handled differently. */
    private static final int[] SIZES = {44, 64, 256, KIB - 16, 4 * KIB, 64 * KIB, 256 * KIB, KIB * KIB};

    private static final String COPY =
            "redis.call('set', KEYS[2], redis.call('get', KEYS[1]) or '') return redis.call('incr', 'n')";

    private final Random random;
    private final List<List<?>> commands = new ArrayList<>();

    private PipelineComparison(long seed) {
        this.random = new Random(seed);
    }

    /** Runs the pipelines of these seeds, with a subscriber at {@code other}. Skips the test if Redis is not installed. */
    static void run(URI server, URI other, Path folder, LongStream seeds) throws IOException, InterruptedException {
        Path program = Path.of("/usr/bin/redis-server");
        assumeTrue(Files.isExecutable(program), "redis-server is not installed");
        int port = LoopbackPorts.one();
        Process redis = new ProcessBuilder(program.toString(), "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader log = redis.inputReader(UTF_8)) {
            assertTrue(log.lines().anyMatch(line -> line.contains("Ready to accept")), "redis-server has exited");
            URI reference = URI.create("redis://127.0.0.1:" + port);
            for (long seed : seeds.toArray()) {
                List<List<?>> commands = new PipelineComparison(seed).generate();
                List<String> expected = outputOf(commands, reference, reference);
                List<String> actual = outputOf(commands, server, other);
                for (int i = 0; i < expected.size(); i++) {
                    assertEquals(
                            expected.get(i),
                            actual.get(i),
                            "Seed " + seed + ", reply " + i + " to "
                                    + (i < commands.size() ? commands.get(i).getFirst() : "the subscriber"));
                }
            }
        } finally {
            redis.destroyForcibly().waitFor();
        }
    }

    private static List<String> outputOf(List<List<?>> commands, URI server, URI other) {
        try (RawClient client = new RawClient(server);
                RawClient subscriber = new RawClient(other)) {
            subscriber.call("SUBSCRIBE", "compared");
            List<String> output = new ArrayList<>(client.pipeline(commands));
            do {
                output.addAll(subscriber.read(1));
            } while (!output.getLast().equals("[message, compared, end]"));
            subscriber.call("UNSUBSCRIBE");
            return output.stream()
                    .map(text -> text.length() < 300
                            ? text
                            : text.substring(0, 100) + "... " + text.length() + " #" + text.hashCode())
                    .toList();
        }
    }

    private List<List<?>> generate() {
        List<Runnable> sections = new ArrayList<>();
        for (int size : SIZES) {
            sections.add(() -> addCopies(size));
        }
        for (int depth : new int[] {128, 2048, 10_000}) {
            sections.add(() -> repeat(around(depth), () -> add("INCR", "n")));
        }
        sections.add(
                () -> add("EVAL", "for i = 1, ARGV[1] do redis.call('publish', 'compared', i) end", 0, around(10_002)));
        sections.add(() -> add("SET", "largest", value(8 * KIB * KIB - 12)));
        sections.addAll(Collections.<Runnable>nCopies(20, this::addTransaction));
        Collections.shuffle(sections, random);
        add("FLUSHALL");
        for (Runnable section : sections) {
            section.run();
            repeat(random.nextInt(100), this::addAny);
        }
        add("STRLEN", "largest");
        add("PUBLISH", "compared", "end");
        return commands;
    }

    /** Adds small commands whose writes or replies exceed one message if the value is large. */
    private void addCopies(int size) {
        int count = around(Math.min(150, 12 * KIB * KIB / size));
        add("SET", "source", value(size));
        repeat(count, () -> add("EVAL", COPY, 2, "source", "copy"));
        add("DEL", "source");
        repeat(count, () -> add("GET", "copy"));
        add("GETDEL", "copy");
    }

    private void addTransaction() {
        add("WATCH", key("s"));
        repeat(random.nextInt(4), this::addAny);
        add("MULTI");
        repeat(random.nextInt(150), this::addAny);
        add(random.nextInt(8) == 0 ? "DISCARD" : "EXEC");
    }

    private void addAny() {
        String value = value(SIZES[random.nextInt(5)]);
        switch (random.nextInt(16)) {
            case 0 -> add("SET", key("s"), value, "GET");
            case 1 -> add("APPEND", key("s"), value);
            case 2 -> add("MGET", key("s"), key("s"), "n");
            case 3 -> add("DEL", key("s"), key("l"));
            case 4 -> add("RPUSH", key("l"), value);
            case 5 -> add("LMOVE", key("l"), key("l"), "LEFT", "RIGHT");
            case 6 -> add("LRANGE", key("l"), 0, -1);
            case 7 -> add("ZINCRBY", key("z"), random.nextInt(9), key("m"));
            case 8 -> add("ZPOPMIN", key("z"));
            case 9 -> add("HINCRBY", key("h"), key("f"), 1);
            case 10 -> add("EVAL", COPY, 2, key("s"), key("s"));
            case 11 -> add("EVAL", "return redis.call('publish', 'compared', redis.call('incr', 'n'))", 0);
            case 12 -> add("PUBLISH", "compared", value);
            case 13 -> add("SCRIPT", "LOAD", "return " + random.nextInt(100));
            case 14 -> add("LLEN", key("s"));
            default -> add("ECHO", value);
        }
    }

    private void add(Object... command) {
        commands.add(List.of(command));
    }

    private static void repeat(int count, Runnable action) {
        IntStream.range(0, count).forEach(_ -> action.run());
    }

    private int around(int limit) {
        return limit - 2 + random.nextInt(5);
    }

    private String key(String prefix) {
        return prefix + random.nextInt(4);
    }

    private String value(int size) {
        return Character.toString('a' + random.nextInt(26)).repeat(around(size));
    }
}
