package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;

/**
 * A rolling update of the application under load from clients of the old version. Commands, events, states and replies
 * gain components in front of the existing ones. Replies have their defaults, because the clients would refuse a value.
 * In every mix of versions, a node of each version becomes leader and is killed.
 */
@Tag("long")
@Timeout(900)
class ChangedApplicationTest {
    private static final Path SOURCES = Path.of("examples", "src", "main", "java", "org", "uitto", "samples");
    private static final long SEED = 43;

    /** Text replacements that produce the next version, by source file. */
    private static final Map<String, Map<String, String>> CHANGES = Map.of(
            "counter/Counter.java",
            Map.of(
                    "record Add(long amount", "record Add(int priority, long amount",
                    "record Added(long amount)", "record Added(java.util.Optional<String> reason, long amount)",
                    "new Added(add.amount())", "new Added(java.util.Optional.of(\"why not\"), add.amount())",
                    "record Value(long value)", "record Value(java.util.List<String> notes, long value)",
                    "new Value(0)", "new Value(java.util.List.of(), 0)",
                    "new Value(state.value()", "new Value(java.util.List.of(\"changed\"), state.value()",
                    "get.replyTo(), state)", "get.replyTo(), new Value(null, state.value()))",
                    "add.replyTo(), after -> after)", "add.replyTo(), next -> new Value(null, next.value()))"),
            "kv/KeyedStore.java",
            Map.of(
                    "record Stored(String key", "record Stored(int kind, String key",
                    "new Stored(", "new Stored(7, ",
                    "record Found(", "record Found(long version, ",
                    "new Found(", "new Found(0, "));

    @Test
    void survivesARollingUpdateWithChangedSchemas(@TempDir Path next) throws Exception {
        String nextVersion = compiledInto(next) + File.pathSeparator + LocalCluster.OWN_CLASS_PATH;
        LocalCluster.Options options = new LocalCluster.Options("", LocalCluster.Options.QUICK_START_SMALL_HEAP);
        try (LocalCluster nodes = LocalCluster.create(MixedCluster.ACTORS, options)) {
            nodes.startAll();
            try (MixedCluster cluster = new MixedCluster(nodes)) {
                cluster.awaitHealth("all nodes of the old version are healthy");
                cluster.load.start(SEED);

                cluster.change("a", nextVersion);
                killEachAsLeader(cluster, "a", "b");
                cluster.change("b", nextVersion);
                killEachAsLeader(cluster, "b", "c");
                cluster.change("c", nextVersion);
                cluster.load.stop();

                assertTrue(cluster.check() > 0);
            }
        }
    }

    private static void killEachAsLeader(MixedCluster cluster, String... leaders) throws InterruptedException {
        for (String leader : leaders) {
            cluster.transferLeadershipTo(leader);
            cluster.killLeader(leader);
        }
    }

    /** Compiles the classes of the next version, which precede the current ones on the class path. */
    private static Path compiledInto(Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-parameters", "-cp", LocalCluster.OWN_CLASS_PATH, "-d", folder.toString()));
        for (Map.Entry<String, Map<String, String>> changed : CHANGES.entrySet()) {
            String source = Files.readString(SOURCES.resolve(changed.getKey()));
            for (Map.Entry<String, String> change : changed.getValue().entrySet()) {
                assertTrue(source.contains(change.getKey()), () -> changed.getKey() + " has " + change.getKey());
                source = source.replace(change.getKey(), change.getValue());
            }
            Path file = Files.createDirectories(folder.resolve("sources"))
                    .resolve(Path.of(changed.getKey()).getFileName());
            arguments.add(Files.writeString(file, source).toString());
        }
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)));
        try (Stream<Path> files = Files.walk(folder)) {
            assertTrue(files.anyMatch(file -> file.endsWith("Counter$Added.class")));
        }
        return folder;
    }
}
