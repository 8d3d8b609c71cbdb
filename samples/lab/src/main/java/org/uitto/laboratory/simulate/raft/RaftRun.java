package org.uitto.laboratory.simulate.raft;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.Story;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.ReplicaMonitor;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.history.History;
import org.uitto.testkit.internal.history.LinearizabilityChecker;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.run.Shrinker;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.support.StateCorruptor;
import org.uitto.testkit.internal.support.ValueFormatter;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.testkit.internal.world.World;
import org.uitto.text.internal.Durations;

/** One run of {@link RaftSimulation}. */
public final class RaftRun {
    private static final Duration FAULT_PERIOD = Duration.ofSeconds(10);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final int REPLIES_AFTER_FAULTS = 3;
    private static final long CHECK_STEPS = 300_000;
    private static final SimulationConfig PLAIN = config("off");
    private static final SimulationConfig SERIALIZING = config("on");

    private final RandomPlan plan;
    private final World world;
    private final RunSetup swarm;
    private final InjectedBug bug;
    private final RollingUpdate releases;
    private final Coverage coverage = new Coverage();
    private final SimulatedSystem system;
    private final SingleGroupCluster cluster;
    private final FaultInjector faults;
    private final FaultGenerator nemesis;
    private final ReplicaMonitor replicas;
    private final Story story;
    private final History<RegisterModel.Input, String> history;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private boolean areClientsRunning = true;
    private boolean readsOnNodes;
    private int readerCount;

    /** The result of a run: a report or a finding. */
    private record Outcome(
            RunPlan plan,
            Optional<DetectedBug> finding,
            Story story,
            @Nullable RunReport report) implements Shrinker.Run {}

    private RaftRun(
            RandomPlan plan, InjectedBug bug, Function<World, RunSetup> setup, FaultGenerator.Intensity intensity) {
        this.plan = plan;
        this.world = plan.world();
        this.swarm = setup.apply(world);
        this.bug = bug;
        this.system = world.boot(swarm.serializing() ? SERIALIZING : PLAIN);
        this.cluster = new SingleGroupCluster(
                world,
                system,
                swarm.nodes(),
                swarm.others(),
                new ClusterSettings(swarm.settings(), swarm.snapshotAfterBytes()).sessions(swarm.sessions()),
                this::observerOf);
        this.story = new Story(cluster.nodes().stream().map(NodeId::value).toList());
        this.faults = new FaultInjector(cluster, this::start, story, true, coverage);
        this.releases = new RollingUpdate(cluster, faults);
        this.nemesis = new FaultGenerator(cluster, faults, plan, intensity);
        this.replicas = new ReplicaMonitor(cluster, "Raft", new StateCorruptor());
        this.history = new History<>(world::nowNanos);
    }

    public static RunReport run(long seed, InjectedBug bug) {
        return generated(seed, bug).run(0);
    }

    private static RaftRun generated(long seed, InjectedBug bug) {
        return new RaftRun(RandomPlan.of(seed), bug, RunSetup::generate, FaultGenerator.Intensity.FIERCE);
    }

    public static RunReport check(long seed, InjectedBug bug) {
        Outcome generated = generated(seed, bug).outcome();
        if (generated.report() != null) {
            return generated.report();
        }
        throw failure(
                generated.plan(),
                Shrinker.shortest(generated, smaller -> repeat(smaller, bug).outcome()));
    }

    private static TestKitFailure failure(RunPlan generated, Outcome shortest) {
        String repeat = "RaftSimulation.replay(\"" + shortest.plan().token() + "\")";
        DetectedBug finding = shortest.finding().orElseThrow();
        return finding.toFailure("Raft", generated, shortest.plan(), shortest.story(), repeat);
    }

    public static Story replay(String token, InjectedBug bug) {
        RunPlan generated = generated(RunPlan.seedOf(token), bug).outcome().plan();
        Outcome outcome = repeat(generated.select(token), bug).outcome();
        if (outcome.finding().isPresent()) {
            throw failure(generated, outcome);
        }
        return outcome.story();
    }

    /** Creates a run that repeats {@code plan}, which is all or part of an earlier run's plan. */
    private static RaftRun repeat(RunPlan plan, InjectedBug bug) {
        return new RaftRun(RandomPlan.repeating(plan), bug, RunSetup::generate, FaultGenerator.Intensity.FIERCE);
    }

    /** Runs a seed, and then repeats the plan that it generated. */
    public static List<RunReport> runTwice(long seed) {
        RaftRun generated = generated(seed, InjectedBug.NONE);
        RunReport report = generated.run(0);
        return List.of(
                report, repeat(generated.generatedPlan(), InjectedBug.NONE).run(0));
    }

    /**
     * Runs a seed with a custom cluster and workload for {@code operations} client operations, the last tenth of them
     * without faults.
     *
     * @return the report, and the client history in order of completion
     */
    static Recorded record(long seed, int operations, Function<World, RunSetup> setup) {
        RaftRun simulation = new RaftRun(RandomPlan.of(seed), InjectedBug.NONE, setup, FaultGenerator.Intensity.MILD);
        RunReport report = simulation.run(operations);
        return new Recorded(report, simulation.history.operations());
    }

    /** The report and client history of a run. */
    record Recorded(RunReport report, List<Operation<RegisterModel.Input, String>> operations) {}

