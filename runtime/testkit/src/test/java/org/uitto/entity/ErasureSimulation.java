package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.history.EventPage;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.events.EventReader;
import org.uitto.replicated.internal.protocol.ErasureProgress;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.ObservedReplica;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.world.DiskConditions;
import org.uitto.testkit.internal.world.World;

/**
 * One seeded run in which entities are written and erased while nodes crash before random disk writes, stay down, and lose their
 * disks. Whenever a node reports an erasure as purged, its disk is searched. At the end, each node must serve exactly the events
 * that were not erased, and all states must be equal.
 */
final class ErasureSimulation {
    private static final List<NodeId> NODES = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    private static final List<String> ENTITIES = List.of("ann", "bob", "cy");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int STEPS = 60;

    private final World world;
    private final SeededRandom random;
    private final SingleGroupCluster cluster;
    private final ActorSystem<?> system;
    private final ActorRef<Object> proxy;

    /** The acknowledged lines of each entity since its last erasure. */
    private final Map<String, List<String>> lines = new TreeMap<>();

    /** The lines that each entity had before its last erasure. */
    private final Map<String, List<String>> erased = new TreeMap<>();

    /** The index of the last erasure of each entity. */
    private final Map<String, Long> erasureIndexes = new HashMap<>();

    /** Whether the nodes run with {@code uitto.events.keep = all}. */
    private final boolean keepsEvents;

    private int lineCount;
    private boolean hasLostDisk;

    ErasureSimulation(long seed) {
        world = World.ofSeed(seed);
        random = world.random("erasures");
        keepsEvents = random.chance(0.7);
        cluster = new SingleGroupCluster(
                world,
                world.boot(NotebookCluster.CONFIG),
                NODES,
                settings(),
                random.chance(0.5) ? random.between(300, 2_000) : Long.MAX_VALUE,
                _ -> RoleObserver.NONE);
        system = cluster.system().system();

        cluster.settings()
                .comparesStates(true)
                .keepsEvents(keepsEvents)
                .initialVersion(random.chance(0.5) ? ProtocolVersion.EIGHTH : ProtocolVersion.PRESENT);
        NODES.forEach(node -> world.disks().of(node).conditions(DiskConditions.drawn(random)));
        NODES.forEach(this::start);
        CompletableFuture<ActorRef<Object>> client = new CompletableFuture<>();
        cluster.startClient(new NodeId("client"), client::complete);
        proxy = await(client).orElseThrow();
    }

    /** Messages hold many entries, so that a follower that catches up stores entries from both sides of an erasure together. */
    private static RaftSettings settings() {
        return new RaftSettings(
                Duration.ofMillis(50),
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                Duration.ofMillis(200),
                8_000,
                2,
                64_000,
                2_000,
                500,
                500);
    }

    void run() {
        for (int step = 0; step < STEPS; step++) {
            String id = ENTITIES.get(random.below(ENTITIES.size()));
            if (random.chance(0.2)) {
                erase(id);
            } else {
                write(id);
            }
            injectFault();
            world.runFor(Duration.ofMillis(random.between(0, 300)));
            NODES.forEach(this::checkPurgedErasures);
        }
        NODES.forEach(node -> world.disks().of(node).beforeEachWrite(() -> {}));
        NODES.forEach(this::start);
        checkEnd();
    }

    private void start(NodeId node) {
        if (world.node(node).isUp()) {
            return;
        }
        cluster.start(
                node,
                () -> Entity.of(Notebook.KEY, _ -> new Notebook("", Notebook.Fault.NONE, system.ignoreRef()))
                        .hostBehavior(system));
    }

    /** Keeps a majority running, so that the next command succeeds. */
    private void injectFault() {
        NodeId node = NODES.get(random.below(NODES.size()));
        if (random.chance(0.3) || NODES.stream().filter(this::isDown).count() > 1) {
            NODES.forEach(this::start);
        } else if (!hasLostDisk && random.chance(0.02) && NODES.stream().noneMatch(this::isDown)) {
            hasLostDisk = true;
            world.node(node).kill();
            world.disks().of(node).wipe();
            cluster.invariants().onDataLoss(node);
            start(node);
        } else if (random.chance(0.3)) {
            int[] writesLeft = {random.below(20)};
            world.disks().of(node).beforeEachWrite(() -> {
                if (writesLeft[0]-- == 0) {
                    world.node(node).kill();
                }
            });
        }
    }

    private boolean isDown(NodeId node) {
        return !world.node(node).isUp();
    }

    /** Returns the reply to a command. If its outcome is unknown, starts all nodes and returns empty. */
    private <Reply> Optional<Reply> send(Function<ActorRef<Reply>, Object> command) {
        Optional<Reply> reply = await(AskPattern.ask(proxy, command::apply, TIMEOUT, system.scheduler()));
        if (reply.isEmpty()) {
            NODES.forEach(this::start);
        }
        return reply;
    }

    /** A line with an unknown outcome is erased, after which the entity's lines are known again. */
    private void write(String id) {
        String line = "line-" + ++lineCount + "-of-";
        lines.computeIfAbsent(id, _ -> new ArrayList<>()).add(line + id);
        if (this.<Integer>send(replyTo -> new ShardingEnvelope<>(id, new Notebook.Write(line + id, replyTo)))
                .isEmpty()) {
            erase(id);
        }
    }

