package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.internal.types.HostedType;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** The machines of a {@link ClusterSimulation}, which host the entity type of a {@link Workload}, and the parts that all phases share. */
public final class EntityCluster extends SimulatedCluster {

    /** The timeout for any task of a healthy cluster. */
    public static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final ClusterSetup setup;
    private final EntityTypeKey<?> key;
    private final Workload workload;
    private final Clients clients;
    private final OperatorCommands commands;
    private final Erasures erasures;
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<CompletionStage<?>> inProgress = new ArrayList<>();
    private final SplitInvariants invariants;
    private final LogHistories histories;
    private final FaultInjector faults;
    private final Coverage coverage = new Coverage();
    private final Duration epoch;
    private final Map<NodeId, EntityProcess> processes = new HashMap<>();
    private final Set<String> movedOut = new HashSet<>();
    private boolean checksLogs = true;
    private int clientCount;
    private boolean hasAllEvents;

    /** Boots the actor system. All machines are down. */
    public EntityCluster(
            World world,
            ClusterSetup setup,
            EntityTypeKey<?> key,
            SimulationConfig config,
            Function<EntityCluster, Workload> workloadFactory) {
        super(
                world,
                world.boot(config),
                setup.machines(),
                new ClusterSettings(setup.raft(), setup.snapshotAfterBytes())
                        .proxy(setup.proxy())
                        .sessions(new ClusterSettings.SessionBounds(setup.sessionExpiry(), 1_000))
                        .keepsEvents(setup.keepsEvents())
                        .diskStoreChance(setup.diskStoreChance())
                        .initialVersion(setup.initialVersion())
                        .comparesStates(setup.comparesStates()));
        this.setup = setup;
        this.key = key;
        this.hasAllEvents = setup.keepsEvents();
        this.invariants = new SplitInvariants(this);
        this.histories = new LogHistories(this);
        this.epoch = Duration.ofMillis(nowMillis());
        this.faults = new FaultInjector(
                this,
                this::restartAfterFault,
                new Story(nodes().stream().map(NodeId::value).toList()),
                false,
                coverage);
        settings().bootstrapDelay(system().system().settings().config().getDuration("uitto.raft.bootstrap-delay"));
        settings().repair(_ -> UittoSettings.of(system().system()).repair());
        // A node finds a group that it has never been in only if its settings list a member, so all nodes list each
        // other.
        nodes().forEach(node ->
                settings().configure(node, setup.members().contains(node) ? setup.members() : List.of(), nodes()));
        setup.clients().forEach(client -> settings().configure(client, nodes()));
        Stream.concat(nodes().stream(), setup.clients().stream())
                .forEach(machine -> setClockError(machine, Duration.ZERO));
        this.commands = new OperatorCommands(this);
        this.erasures = new Erasures(this);
        this.clients = new Clients(this);
        this.workload = workloadFactory.apply(this);
    }

    public ClusterSetup setup() {
        return setup;
    }

    public SplitInvariants invariants() {
        return invariants;
    }

    public LogHistories histories() {
        return histories;
    }

    public FaultInjector faults() {
        return faults;
    }

    RunReport report() {
        return report(counts, workload.requestCount(), false, coverage);
    }

    public EntityTypeKey<?> key() {
        return key;
    }

    /** Returns the Raft group that has the data of the type's group with this number. */
    public String groupOf(int number) {
        return raftGroupOf(GroupLayout.nameOf(key, number));
    }

    @Override
    public String raftGroupOf(String name) {
        return setup.isShared() && !movedOut.contains(name) ? HostedType.groupOfLog(Sharing.LOG) : name;
    }

    /** Notes the groups that moves out of the log have created. */
    void onLayout(GroupLayout layout) {
        layout.splits().stream()
                .filter(split -> split.isMove() && split.log().isEmpty())
                .forEach(split -> movedOut.add(GroupLayout.nameOf(key, split.number())));
    }

    Workload workload() {
        return workload;
    }

    public Clients clients() {
        return clients;
    }

    public OperatorCommands commands() {
        return commands;
    }

    Erasures erasures() {
        return erasures;
    }

    /** Returns whether the current history must still have its first event. */
    public boolean hasAllEvents() {
        return hasAllEvents;
    }

    void setHasAllEvents(boolean value) {
        hasAllEvents = value;
    }

    /** Counts a fault, an operation or an outcome for the report, and adds it to the trace. */
    public void count(String name) {
        world().trace().add(TimeUnit.NANOSECONDS.toMillis(world().nowNanos()) + " ms: " + name);
        counts.merge(name, 1, Integer::sum);
    }

    /** Fails the run unless {@code holds}. It does not throw, because the code under test might catch that. */
    public void require(boolean holds, String violation, Object... details) {
        if (!holds) {
            world().fail(new AssertionError("Invariant violated: " + violation + ": " + Arrays.asList(details)));
        }
    }

    /** Returns whether the run is in its first phase, in which each group has one log. */
    public boolean checksLogs() {
        return checksLogs;
    }

