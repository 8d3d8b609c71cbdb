package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeHostPlacement;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException.MemoryLimitReached;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.tools.commandline.ActorSystems;

/** Node processes with small heaps, filled with entities until they reject writes. */
@Tag("long")
@Timeout(300)
class SmallHeapTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration MEASUREMENT_DELAY = Duration.ofSeconds(2);
    private static final String GROUP = TextEntity.KEY.group();
    private static final int HEAP_MIB = 160;
    private static final int PAYLOAD_BYTES = 8_000;
    private static final int IN_FLIGHT = 32;

    @ParameterizedTest
    @ValueSource(
            strings = {"-XX:+UseZGC", "-XX:+UseG1GC", "-XX:+UseSerialGC", "-XX:+UseParallelGC -XX:+DisableExplicitGC"})
    void aFullNodeReadsDeletesSnapshotsRestartsAndWritesAgain(String collector) throws Exception {
        try (Nodes nodes = new Nodes(List.of("a"))) {
            nodes.start("a", HEAP_MIB, collector);

            nodes.fill("a");

            long storedMib = ((long) nodes.count() * PAYLOAD_BYTES) >> 20;
            assertTrue(storedMib > HEAP_MIB / 8, storedMib + " MiB");
            nodes.delete(10);
            nodes.snapshot("a");
            nodes.delete(10);

            nodes.start("a", HEAP_MIB, collector);

            assertEquals(nodes.ids.size(), nodes.count());
            nodes.delete(nodes.ids.size() * 3 / 4);
            nodes.await("a", status -> status.memoryLimit().isEmpty());
            assertEquals(Optional.empty(), nodes.writeSome());
            nodes.assertNoOutOfMemoryError("a");
        }
    }

    @Test
    void aSmallFollowerLimitsItsGroupAndHaltsIfItsDataCannotFit() throws Exception {
        try (Nodes nodes = new Nodes(List.of("a", "b"))) {
            nodes.start("a", 4 * HEAP_MIB, "-XX:+UseSerialGC");
            nodes.start("b", HEAP_MIB, "-XX:+UseG1GC");
            nodes.count();
            nodes.await("a", status -> {
                var _ = Raft.get(nodes.client)
                        .operations()
                        .transferLeadership(GROUP, Optional.of(new NodeId("a")), TIMEOUT);
                return status.group().leader().equals(Optional.of(new NodeId("a")));
            });

            nodes.fill("b");

            assertEquals(nodes.ids.size(), nodes.count());
            nodes.snapshot("b");
            nodes.assertNoOutOfMemoryError("b");

            nodes.start("b", HEAP_MIB / 3, "-XX:+UseG1GC");

            nodes.await(
                    "b", status -> status.group().trouble().orElse("").contains("does not fit into this node's heap"));

            nodes.start("b", 4 * HEAP_MIB, "-XX:+UseG1GC");
            nodes.start("a", 4 * HEAP_MIB, "-XX:+UseSerialGC");

            assertEquals(nodes.ids.size(), nodes.count());
            assertEquals(Optional.empty(), nodes.writeSome());
        }
    }

    private static final class Nodes implements AutoCloseable {
        final List<String> ids = new ArrayList<>();
        final ActorSystem<Void> client;
        private final Map<String, String> javaOptions = new HashMap<>();
        private final LocalCluster cluster;
        private int nextId;

        Nodes(List<String> names) {
            NodeHostPlacement placement = new NodeHostPlacement() {
                @Override
                public List<String> nodes() {
                    return names;
                }

                @Override
                public Map<String, String> environment(String node) {
                    // This variable overrides the command line, on which the build selects the Serial collector.
                    return Map.of("_JAVA_OPTIONS", "-XX:-UseSerialGC " + javaOptions.getOrDefault(node, ""));
                }
            };
            this.cluster = LocalCluster.create(
                    SampleActor.LEAVES,
                    new LocalCluster.Options(
                                    "uitto.raft.election-timeout { min = 2 s, max = 3 s }\nuitto.entities.awake = 100",
                                    List.of("-XX:TieredStopAtLevel=1"))
                            .at(placement));
            this.client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        }

        /** Starts {@code node}, after killing it if it runs. */
        void start(String node, int heapMib, String collector) {
            cluster.kill(node);
            javaOptions.put(node, "-Xmx" + heapMib + "m " + collector);
            cluster.start(node);
        }

        private EntityRef<TextEntity.Write> entity(String id) {
            return ClusterSharding.get(client).entityRefFor(TextEntity.KEY, id);
        }

        /** Creates entities until the limit of {@code node} rejects them even after its log is compacted. */
        void fill(String node) throws Exception {
            count();
            int before;
            do {
                writeUntilRejected(node);
                snapshot(node);
                before = ids.size();
                Thread.sleep(MEASUREMENT_DELAY.toMillis());
                writeUntilRejected(node);
            } while (ids.size() > before);
        }

        private void writeUntilRejected(String node) throws Exception {
            Optional<Throwable> failure = Optional.empty();
            while (failure.isEmpty()) {
                failure = writeSome();
            }
            String message = assertInstanceOf(MemoryLimitReached.class, failure.get(), cluster::lastOutput)
                    .toString();
            assertTrue(message.contains("node " + node + " has reached"), message);
        }

        /** Creates some entities, and returns a failure if there is one. */
        Optional<Throwable> writeSome() throws InterruptedException {
            Map<String, CompletableFuture<Long>> writes = new HashMap<>();
            while (writes.size() < IN_FLIGHT) {
                String id = "entity-" + nextId++;
                writes.put(
                        id,
                        entity(id)
                                .<Long>ask(replyTo -> new TextEntity.Write(new byte[PAYLOAD_BYTES], replyTo), TIMEOUT)
                                .toCompletableFuture());
            }
            Optional<Throwable> failure = Optional.empty();
            for (Map.Entry<String, CompletableFuture<Long>> write : writes.entrySet()) {
                try {
                    write.getValue().get();
                    ids.add(write.getKey());
                } catch (ExecutionException e) {
                    failure = Optional.ofNullable(e.getCause());
                }
            }
            return failure;
        }

        void delete(int count) throws Exception {
            List<CompletableFuture<Boolean>> deletions = new ArrayList<>();
            while (deletions.size() < count) {
                deletions.add(entity(ids.removeLast()).delete(TIMEOUT).toCompletableFuture());
            }
            for (CompletableFuture<Boolean> deletion : deletions) {
                assertTrue(deletion.get());
            }
        }

        int count() throws Exception {
            return retried(() -> ClusterSharding.get(client)
                    .count(TextEntity.KEY, TIMEOUT)
                    .toCompletableFuture()
                    .get());
        }

        private <T> T retried(Callable<T> request) {
            try {
                return waitAtMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(100))
                        .ignoreException(ExecutionException.class)
                        .until(request, _ -> true);
            } catch (ConditionTimeoutException e) {
                throw new AssertionError(cluster.lastOutput(), e);
            }
        }

        void snapshot(String node) throws Exception {
            SnapshotOutcome outcome;
            do {
                await(node, status -> !status.snapshotUnderWay());
                outcome = Raft.get(client)
                        .operations()
                        .takeSnapshot(GROUP, cluster.contact(node), TIMEOUT)
                        .toCompletableFuture()
                        .get();
            } while (outcome.result() == SnapshotOutcome.Result.UNDER_WAY);
            assertEquals(Optional.empty(), outcome.trouble());
        }

        void await(String node, Predicate<ReplicaStatus> condition) throws Exception {
            new NodeStatuses(client, cluster)
                    .await(
                            node,
                            Duration.ofMillis(100),
                            TIMEOUT,
                            status -> status.groups().stream().anyMatch(condition));
        }

        void assertNoOutOfMemoryError(String node) throws Exception {
            assertFalse(Files.readString(cluster.outputOf(node)).contains("OutOfMemoryError"), cluster::lastOutput);
        }

        @Override
        public void close() {
            ActorSystems.stop(client);
            cluster.close();
        }
    }
}
