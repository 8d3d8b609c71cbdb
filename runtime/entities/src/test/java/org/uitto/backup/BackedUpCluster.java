package org.uitto.backup;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;

/** Nodes on loopback with counters and frequent backups to a directory. */
final class BackedUpCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    final LoopbackCluster nodes;
    final Map<String, String> ownSettings = new HashMap<>();
    private final Path data;

    BackedUpCluster(Path folder, String settings, String... names) throws IOException {
        this.data = Files.createTempDirectory(folder, "cluster");
        this.nodes = new LoopbackCluster(ConfigFactory.parseString("""
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.journal { segment-size = 1 MiB, reserve = 1 MiB }
                uitto.backup.interval = 100 ms
                uitto.lease.heartbeat-timeout = 2 s
                """ + settings), names);
    }

    static String to(Path location) {
        return "uitto.backup.location = \"" + location + "\"\n";
    }

    static String restoringFrom(Path location, Object time) {
        return "uitto.backup { restore-from = \"" + location + "\", restore-at = \"" + time + "\" }\n";
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(90, TimeUnit.SECONDS).join();
    }

    Path dataOf(String node) {
        return data.resolve(node);
    }

    ActorSystem<Void> create(String node) {
        return nodes.startNode(
                node,
                ownSettings.getOrDefault(node, "")
                        + """
                uitto.journal.directory = "%s"
                uitto.snapshot-store.directory = "%s"
                """.formatted(
                                dataOf(node).resolve("journal"), dataOf(node).resolve("snapshots")));
    }

    void start(String node, String... counters) {
        Raft raft = Raft.get(create(node));
        Stream.of(counters).forEach(name -> raft.start(ReplicatedActor.of(name, Counter::new)));
    }

    Operations operations(String node) {
        return Raft.get(nodes.system(node)).operations();
    }

    long add(String node, String counter, long amount) {
        return LoopbackCluster.increment(nodes.system(node), counter, amount);
    }

    BackupStatus await(String node, Predicate<BackupStatus> condition) {
        return waitAtMost(TIMEOUT)
                .until(
                        () -> join(operations(node).backups().status(Duration.ofSeconds(1))),
                        status -> status.filter(condition).isPresent())
                .orElseThrow();
    }

    /** Returns the time of a point that has all earlier writes. */
    Instant awaitPoint(String node) {
        Instant now = Instant.now();
        return await(node, status -> status.lastPoint().filter(now::isBefore).isPresent())
                .lastPoint()
                .orElseThrow();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