    private void erase(String id) {
        while (!this.<Boolean>send(replyTo -> new EntityCommand.Erase<>(id, replyTo))
                .orElse(false)) {
            world.runFor(Duration.ofSeconds(1));
        }
        erased.computeIfAbsent(id, _ -> new ArrayList<>()).addAll(lines.getOrDefault(id, List.of()));
        lines.remove(id);
        long previous = erasureIndexes.getOrDefault(id, 0L);
        erasureIndexes.put(
                id,
                NODES.stream()
                        .flatMap(node -> progress(node, id).stream())
                        .map(ErasureProgress::erasureIndex)
                        .filter(index -> index > previous)
                        .max(Long::compare)
                        .orElse(Long.MAX_VALUE)); // The leader has crashed since, so only the end is checked.
    }

    private Optional<ErasureProgress> progress(NodeId node, String id) {
        return ask(node, replyTo -> new ReplicaInput.GetErasure(id, replyTo));
    }

    private ReplicaStatus status(NodeId node) {
        return this.<ReplicaStatus>ask(node, ReplicaInput.GetReplicaStatus::new).orElseThrow();
    }

    private <Reply> Optional<Reply> ask(NodeId node, Function<ActorRef<Reply>, ReplicaInput> request) {
        world.runFor(Duration.ZERO); // A node that has just started spawns its replica.
        return cluster.replicaOf(node, SingleGroupCluster.GROUP)
                .flatMap(ObservedReplica::ref)
                .flatMap(replica ->
                        await(AskPattern.ask(replica, request::apply, Duration.ofSeconds(5), system.scheduler())));
    }

    private <T> Optional<T> await(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        assertTrue(world.runUntil(result::isDone, TIMEOUT.multipliedBy(2)));
        return result.isCompletedExceptionally() ? Optional.empty() : Optional.of(result.join());
    }

    private void checkPurgedErasures(NodeId node) {
        long purgedIndex = progress(node, "").map(ErasureProgress::purgedIndex).orElse(0L);
        String disk = world.disks().of(node).contents(system);
        erasureIndexes.forEach((id, index) -> {
            if (index <= purgedIndex) {
                assertErased(node, disk, id);
            }
        });
    }

    private void assertErased(NodeId node, String disk, String id) {
        for (String line : erased.getOrDefault(id, List.of())) {
            assertFalse(disk.contains(marker(line)), () -> node + " still has " + line);
        }
    }

    /** Kryo changes the last byte of a string. */
    private static String marker(String line) {
        return line.substring(0, line.length() - 1);
    }

    private void checkEnd() {
        world.runFor(Duration.ofSeconds(5));
        for (NodeId node : NODES) {
            for (int waited = 0; !isPurged(node); waited++) {
                assertTrue(waited < 300, () -> node + " does not finish: " + progress(node, ""));
                world.runFor(Duration.ofSeconds(1));
            }
        }
        for (NodeId node : NODES) {
            String disk = world.disks().of(node).contents(system);
            ENTITIES.forEach(id -> assertErased(node, disk, id));
            lines.values().forEach(kept -> kept.forEach(line -> assertTrue(disk.contains(marker(line)), line)));
            assertServesKeptLines(node);
            assertEquals(status(NODES.getFirst()).stateDigest(), status(node).stateDigest());
            assertEquals(Optional.empty(), status(node).group().trouble());
        }
    }

    private boolean isPurged(NodeId node) {
        long last = NODES.stream()
                .mapToLong(each -> progress(each, "").orElseThrow().erasureIndex())
                .max()
                .orElseThrow();
        return progress(node, "").orElseThrow().purgedIndex() >= last;
    }

    /** Without retention, a node may lack older events. */
    private void assertServesKeptLines(NodeId node) {
        Map<String, List<String>> served = linesServedBy(node);
        if (keepsEvents) {
            assertEquals(lines, served, node::toString);
        }
        served.forEach(
                (id, each) -> assertTrue(lines.getOrDefault(id, List.of()).containsAll(each), node::toString));
    }

    private Map<String, List<String>> linesServedBy(NodeId node) {
        Map<String, List<String>> served = new TreeMap<>();
        long last = status(node).appliedIndex();
        for (long next = 1; next <= last; ) {
            long index = next;
            EventPage page = this.<EventPage>ask(node, replyTo -> new ReplicaInput.GetEvents(index, replyTo))
                    .orElseThrow();
            assertTrue(!keepsEvents || page.firstIndex() <= index, () -> node + " has no events at index " + index);
            for (EventReader.Persisted command : new EventReader(system).read(page, index)) {
                for (Object event : command.events()) {
                    if (event instanceof EntityEvent.Happened happened) {
                        served.computeIfAbsent(happened.entityId(), _ -> new ArrayList<>())
                                .add(((Notebook.Written) happened.event()).line());
                    }
                }
            }
            next = page.lastIndex() + 1;
        }
        return served;
    }
}
