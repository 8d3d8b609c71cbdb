package org.uitto.laboratory.simulate.cluster;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.uitto.entity.Entity;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.machine.InterceptedBehavior;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.Coverage;
import org.uitto.testkit.SimulationConfig;
import org.uitto.testkit.Story;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.support.InjectedBug;

/** The machines of a {@link ClusterSimulation}, which host the type {@link HashChain}, and the checkers that observe them. */
final class EntityCluster extends SimulatedCluster {
    private static final SimulationConfig CONFIG =
            SimulationConfig.of(ConfigFactory.parseString(HashChain.REGISTRATIONS + "uitto.erasure.delay = 300 ms"));

    /** The timeout for any task of a healthy cluster. */
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ClusterSetup setup;
    private final Violations violations;
    private final SplitInvariants invariants;
    private final OperatorInvariants histories;
    private final FaultInjector faults;
    private final Coverage coverage = new Coverage();
    private final Platform platform;
    private final Duration epoch;
    private final Map<NodeId, EntityProcess> processes = new HashMap<>();
    private boolean checksLogs = true;
    private int clientCount;
    private int lastId = 1_000_000; // Above the ids of EntityHistories.

    EntityCluster(World world, ClusterSetup setup) {
        super(
                world,
                world.boot(CONFIG),
                setup.machines(),
                new ClusterSettings(setup.raft(), setup.snapshotAfterBytes())
                        .proxy(setup.proxy())
                        .sessions(new ClusterSettings.SessionBounds(setup.sessionExpiry(), 1_000))
                        .keepsEvents(setup.keepsEvents())
                        .diskStoreChance(Math.floorMod(world.seed(), 3) / 2.0)
                        .initialVersion(setup.initialVersion())
                        .comparesStates(setup.comparesStates()));
        this.setup = setup;
        this.violations = new Violations(world);
        this.invariants = new SplitInvariants(this, setup);
        this.histories = new OperatorInvariants(world);
        this.platform = Platform.of(system().system());
        this.epoch = Duration.ofMillis(platform.currentTimeMillis());
        this.faults = new FaultInjector(
                this,
                this::restartAfterFault,
                new Story(nodes().stream().map(NodeId::value).toList()),
                false,
                coverage);
        settings().bootstrapDelay(system().system().settings().config().getDuration("uitto.raft.bootstrap-delay"));
        settings().repair(node -> UittoSettings.of(system().system()).repair());
        // A node finds a group that it has never been in only if its settings list a member, so all nodes list each
        // other.
        nodes().forEach(node ->
                settings().configure(node, setup.members().contains(node) ? setup.members() : List.of(), nodes()));
        setup.clients().forEach(client -> settings().configure(client, nodes()));
        Stream.concat(nodes().stream(), setup.clients().stream())
                .forEach(machine -> setClockError(machine, Duration.ZERO));
    }

    ClusterSetup setup() {
        return setup;
    }

    SplitInvariants invariants() {
        return invariants;
    }

    OperatorInvariants histories() {
        return histories;
    }

    FaultInjector faults() {
        return faults;
    }

    Coverage coverage() {
        return coverage;
    }

    /** Returns a command id that is unique in the run. */
    int nextId() {
        return ++lastId;
    }

    /** Ends the checks that assume one log for each group, before an operator replaces logs. Applies to the nodes that start from now on. */
    void stopCheckingLogs() {
        checksLogs = false;
    }

    /** The end of a fault may come so late that the operator has stopped the node on purpose. */
    private void restartAfterFault(NodeId node) {
        if (checksLogs) {
            start(node);
        }
    }

    /** Starts {@code machine} with the disk and the settings that it has, unless it is up. */
    void start(NodeId machine) {
        if (!world().node(machine).isUp()) {
            startProcess(machine, process -> {
                EntityProcess started = withEntities(process);
                if (nodes().contains(machine)) {
                    started.entities().host();
                }
            });
        }
    }

    /** Starts a client on a new machine. */
    EntityProcess startClient(List<NodeId> contactPoints) {
        NodeId client = new NodeId("u" + ++clientCount);
        settings().configure(client, contactPoints);
        start(client);
        return entitiesOn(client).orElseThrow();
    }

