package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.history.EventPage;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.events.EventReader;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.ObservedReplica;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Simulated nodes with types of {@link Diary}, and a client. Their logs are small, and their heartbeats rare enough for a month. */
final class DiaryCluster extends SimulatedCluster {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int LOG_BYTES = 32 << 10;

    final ActorSystem<?> actors;
    final Platform platform;
    Raft client;
    private final Map<String, SimulatedEntityType<Diary.Write>> types = new HashMap<>();

    DiaryCluster(World world, int nodeCount, String settings) {
        super(
                world,
                world.boot(SimulationConfig.of(ConfigFactory.parseString(
                        Diary.REGISTRATIONS + "uitto.entities.shared-log = none\nuitto.snapshot.retained-log-bytes = "
                                + LOG_BYTES + "\n" + settings))),
                nodes("n", nodeCount),
                new ClusterSettings(raft(Duration.ofMillis(nodeCount == 1 ? 10_000 : 200)), LOG_BYTES)
                        .keepsEvents(true));
        nodes().forEach(node -> settings().configure(node, nodes()));
        this.actors = system().system();
        this.platform = Platform.of(actors);
        this.client = startClient();
    }

    /** Restores a backup into a node of another simulation, which runs these types. */
    static DiaryCluster restore(BackupChain chain, String... types) throws IOException {
        DiaryCluster restored = new DiaryCluster(World.ofSeed(2), 1, "");
        Config node = ConfigFactory.parseString(
                        "uitto { node = n1, members.n1 = \"n1:1\", backup.restore-partial = on }")
                .withFallback(restored.actors.settings().config());
        Restore.through(
                restored.actors,
                node,
                chain,
                () -> restored.world().disks().of(new NodeId("n1")).storeFiles());
        restored.release(types);
        return restored;
    }

    private Raft startClient() {
        SimulatedProcess operator = startOperator(nodes());
        world().runFor(Duration.ZERO);
        return operator.raft();
    }

    void restartClient() {
        world().node(OPERATOR).kill();
        types.clear();
        client = startClient();
    }

    private static RaftSettings raft(Duration heartbeat) {
        return new RaftSettings(
                heartbeat,
                heartbeat.multipliedBy(3),
                heartbeat.multipliedBy(5),
                heartbeat,
                LOG_BYTES,
                2,
                64_000,
                LOG_BYTES,
                LOG_BYTES,
                LOG_BYTES);
    }

    /** Restarts all nodes with these types. */
    void release(String... names) {
        nodes().forEach(node -> restart(node, names));
        world().runFor(settings().raft().electionTimeoutMax().plusSeconds(10));
    }

    void restart(NodeId node, String... names) {
        world().node(node).kill();
        startProcess(
                node,
                process -> Stream.of(names)
                        .forEach(name -> new SimulatedEntityType<>(process.raft(), Diary.entity(name)).host()));
    }

    SimulatedEntityType<Diary.Write> type(String name) {
        return types.computeIfAbsent(name, _ -> new SimulatedEntityType<>(client, Diary.entity(name)));
    }

    CompletionStage<Diary.Summary> write(String type, String id, String line) {
        return type(type).ask(id, replyTo -> new Diary.Write(line, replyTo), TIMEOUT);
    }

    /** Returns the events of each entity on the first node, after comparing them with its state. */
    Map<String, List<String>> linesOf(String type) {
        GroupId group = new GroupId(SliceOwners.firstGroupOf(type));
        ActorRef<ReplicaInput> replica = replicaOf(nodes().getFirst(), group)
                .flatMap(ObservedReplica::ref)
                .orElseThrow();
        long last = platform.join(client.operations().backups().cluster().committedIndex(group));
        Map<String, List<String>> lines = new TreeMap<>();
        for (long next = 1; next <= last; ) {
            long index = next;
            EventPage page = platform.join(AskPattern.<ReplicaInput, EventPage>ask(
                    replica, replyTo -> new ReplicaInput.GetEvents(index, replyTo), TIMEOUT, actors.scheduler()));
            assertTrue(page.firstIndex() <= index, () -> type + " has no events at index " + index);
            for (EventReader.Persisted command : new EventReader(actors).read(page, index)) {
                for (Object event : command.events()) {
                    if (event instanceof EntityEvent.Happened happened) {
                        lines.computeIfAbsent(happened.entityId(), _ -> new ArrayList<>())
                                .add(((Diary.Written) happened.event()).line());
                    }
                }
            }
            next = page.lastIndex() + 1;
        }
        lines.forEach((id, own) ->
                assertEquals(new Diary.Summary(own.size(), own.getLast()), platform.join(write(type, id, ""))));
        assertEquals(lines.size(), platform.join(type(type).count(TIMEOUT)));
        return lines;
    }
}
