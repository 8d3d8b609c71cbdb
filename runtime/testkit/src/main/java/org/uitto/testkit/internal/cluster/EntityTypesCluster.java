package org.uitto.testkit.internal.cluster;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.invariants.RaftInvariants;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.World;

/** A simulated cluster whose nodes host an application's entity types, and one client. */
public class EntityTypesCluster extends SimulatedCluster {
    /** The machine of the client. */
    public static final NodeId CLIENT = new NodeId("client");

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);
    private static final String INITIAL_VERSION = "uitto.raft.initial-protocol-version";

    private final Function<ActorSystem<?>, List<? extends Entity<?, ?>>> factory;
    private final Map<SimulatedSystem, List<? extends Entity<?, ?>>> entities = new HashMap<>();
    private final Map<NodeId, Map<String, SimulatedEntityType<?>>> types = new HashMap<>();
    private final Story story;
    private final FaultInjector faults;

    /** Starts the nodes and the client, so an overriding method must not depend on a subclass's constructor. */
    @SuppressWarnings("this-escape")
    public EntityTypesCluster(
            World world,
            SimulatedSystem system,
            int nodeCount,
            Function<ActorSystem<?>, List<? extends Entity<?, ?>>> entities) {
        super(
                world,
                system,
                nodes("n", nodeCount),
                new ClusterSettings(
                        raftSettings(system), world.random("snapshots").between(500, 20_000)));
        Config config = system.system().settings().config();
        settings()
                .diskStoreChance(config.getString("uitto.entities.store").equals("disk") ? 1 : 0)
                .keepsEvents(UittoSettings.events(config).scope());
        if (!config.getString(INITIAL_VERSION).equals("auto")) {
            settings().initialVersion(config.getInt(INITIAL_VERSION));
        }
        this.story = new Story(nodes().stream().map(NodeId::value).toList());
        this.faults = new FaultInjector(this, this::start, story, false, new Coverage());
        this.factory = entities;
        nodes().forEach(this::start);
        start(CLIENT);
        world.runUntil(() -> types.size() > nodeCount, REPLY_TIMEOUT);
    }

    private static RaftSettings raftSettings(SimulatedSystem system) {
        long retainedBytes = system.system().settings().config().getBytes("uitto.snapshot.retained-log-bytes");
        return new RaftSettings(
                Duration.ofMillis(50),
                Duration.ofMillis(250),
                Duration.ofMillis(500),
                Duration.ofMillis(200),
                4_096,
                2,
                64_000,
                retainedBytes,
                4_096,
                4_096);
    }

    private void start(NodeId machine) {
        List<? extends Entity<?, ?>> hosted = entities.computeIfAbsent(systemOf(machine), added -> {
            SimulatedEntityType.route(added.system(), this::typeOnRunningNode);
            return factory.apply(added.system());
        });
        settings().configure(machine, nodes());
        startProcess(machine, process -> {
            Map<String, SimulatedEntityType<?>> own = new TreeMap<>();
            types.put(machine, own);
            for (Entity<?, ?> entity : hosted) {
                SimulatedEntityType<?> type = new SimulatedEntityType<>(process.raft(), entity);
                own.put(type.typeKey().name(), type);
            }
            if (!machine.equals(CLIENT)) {
                own.values().forEach(type -> type.host(own.size()));
            }
        });
    }

    /** Kills the process of a node or of the client, if it runs, and starts another. */
    public void restart(NodeId machine) {
        world().node(machine).kill();
        start(machine);
        world().runFor(Duration.ZERO);
    }

    /** Returns a type as the node of the current step has it; between steps, as the client has it. */
    public SimulatedEntityType<?> typeOnRunningNode(EntityTypeKey<?> key) {
        SimulatedEntityType<?> type = types.getOrDefault(world().runningNode().orElse(CLIENT), Map.of())
                .get(key.name());
        if (type == null) {
            throw new IllegalArgumentException(
                    "Entity type " + key.name() + " does not run in this simulation. Pass it to EntityTestKit.of.");
        }
        return type;
    }

    public Raft client() {
        return processOf(CLIENT).orElseThrow().raft();
    }

    public FaultInjector faults() {
        return faults;
    }

    public Story story() {
        return story;
    }

    @Override
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId group) {

        RaftInvariants invariants =
                Objects.requireNonNullElseGet(checkedGroups().get(group), () -> check(group, nodes()));
        return observe(
                process,
                group,
                Optional.of(invariants),
                List.of(faults.observeNextIncarnation(process.id(), InjectedBug.NONE)));
    }

    /** Runs the simulation to find out what the cluster still has to do; empty if nothing. */
    public Optional<String> pendingWork() {
        return new PendingWork(this, client().operations()).find(this::groups, _ -> nodes());
    }

    private List<String> groups() {
        return Objects.requireNonNull(types.get(CLIENT)).values().stream()
                .flatMap(type -> join(type.layout(REPLY_TIMEOUT)).groups(type.typeKey()).stream())
                .map(EntityGroup::name)
                .toList();
    }
}