    /** Returns whether every request must succeed now. */
    public boolean isFailureFree() {
        return checksLogs && setup.isFailureFree();
    }

    /** Returns the correct time of day. */
    public long nowMillis() {
        return Platform.of(system().system()).currentTimeMillis();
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
                    workload.host(started);
                }
            });
        }
    }

    /** Starts a client on a new machine. */
    public EntityProcess startClient(List<NodeId> contactPoints) {
        NodeId client = new NodeId("u" + ++clientCount);
        settings().configure(client, contactPoints);
        update(client, systemOf(OPERATOR));
        start(client);
        return entitiesOn(client).orElseThrow();
    }

    /** Initializes the entity type in {@code process}. */
    EntityProcess withEntities(SimulatedProcess process) {
        SimulatedEntityType.route(
                process.system(),
                type -> workload.typeOn(
                        Objects.requireNonNull(
                                processes.get(world().runningNode().orElse(OPERATOR))),
                        type));
        EntityProcess started = new EntityProcess(
                process,
                new SimulatedEntityType<>(
                        process.raft(), workload.entity(process).withGroups(setup.groups())));
        processes.put(process.id(), started);
        return started;
    }

    /** Returns the process that {@code machine} runs; empty if it is down. */
    Optional<EntityProcess> entitiesOn(NodeId machine) {
        return processOf(machine).map(_ -> processes.get(machine));
    }

    void kill(NodeId machine) {
        world().node(machine).kill();
    }

    /** Kills the process of {@code machine}, if it runs, and starts another. */
    public void restart(NodeId machine) {
        kill(machine);
        start(machine);
    }

    /** Kills {@code node} and gives it an empty disk. */
    void wipe(NodeId node) {
        kill(node);
        world().disks().of(node).wipe();
        histories.assign(node, LogHistories.NONE);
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

    /** Runs the world until {@code condition} holds, and fails the run if it does not in time. */
    public void await(String violation, BooleanSupplier condition, Supplier<?> details) {
        long endNanos = world().nowNanos() + LIMIT.toNanos();
        for (int polls = 1; !condition.getAsBoolean(); polls++) {
            if (world().nowNanos() >= endNanos) {
                require(false, violation, details.get());
            }
            world().runFor(POLL_INTERVAL.multipliedBy(polls));
        }
    }

    /** Repeats {@code request} until it succeeds, and returns its result. Fails the run if it does not in time. */
    public <T> T retry(String violation, Supplier<CompletionStage<T>> request) {
        return join(retryAsync(violation, request));
    }

    /** Like {@link #retry}, without waiting. The attempts and the callbacks belong to no node. */
    public <T> CompletionStage<T> retryAsync(String violation, Supplier<CompletionStage<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        long endNanos = world().nowNanos() + LIMIT.toNanos();
        world().after(0, () -> attempt(violation, request, result, endNanos));
        return result;
    }

    private <T> void attempt(
            String violation, Supplier<CompletionStage<T>> request, CompletableFuture<T> result, long endNanos) {
        request.get()
                .whenCompleteAsync(
                        (value, failure) -> {
                            if (failure == null) {
                                world().after(0, () -> result.complete(value));
                            } else {
                                require(world().nowNanos() < endNanos, violation, failure);
                                world().after(
                                                POLL_INTERVAL.multipliedBy(6),
                                                () -> attempt(violation, request, result, endNanos));
                            }
                        },
                        world()::execute);
    }

    void addOperation(CompletionStage<?> operation) {
        inProgress.add(operation);
    }

    /** Waits for the operations that run in the background. */
    public void awaitOperations() {
        while (!inProgress.isEmpty()) {
            join(inProgress.removeFirst());
        }
    }

    @Override
    protected void onViolation(GroupId group, AssertionError violation) {
        world().fail(new AssertionError(group + ": " + violation, violation));
    }

    @Override
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId id) {
        boolean isOfType = id.value().endsWith("-" + key.name());
        if (setup.isShared() && id.value().equals(key.group())) {
            return observe(process, id, Optional.empty(), List.of(new RoleObserver() {
                @Override
                public void onTransition(RoleState before, Transition transition, LogView log) {
                    require(
                            transition.next().commitIndex() == 0,
                            "A shared type has got a second, empty copy",
                            process,
                            id);
                }
            }));
        } else if (!isOfType && !id.value().equals(groupOf(0))) { // The workload checks its further types itself.
            return observe(process, id, Optional.empty(), List.of());
        }
        NodeId node = process.id();
        Optional<CommittedGroup> group = checksLogs ? Optional.of(invariants.group(id)) : Optional.empty();
        List<RoleObserver> observers = new ArrayList<>(List.of(histories.observer(node, id)));
        group.ifPresent(checked -> observers.addAll(
                List.of(checked.observer(node), faults.observeNextIncarnation(node, InjectedBug.NONE))));
        return workload.instrument(node, id, observe(process, id, group.map(CommittedGroup::raft), observers));
    }
}
