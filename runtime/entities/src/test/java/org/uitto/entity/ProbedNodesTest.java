package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.Readiness;
import org.uitto.ReplicatedActor;
import org.uitto.internal.testing.Waiting;

/** Counts the messages of idle nodes with real remoting, which are probed every 5 s as the Helm chart does it. {@code -Duitto.probed-nodes} takes a multiple of 3. */
@Tag("long")
class ProbedNodesTest {
    private static final int NODE_COUNT = Integer.getInteger("uitto.probed-nodes", 6);
    private static final int ADDED_GROUPS = 16;
    private static final int ROUNDS = 6;
    private static final Duration WAIT = Duration.ofMinutes(4);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final EntityTypeKey<Counter.Command> KEY = EntityTypeKey.create(Counter.Command.class, "Counter");

    /** The messages of the nodes that are no initial members, by class. */
    private static final Map<String, Integer> SENT = new ConcurrentSkipListMap<>();

    private final AtomicInteger roundCount = new AtomicInteger();
    private final AtomicInteger failedCount = new AtomicInteger();
    private volatile CompletableFuture<Boolean> areAllReady = new CompletableFuture<>();

    /** Adds to {@link #SENT}. */
    public static final class MessageCounter extends RemoteInstrument {
        private final boolean isCounted;

        public MessageCounter(ExtendedActorSystem system) {
            isCounted = !system.settings().config().getString("uitto.node").matches("n[012]");
        }

        @Override
        public void remoteMessageSent(ActorRef to, Object message, ActorRef from, int size, long time) {
            Class<?> type = (message instanceof ActorSelectionMessage selected ? selected.msg() : message).getClass();
            if (isCounted && type.getName().startsWith("org.uitto")) {
                SENT.merge(type.getSimpleName(), 1, Integer::sum);
            }
        }

        @Override
        public byte identifier() {
            return 29;
        }

        @Override
        public void remoteWriteMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer buffer) {}

        @Override
        public void remoteReadMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer buffer) {}

        @Override
        public void remoteMessageReceived(ActorRef to, Object message, ActorRef from, int size, long time) {}
    }

    @Test
    void furtherGroupsCostANonMemberNoRequestOfAProbe() {
        String[] names =
                IntStream.range(0, NODE_COUNT).mapToObj(number -> "n" + number).toArray(String[]::new);
        String settings = LoopbackCluster.UNHURRIED + """
            uitto.raft.heartbeat-interval = 300 ms
            uitto.log.journal = "pekko.persistence.journal.inmem"
            pekko.remote.artery.advanced.instruments = ["%s"]
            """.formatted(MessageCounter.class.getName());
        ScheduledExecutorService probes = Executors.newSingleThreadScheduledExecutor();
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(settings), names)) {
            List<String> all = List.of(names);
            cluster.withJoining(all.subList(3, NODE_COUNT).toArray(String[]::new));
            List<ActorSystem<Void>> nodes = all.stream().map(cluster::startNode).toList();
            for (int first = 0; first < NODE_COUNT; first += 3) {
                ReplicatedActor<?> actor = ReplicatedActor.of("g" + first, Counter::new)
                        .withInitialAddresses(all.subList(first, first + 3).stream()
                                .collect(Collectors.toMap(name -> name, cluster::contact)));
                nodes.forEach(node -> Raft.get(node).start(actor));
                // A node must register before it has data of a group that the initial members are not in.
                Waiting.waitAtMost(WAIT)
                        .until(() -> nodes.stream()
                                .allMatch(node ->
                                        Raft.get(node).operations().contacts().size() == NODE_COUNT));
            }
            var _ = probes.scheduleAtFixedRate(() -> probe(nodes), 0, 5, TimeUnit.SECONDS);
            measure(nodes, NODE_COUNT / 3);

            nodes.forEach(node -> ClusterSharding.get(node)
                    .init(Entity.of(KEY, _ -> new Counter()).withGroups(ADDED_GROUPS)));
            Map<String, Integer> sent = measure(nodes, NODE_COUNT / 3 + ADDED_GROUPS);

            int requests = sent.getOrDefault("GetReplicaStatus", 0)
                    + sent.getOrDefault("GetReplicas", 0)
                    + sent.getOrDefault("ListGroups", 0);
            assertTrue(requests <= 2 * ROUNDS * NODE_COUNT, sent::toString);
        } finally {
            probes.shutdownNow();
        }
    }

    private void probe(List<ActorSystem<Void>> nodes) {
        areAllReady = nodes.stream()
                .map(node -> Raft.get(node)
                        .operations()
                        .readiness(PROBE_TIMEOUT)
                        .thenApply(this::count)
                        .toCompletableFuture())
                .reduce(
                        CompletableFuture.completedFuture(true),
                        (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
        roundCount.incrementAndGet();
    }

    private boolean count(Readiness readiness) {
        failedCount.addAndGet(readiness.isReady() ? 0 : 1);
        return readiness.isReady();
    }

    private void awaitRounds(int count) {
        int last = roundCount.get() + count;
        Waiting.waitAtMost(WAIT).until(() -> roundCount.get() >= last);
    }

    private Map<String, Integer> measure(List<ActorSystem<Void>> nodes, int groupCount) {
        Waiting.waitAtMost(WAIT)
                .until(() ->
                        nodes.stream().allMatch(node -> Raft.get(node).groups().size() == groupCount));
        awaitRounds(2);
        Waiting.waitAtMost(WAIT).until(() -> areAllReady.getNow(false));
        awaitRounds(2);
        SENT.clear();
        failedCount.set(0);
        awaitRounds(ROUNDS);
        Map<String, Integer> sent = new TreeMap<>(SENT);
        System.out.println("With " + groupCount + " groups, " + (NODE_COUNT - 3) + " nodes sent in " + ROUNDS
                + " rounds of probes: " + sent + "; failed probes: " + failedCount);
        return sent;
    }
}