    private static SimulationConfig config(String testSerialization) {
        return SimulationConfig.of(
                ConfigFactory.parseString("uitto.simulation.journal.test-serialization = " + testSerialization));
    }

    private RoleObserver observerOf(NodeId node) {
        return faults.observeNextIncarnation(node, bug);
    }

    private void start(NodeId node) {
        releases.configure(node);
        cluster.start(node, ReplicatedRegisters::new);
        if (readsOnNodes) {
            startReader(node);
        }
    }

    /** The other clients have machines of their own, so they never ask a follower for the read index. */
    private void startReader(NodeId node) {
        String name = node + "-reader" + ++readerCount;
        Workload first = swarm.workloads().getFirst().apply(0);
        // Long pauses let the group quiesce.
        Workload reads = new Workload(
                first.keys().subList(0, 1),
                Workload.ONLY_READS,
                first.maxPauseMillis() > 100 ? first.maxPauseMillis() : 10);
        cluster.useProxyOf(
                node,
                (proxy, isAlive) -> new SimulatedClient(
                                world,
                                system.system(),
                                name,
                                proxy,
                                history,
                                _ -> reads,
                                () -> areClientsRunning && isAlive.getAsBoolean())
                        .readingByReadIndex()
                        .next());
    }

    private RunPlan generatedPlan() {
        return plan.plan(cluster.nodes().size());
    }

    private Outcome outcome() {
        try {
            RunReport report = run(0);
            return new Outcome(generatedPlan(), Optional.empty(), story, report);
        } catch (SimulationFailure e) {
            DetectedBug finding = DetectedBug.in(e);
            story.noteForAll(world.nowNanos(), ValueFormatter.text(String.valueOf(finding.getMessage())));
            return new Outcome(generatedPlan(), Optional.of(finding), story, null);
        }
    }

    private RunReport run(int operations) {
        try {
            return execute(operations);
        } catch (DetectedBug e) {
            throw new SimulationFailure(world, e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // NONE is a single instance.
    private RunReport execute(int operations) {
        world.trace().keepLast(200);
        readsOnNodes = operations == 0
                && bug == InjectedBug.NONE
                && world.random("readers on nodes").chance(0.3);
        if (operations == 0 && bug == InjectedBug.NONE) {
            releases.mayStartOld();
        }
        cluster.nodes().forEach(this::start);
        replicas.start();
        int number = 0;
        for (IntFunction<Workload> workload : swarm.workloads()) {
            startClient(++number, workload);
        }
        nemesis.start();
        AdminOperations admin = new AdminOperations(cluster, plan, story, () -> areClientsRunning);
        // Leadership transfers make failovers rarer, and it is failovers that expose an injected bug.
        if (bug == InjectedBug.NONE && swarm.transfersLeadership()) {
            admin.startLeadershipTransfers();
        }
        if (bug == InjectedBug.NONE && !swarm.others().isEmpty()) {
            admin.startMembershipChanges(faults.losses(), releases::upgradeVersion);
        }
        if (operations > 0) {
            awaitOperations(operations - operations / 10);
        } else {
            world.runFor(plan.faultPeriod(FAULT_PERIOD));
        }

        faults.healAll();
        if (operations > 0) {
            awaitOperations(operations);
        } else {
            awaitReplies();
        }
        areClientsRunning = false;
        replicas.awaitAgreement(RECOVERY_TIMEOUT);
        return report(DetectedBug.isUndecided(
                "Raft", new LinearizabilityChecker<>(new RegisterModel(), CHECK_STEPS).check(history.operations())));
    }

    private void startClient(int number, IntFunction<Workload> workload) {
        String name = "c" + number;
        if (!plan.isFinished(number, 0)) {
            story.addClient(name);
        }
        cluster.startClient(new NodeId(name), proxy -> {
            SimulatedClient client = new SimulatedClient(
                            world, system.system(), name, proxy, history, workload, () -> areClientsRunning)
                    .following(plan, number, story);
            boolean onlyReads = workload.apply(0).weights().equals(Workload.ONLY_READS);
            clients.add(onlyReads ? client.readingByLease() : client);
            client.next();
        });
    }

    private void awaitOperations(int count) {
        if (!world.runUntil(() -> history.endedCount() >= count, MAX_DURATION)) {
            throw new DetectedBug(
                    DetectedBug.Kind.NO_ANSWER,
                    "Only " + history.endedCount() + " of " + count + " operations completed in "
                            + Durations.format(MAX_DURATION));
        }
    }

    /** Checks liveness: once all faults are healed, every client must get replies. */
    private void awaitReplies() {
        long healedAtNanos = world.nowNanos();
        Map<SimulatedClient, Integer> targets = new HashMap<>();
        clients.forEach(client -> targets.put(client, client.okCount() + REPLIES_AFTER_FAULTS));
        boolean replied = world.runUntil(
                () -> clients.stream()
                        .allMatch(client -> client.okCount() >= targets.getOrDefault(client, 0)
                                || client.isFinished(healedAtNanos)),
                RECOVERY_TIMEOUT);
        if (!replied) {
            throw new DetectedBug(
                    DetectedBug.Kind.NO_ANSWER,
                    "No replies within " + Durations.format(RECOVERY_TIMEOUT) + " after the last fault: "
                            + replicas.refresh().values());
        }
    }

    private RunReport report(boolean undecided) {
        return cluster.report(faults.counts(), history.operations().size(), undecided, coverage);
    }
}
