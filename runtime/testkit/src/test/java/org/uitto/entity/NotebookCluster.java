package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.internal.routing.EntityIdPager;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.split.SliceReconciler;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.machine.InterceptedBehavior;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.ObservedReplica;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Three simulated nodes that host {@link Notebook}s in either store, and a client. */
final class NotebookCluster extends SimulatedCluster {
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    static final GroupId GROUP = new GroupId(Notebook.KEY.group());
    static final NodeId CLIENT = new NodeId("client");
    private static final Config OWN_GROUPS =
            ConfigFactory.parseString("uitto.entities.shared-log = none").withFallback(Notebook.REGISTRATIONS);
    static final SimulationConfig CONFIG = SimulationConfig.of(
            ConfigFactory.parseString("uitto.erasure.delay = 300 ms").withFallback(OWN_GROUPS));

    /** The fault in the code of each node. */
    final Map<NodeId, Notebook.Fault> faults = new HashMap<>();

    /** The views that each node gets at its next start. */
    final Map<NodeId, View<?, ?>[]> views = new HashMap<>();

    /** Likewise for the unique constraints. */
    final Map<NodeId, Unique<?>[]> constraints = new HashMap<>();

    /** Whether a node hosts the type from its next start on. */
    boolean hostsType = true;

    /** Whether a node also hosts a second type from its next start on. A {@link #release} puts it into the log "main". */
    boolean hostsNeighbor;

    /** The number of types that a node paces its polls for, from its next start on. */
    int typeCount = 1;

    private final Map<NodeId, SimulatedEntityType<Notebook.Command>> types = new HashMap<>();

    /** The node whose event handler appends another line than that of the event, if any. */
    @Nullable
    NodeId diverging;

    private NotebookCluster(World world, int nodeCount) {
        super(
                world,
                world.boot(CONFIG),
                nodes("n", nodeCount),
                new ClusterSettings(
                                new RaftSettings(
                                        Duration.ofMillis(100),
                                        Duration.ofMillis(500),
                                        Duration.ofSeconds(1),
                                        Duration.ofMillis(500),
                                        64_000,
                                        2,
                                        256_000,
                                        100,
                                        60_000,
                                        60_000),
                                Long.MAX_VALUE)
                        .comparesStates(true)
                        .keepsEvents(true));
    }

