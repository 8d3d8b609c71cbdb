package org.uitto.laboratory.chaos;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.core.ConditionTimeoutException;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityRef;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;

/** Three node processes with entities on disk, and a client that checks each reply against the writes before it. */
final class DiskStoreCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);
    static final int ENTITIES = 4096;

    private static final int IN_FLIGHT = 256;
    private static final int PAYLOAD_BYTES = 1000;
    private static final String SETTINGS = """
        uitto.entities { store = disk, awake = 100 }
        uitto.store { memory = 32 MiB, min-free-space = 64 MiB }
        uitto.snapshot { after-log-bytes = 2 MiB, retained-log-bytes = 256 KiB }
        uitto.erasure.delay = 1 s
        """;

    final LocalCluster nodes =
            LocalCluster.create(SampleActor.LEAVES, new LocalCluster.Options(SETTINGS, List.of("-Xmx512m")));
    final Run run = new Run(nodes, System.out::println);
    final ActorSystem<Void> client = run.startClient("uitto.proxy.give-up-after = 90 s");

    private final long[] writeCounts = new long[ENTITIES];

    EntityRef<TextEntity.Write> entity(String id) {
        return ClusterSharding.get(client).entityRefFor(TextEntity.KEY, id);
    }

    CompletableFuture<Long> write(String id, byte[] payload) {
        return entity(id)
                .<Long>ask(replyTo -> new TextEntity.Write(payload, replyTo), TIMEOUT)
                .toCompletableFuture();
    }

    /** Writes to a range of entities. A lost or repeated write shows in the count that an entity replies with. */
    void writeAndCheck(int from, int until) {
        for (int first = from; first < until; first += IN_FLIGHT) {
            Map<Integer, CompletableFuture<Long>> replies = new HashMap<>();
            IntStream.range(first, Math.min(until, first + IN_FLIGHT))
                    .forEach(id -> replies.put(id, write("e" + id, new byte[PAYLOAD_BYTES])));
            replies.forEach((id, reply) -> assertEquals(++writeCounts[id], reply.join(), "writes of e" + id));
        }
    }

    /** Checks all entities while {@code node} leads, so that the replies come from its store. */
    void checkOn(String node) {
        awaitHealthy(node);
        NodeId id = new NodeId(node);
        for (EntityGroup group : groups()) {
            await(node + " leads " + group.name(), () -> {
                Run.join(Raft.get(client).operations().transferLeadership(group.name(), Optional.of(id), TIMEOUT));
                return status(node, group.name()).group().leader().equals(Optional.of(id));
            });
        }
        writeAndCheck(0, ENTITIES);
    }

    List<EntityGroup> groups() {
        return ClusterSharding.get(client)
                .groups(TextEntity.KEY, TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    ReplicaStatus status(String node, String group) throws InterruptedException {
        return run.statuses().of(node).orElseThrow().groups().stream()
                .filter(replica -> replica.group().group().value().equals(group))
                .findAny()
                .orElseThrow();
    }

    /** Waits until the node has applied, in each group, what the leader had when the node came up. */
    void awaitHealthy(String node) {
        for (EntityGroup group : groups()) {
            AtomicLong target = new AtomicLong();
            await(node + " is healthy in " + group.name(), () -> {
                ReplicaStatus own = status(node, group.name());
                target.compareAndSet(
                        0,
                        status(own.group().leader().orElseThrow().value(), group.name())
                                .appliedIndex());
                return own.group().trouble().isEmpty() && own.appliedIndex() >= target.get();
            });
        }
    }

    void snapshot(String node) {
        await(node + " takes a snapshot", () -> {
            writeAndCheck(0, 1);
            return run.trySnapshot(TextEntity.KEY.group(), node).isPresent();
        });
    }

    void restartWith(String node, String setting) throws IOException {
        nodes.kill(node);
        Files.writeString(nodes.configOf(node), setting + "\n", StandardOpenOption.APPEND);
        nodes.start(node);
        awaitHealthy(node);
    }

    /** Returns the files below a folder of the node's data. They may be deleted at any time. */
    List<File> files(String node, String folder) {
        return filesBelow(nodes.dataOf(node).resolve(folder).toFile()).toList();
    }

    private static Stream<File> filesBelow(File file) {
        File[] children = file.listFiles();
        return children == null
                ? Stream.of(file).filter(File::isFile)
                : Stream.of(children).flatMap(DiskStoreCluster::filesBelow);
    }

    void await(String what, Callable<Boolean> condition) {
        try {
            waitAtMost(TIMEOUT)
                    .alias(what)
                    .pollInterval(Duration.ofMillis(100))
                    .ignoreExceptionsInstanceOf(Exception.class)
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            fail(e.getMessage() + "\n" + nodes.lastOutput(), e);
        }
    }

    @Override
    public void close() throws IOException {
        try (run) {
            for (String node : nodes.nodes()) {
                Files.copy(
                        nodes.outputOf(node),
                        Path.of("target", "disk-store-" + node + ".log"),
                        StandardCopyOption.REPLACE_EXISTING);
            }
            assertEquals(Optional.empty(), nodes.unexpectedExit(), nodes::lastOutput);
        }
    }
}