    /** Initializes the entity type in {@code process}. */
    EntityProcess withEntities(SimulatedProcess process) {
        EntityProcess started = new EntityProcess(
                process,
                new SimulatedEntityType<>(
                        process.raft(),
                        Entity.of(
                                        HashChain.KEY,
                                        context -> new HashChain(
                                                context.getEntityId(),
                                                histories.handlerObserver(process.id(), context.getEntityId())))
                                .withGroups(setup.groups())));
        processes.put(process.id(), started);
        return started;
    }

    /** Returns the process that {@code machine} runs; empty if it is down. */
    Optional<EntityProcess> entitiesOn(NodeId machine) {
        return processOf(machine).map(running -> processes.get(machine));
    }

    void kill(NodeId machine) {
        world().node(machine).kill();
    }

    /** Kills {@code node} and gives it an empty disk. */
    void wipe(NodeId node) {
        kill(node);
        world().disks().of(node).wipe();
        histories.assign(node, OperatorInvariants.NONE);
    }

    /** Makes the wall clock of {@code machine} wrong by {@code error}; zero corrects it. */
    void setClockError(NodeId machine, Duration error) {
        setClockOffset(machine, epoch.plus(error));
    }

    /** Drops the requests for event pages between nodes for a while, but not for so long that a replica gives up and leaves a gap. */
    void interruptEventCopies() {
        long endNanos = world().nowNanos() + Duration.ofSeconds(10).toNanos();
        dropIf((from, message) ->
                message instanceof ReplicaInput.GetEvents && world().nowNanos() < endNanos && nodes().contains(from));
    }

    /** Runs the world until {@code stage} is complete, and returns its result. */
    <T> T join(CompletionStage<T> stage) {
        return platform.join(stage);
    }

    /** Runs the world until {@code condition} holds, and fails the run if it does not in time. */
    void await(String violation, BooleanSupplier condition, Supplier<?> details) {
        long endNanos = world().nowNanos() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (world().nowNanos() >= endNanos) {
                violations.require(false, violation, details.get());
            }
            world().runFor(POLL_INTERVAL);
        }
    }

    /** Repeats {@code request} until it succeeds, and returns its result. Fails the run if it does not in time. */
    <T> T retry(String violation, Supplier<CompletionStage<T>> request) {
        List<T> results = new ArrayList<>();
        Set<String> failures = new LinkedHashSet<>();
        await(
                violation,
                () -> {
                    try {
                        return results.add(join(request.get()));
                    } catch (CompletionException e) {
                        failures.add(String.valueOf(e.getCause()));
                        return false;
                    }
                },
                () -> failures);
        return results.get(0);
    }

    @Override
    protected void onViolation(GroupId group, AssertionError violation) {
        world().fail(new AssertionError(group + ": " + violation, violation));
    }

    @Override
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId id) {
        NodeId node = process.id();
        Optional<CommittedGroup> group = checksLogs ? Optional.of(invariants.group(id)) : Optional.empty();
        List<RoleObserver> observers = new ArrayList<>(List.of(histories.observer(node, id)));
        group.ifPresent(checked -> observers.addAll(
                List.of(checked.observer(node), faults.observeNextIncarnation(node, InjectedBug.NONE))));
        ReplicaInstrumentation base = observe(process, id, group.map(CommittedGroup::raft), observers);
        return new ReplicaInstrumentation(
                base.observer(),
                base.raft(),
                replica -> base.replica()
                        .apply(group.map(checked -> checked.checking(node, replica))
                                .orElse(replica)),
                behavior -> observed(behavior, node, id, group));
    }

    private <C, E, S> ReplicatedBehavior<C, E, S> observed(
            ReplicatedBehavior<C, E, S> behavior, NodeId node, GroupId id, Optional<CommittedGroup> group) {
        return new InterceptedBehavior<>(behavior, (state, command, handler) -> {
            histories.beforeCommand(node, id);
            return group.isEmpty()
                    ? handler.get()
                    : invariants
                            .commands()
                            .handle(group.get().number(), group.get().raft(), node, command, handler);
        });
    }
}