    static NotebookCluster started(long seed, boolean isOnDisk, int version) {
        NotebookCluster cluster = stopped(seed);
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0).initialVersion(version);
        cluster.restart(CLIENT);
        cluster.restartAll();
        return cluster;
    }

    static NotebookCluster stopped(long seed) {
        return stopped(seed, 3);
    }

    static NotebookCluster stopped(long seed, int nodeCount) {
        return new NotebookCluster(World.ofSeed(seed), nodeCount);
    }

    void restart(NodeId machine) {
        restart(machine, nodes());
    }

    /** @param initial the initial members or, for a machine that is not among them, the contact points */
    void restart(NodeId machine, List<NodeId> initial) {
        world().node(machine).kill();
        settings().configure(machine, initial);
        startProcess(machine, process -> {
            var type = new SimulatedEntityType<>(
                    process.raft(),
                    Entity.of(
                                    Notebook.KEY,
                                    context -> new Notebook(
                                            context.getEntityId(),
                                            faults.getOrDefault(machine, Notebook.Fault.NONE),
                                            process.system().ignoreRef()))
                            .withUnique(constraints.getOrDefault(machine, new Unique<?>[0]))
                            .withViews(views.getOrDefault(machine, new View<?, ?>[0])));
            types.put(machine, type);
            if (hostsType && !machine.equals(CLIENT)) {
                type.host(typeCount);
            }
            if (hostsNeighbor && !machine.equals(CLIENT)) {
                new SimulatedEntityType<>(
                                process.raft(),
                                Entity.of(
                                        EntityTypeKey.create(Notebook.Command.class, "Neighbor"),
                                        context -> new Notebook(
                                                context.getEntityId(),
                                                Notebook.Fault.NONE,
                                                process.system().ignoreRef())))
                        .host();
            }
        });
    }

    /** Gives the nodes another release at their next start. */
    void release(String name, List<NodeId> updated) {
        var next = world().boot(SimulationConfig.of(ConfigFactory.parseMap(
                        Map.of("uitto.release", name, "uitto.entities.shared-log-by-type.Neighbor", "main"))
                .withFallback(OWN_GROUPS)));
        updated.forEach(node -> update(node, next));
    }

    /** Gives the nodes and the client these settings at their next start. */
    void configure(String hocon) {
        var next = world().boot(
                        SimulationConfig.of(ConfigFactory.parseString(hocon).withFallback(OWN_GROUPS)));
        nodes().forEach(node -> update(node, next));
        update(CLIENT, next);
    }

    void restartAll() {
        nodes().forEach(this::restart);
        settle();
    }

    void settle() {
        world().runFor(Duration.ofSeconds(5));
    }

    @Override
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId group) {
        ReplicaInstrumentation base = super.instrument(process, group);
        return process.id().equals(diverging)
                ? new ReplicaInstrumentation(base.observer(), base.raft(), base.replica(), this::diverging)
                : base;
    }

    private <C, E, S> ReplicatedBehavior<C, E, S> diverging(ReplicatedBehavior<C, E, S> behavior) {
        return new InterceptedBehavior<>(behavior, new InterceptedBehavior.EventInterceptor<C, E, S>() {

            @Override
            @SuppressWarnings("unchecked")
            public S event(S state, E event, EventHandler<S, E> handler) {
                return handler.apply(
                        state,
                        diverging != null && event instanceof EntityEvent.Happened happened
                                ? (E) happened.withEvent(new Notebook.Written("wrong"))
                                : event);
            }
        });
    }

    SimulatedEntityType<Notebook.Command> client() {
        return Objects.requireNonNull(types.get(CLIENT));
    }

    SimulatedEntityType<Notebook.Command> on(NodeId node) {
        return Objects.requireNonNull(types.get(node));
    }

    NodeId leader() {
        return leaderOf(GROUP).orElseThrow();
    }

    NodeId follower() {
        return nodes().stream()
                .filter(node -> !node.equals(leader()))
                .findFirst()
                .orElseThrow();
    }

    /** Sends the commands without waiting in between, and returns the replies. */
    List<Integer> write(List<String> ids, String line) {
        return ids.stream()
                .map(id -> client().<Integer>ask(id, replyTo -> new Notebook.Write(line, replyTo), TIMEOUT))
                .toList()
                .stream()
                .map(this::join)
                .toList();
    }

    /** Writes with the line as its idempotency key. */
    int writeOnce(String id, String line) {
        return join(AskPattern.<Object, Integer>ask(
                client().ref().unsafeUpcast(),
                replyTo ->
                        new ShardingEnvelope<>(id, new KeyedCommand.Plain(line, 1, new Notebook.Write(line, replyTo))),
                TIMEOUT,
                system().system().scheduler()));
    }

    String show(String id) {
        return join(client().read(id, Consistency.linearizable(), Notebook.Show::new, TIMEOUT));
    }

    String showOn(NodeId node, String id) {
        return join(Objects.requireNonNull(types.get(node)).read(id, Consistency.local(), Notebook.Show::new, TIMEOUT));
    }

    List<String> list(int pageSize) {
        var pager = new EntityIdPager(
                new EntityNode(processOf(CLIENT).orElseThrow().raft()),
                Notebook.KEY,
                join(client().layout(TIMEOUT)),
                TIMEOUT);
        EntityPage page = join(pager.page(Optional.empty(), pageSize));
        List<String> ids = new ArrayList<>(page.entityIds());
        while (page.next().isPresent()) {
            assertTrue(page.entityIds().size() == pageSize, "Only the last page is shorter");
            page = join(pager.page(page.next(), pageSize));
            ids.addAll(page.entityIds());
        }
        return ids;
    }

    void snapshot() {
        world().runFor(Duration.ofMillis(300));
        nodes().forEach(node -> tell(
                node, GROUP, new ReplicaInput.TakeSnapshot(system().system().ignoreRef())));
        world().runFor(Duration.ofSeconds(1));
    }

    ReplicaStatus statusOf(NodeId node) {
        return join(AskPattern.<ReplicaInput, ReplicaStatus>ask(
                replicaOf(node, GROUP).flatMap(ObservedReplica::ref).orElseThrow(),
                replyTo -> new ReplicaInput.GetReplicaStatus(replyTo, true),
                TIMEOUT,
                system().system().scheduler()));
    }

    void wipe(NodeId node) {
        world().node(node).kill();
        world().disks().of(node).wipe();
    }

    void restoreOnFirstNode(Path file) throws IOException {
        NodeId first = nodes().getFirst();
        Map<String, String> settings = new HashMap<>(Map.of("uitto.node", first.value()));
        nodes().forEach(node -> settings.put("uitto.members." + node, SimulatedCluster.addressOf(node)));
        var system = system().system();
        Restore.through(
                system,
                ConfigFactory.parseMap(settings).withFallback(system.settings().config()),
                BackupChain.endingWith(file),
                world().disks().of(first)::storeFiles);
    }

    BackupReport backUp(Path file, Optional<Path> since) {
        BackupReport report = join(startOperator(nodes())
                .raft()
                .operations()
                .backups()
                .make(new Backups.Wanted(List.of(), file, since, Duration.ofSeconds(2))));
        assertEquals(Map.of(), report.failed());
        return report;
    }

    Map<String, byte[]> filesOf(NodeId node) {
        return world().disks().of(node).storeFiles().byPath();
    }

    List<String> sliceProblems() {
        return new SliceReconciler(
                        new EntityNode(processOf(CLIENT).orElseThrow().raft()),
                        Notebook.KEY.name(),
                        nodes().stream().map(SimulatedCluster::addressOf).toList())
                .problems();
    }
}
