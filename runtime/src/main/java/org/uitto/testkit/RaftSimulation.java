package org.uitto.testkit;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RoleObserver;

/**
 * One run of Raft's simulation: replicas on one, three or five nodes, clients, and faults for a while; then the faults end,
 * and the group must come back to one leader, equal replicas, and answers. All of it is drawn from the seed: the same seed
 * is the same run, on every machine.
 */
@InternalApi
public final class RaftSimulation {
    private static final Duration TROUBLE = Duration.ofSeconds(10);
    private static final Duration RECOVERY = Duration.ofSeconds(90);
    private static final Duration LONGEST = Duration.ofDays(1);
    private static final int ANSWERS_AFTERWARDS = 3;
    private static final long CHECK_STEPS = 300_000;
    private static final SimulationConfig PLAIN = config("off");
    private static final SimulationConfig SERIALIZING = config("on");

    private final RandomPlan plan;
    private final World world;
    private final Swarm swarm;
    private final InjectedBug sabotage;
    private final Coverage coverage = new Coverage();
    private final SimulatedSystem system;
    private final SimulatedCluster cluster;
    private final FaultInjector faults;
    private final FaultGenerator nemesis;
    private final ReplicaWatch replicas;
    private final Story story;
    private final History<RegisterModel.Input, String> history;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private boolean clientsGoOn = true;

    /**
     * What a run was like.
     *
     * @param traceHash of all that happened, in order: equal runs have equal hashes
     * @param virtualNanos how long it lasted, on the world's clock
     * @param leaderCount how many terms had a leader
     * @param committedCount how many entries were committed
     * @param compactionCount how often a log was compacted behind a snapshot
     * @param installationCount how often a node took a snapshot over from its leader
     * @param reconfigurationCount how many configurations were committed
     * @param operationCount how many operations of clients came to an end, known or not
     * @param undecided whether the history was too hard to judge
     * @param faults how often each kind of fault struck
     * @param messages how many messages met each fate
     * @param coverage what the run reached
     */
    public record Report(
            long seed,
            long traceHash,
            long steps,
            long virtualNanos,
            int nodeCount,
            int leaderCount,
            int committedCount,
            int compactionCount,
            int installationCount,
            int reconfigurationCount,
            int operationCount,
            boolean undecided,
            Map<String, Integer> faults,
            Map<String, Long> messages,
            Coverage coverage) {
        /** What the run of {@code cluster} was like. */
        static Report of(
                SimulatedCluster cluster,
                Map<Fault, Integer> faults,
                int operationCount,
                boolean undecided,
                Coverage coverage) {
            World world = cluster.world();
            RaftInvariants invariants = cluster.invariants();
            Map<String, Integer> struck = new TreeMap<>();
            faults.forEach((fault, count) -> struck.put(fault.name(), count));
            Map<String, Long> messages = new TreeMap<>();
            for (MessageFate fate : MessageFate.values()) {
                messages.put(fate.name(), world.network().count(fate));
            }
            return new Report(
                    world.seed(),
                    world.trace().hash(),
                    world.steps(),
                    world.nowNanos(),
                    cluster.nodes().size(),
                    invariants.leaderCount(),
                    invariants.committedCount(),
                    invariants.compactionCount(),
                    invariants.installationCount(),
                    invariants.reconfigurationCount(),
                    operationCount,
                    undecided,
                    struck,
                    messages,
                    coverage);
        }
    }

    /** What came of a run: a report or a finding. */
    private record Outcome(
            RunPlan plan,
            Optional<Finding> finding,
            Story story,
            @Nullable Report report) implements Shrinker.Run {}

    private RaftSimulation(
            RandomPlan plan, InjectedBug sabotage, Function<World, Swarm> shape, FaultGenerator.Intensity temper) {
        this.plan = plan;
        this.world = plan.world();
        this.swarm = shape.apply(world);
        this.sabotage = sabotage;
        this.system = world.boot(swarm.serializing() ? SERIALIZING : PLAIN);
        this.cluster = new SimulatedCluster(
                world,
                system,
                swarm.nodes(),
                swarm.others(),
                swarm.settings(),
                swarm.snapshotAfterBytes(),
                swarm.sessions(),
                this::watching);
        this.story = new Story(cluster.nodes().stream().map(NodeId::value).toList());
        this.faults = new FaultInjector(cluster, this::start, story, true, coverage);
        this.nemesis = new FaultGenerator(cluster, faults, plan, temper);
        this.replicas = new ReplicaWatch(cluster, "Raft", new StateCorruptor());
        this.history = new History<>(world::nowNanos);
    }

    /**
     * Runs a seed.
     *
     * @throws SimulationFailure at the first violation, with the steps that led to it
     */
    public static Report run(long seed) {
        return run(seed, InjectedBug.NONE);
    }

    static Report run(long seed, InjectedBug sabotage) {
        return drawn(seed, sabotage).run(0);
    }

    private static RaftSimulation drawn(long seed, InjectedBug sabotage) {
        return new RaftSimulation(RandomPlan.of(seed), sabotage, Swarm::drawn, FaultGenerator.Intensity.FIERCE);
    }

    /**
     * Runs a seed, and if it shows a violation, finds out how few faults and operations of clients it takes.
     *
     * @throws TestKitFailure with the short story of the first violation
     */
    public static Report check(long seed) {
        return check(seed, InjectedBug.NONE);
    }

    static Report check(long seed, InjectedBug sabotage) {
        Outcome drawn = drawn(seed, sabotage).outcome();
        if (drawn.report() != null) {
            return drawn.report();
        }
        throw failure(
                drawn.plan(),
                Shrinker.shortest(drawn, smaller -> again(smaller, sabotage).outcome()));
    }

    private static TestKitFailure failure(RunPlan drawn, Outcome shortest) {
        String again = "RaftSimulation.replay(\"" + shortest.plan().token() + "\")";
        Finding finding = shortest.finding().orElseThrow();
        return new TestKitFailure("Raft", finding, drawn, shortest.plan(), shortest.story(), again);
    }

    /**
     * Runs a seed, or the short story of a failure, step by step the same as before and on the calling thread.
     *
     * @param token a seed, or what {@link TestKitFailure#token} has named
     * @throws TestKitFailure if there is a violation in it
     * @return what happened, if there is none
     */
    public static Story replay(String token) {
        return replay(token, InjectedBug.NONE);
    }

    static Story replay(String token, InjectedBug sabotage) {
        RunPlan drawn = drawn(RunPlan.seedOf(token), sabotage).outcome().plan();
        Outcome outcome = again(drawn.select(token), sabotage).outcome();
        if (outcome.finding().isPresent()) {
            throw failure(drawn, outcome);
        }
        return outcome.story();
    }

    /** The run of {@code plan}, which another run has drawn, or of a part of it. */
    private static RaftSimulation again(RunPlan plan, InjectedBug sabotage) {
        return new RaftSimulation(RandomPlan.again(plan), sabotage, Swarm::drawn, FaultGenerator.Intensity.FIERCE);
    }

    /** Runs a seed, and then once more what it has drawn. */
    static List<Report> runTwice(long seed) {
        RaftSimulation drawn = drawn(seed, InjectedBug.NONE);
        Report report = drawn.run(0);
        return List.of(report, again(drawn.drawnPlan(), InjectedBug.NONE).run(0));
    }

    /**
     * Runs a seed of a shape of its own for {@code operations} operations of its clients, the last tenth without faults.
     *
     * @return what the clients did and saw, in the order in which it ended
     */
    static Recorded record(long seed, int operations, Function<World, Swarm> shape) {
        RaftSimulation simulation =
                new RaftSimulation(RandomPlan.of(seed), InjectedBug.NONE, shape, FaultGenerator.Intensity.MILD);
        Report report = simulation.run(operations);
        return new Recorded(report, simulation.history.operations());
    }

    /** A run, and its history. */
    record Recorded(Report report, List<Operation<RegisterModel.Input, String>> operations) {}

    private static SimulationConfig config(String testSerialization) {
        return SimulationConfig.of(
                ConfigFactory.parseString("uitto.simulation.journal.test-serialization = " + testSerialization));
    }

    private RoleObserver watching(NodeId node) {
        return faults.observeNextIncarnation(node, sabotage);
    }

    private void start(NodeId node) {
        cluster.start(node, new RegisterStore());
    }

    private RunPlan drawnPlan() {
        return plan.plan(cluster.nodes().size());
    }

    private Outcome outcome() {
        try {
            Report report = run(0);
            return new Outcome(drawnPlan(), Optional.empty(), story, report);
        } catch (SimulationFailure e) {
            Finding finding = Finding.in(e);
            story.toAll(world.nowNanos(), ValueFormatter.text(String.valueOf(finding.getMessage())));
            return new Outcome(drawnPlan(), Optional.of(finding), story, null);
        }
    }

    private Report run(int operations) {
        try {
            return live(operations);
        } catch (Finding e) {
            throw new SimulationFailure(world, e);
        }
    }

    private Report live(int operations) {
        world.trace().keepLast(200);
        cluster.nodes().forEach(this::start);
        replicas.begin();
        int number = 0;
        for (IntFunction<Workload> workload : swarm.workloads()) {
            startClient(++number, workload);
        }
        nemesis.start();
        AdminOperations orders = new AdminOperations(cluster, plan, story, () -> clientsGoOn);
        // Orderly changes of leader make the disorderly ones rarer, in which a broken rule shows.
        if (sabotage == InjectedBug.NONE && swarm.handingOver()) {
            orders.startLeadershipTransfers();
        }
        if (sabotage == InjectedBug.NONE && !swarm.others().isEmpty()) {
            orders.startMembershipChanges(faults.losses());
        }
        if (operations > 0) {
            awaitOperations(operations - operations / 10);
        } else {
            world.runFor(plan.trouble(TROUBLE));
        }

        faults.healAll();
        if (operations > 0) {
            awaitOperations(operations);
        } else {
            awaitAnswers();
        }
        clientsGoOn = false;
        replicas.awaitAgreement(RECOVERY);
        return report(Finding.isUndecided(
                "Raft", new LinearizabilityChecker<>(new RegisterModel(), CHECK_STEPS).check(history.operations())));
    }

    private void startClient(int number, IntFunction<Workload> workload) {
        String name = "c" + number;
        if (!plan.isOver(number, 0)) {
            story.addClient(name);
        }
        cluster.startClient(new NodeId(name), proxy -> {
            SimulatedClient client = new SimulatedClient(
                            world, system.system(), name, proxy, history, workload, () -> clientsGoOn)
                    .following(plan, number, story);
            boolean onlyReads = workload.apply(0).weights().equals(Workload.ONLY_READS);
            clients.add(onlyReads ? client.readingByLease() : client);
            client.next();
        });
    }

    private void awaitOperations(int count) {
        if (!world.runUntil(() -> history.endedCount() >= count, LONGEST)) {
            throw new Finding(
                    Finding.Kind.NO_ANSWER,
                    "Only " + history.endedCount() + " of " + count + " operations in " + LONGEST);
        }
    }

    /** Once nothing is broken any more every client must get its answers (liveness). */
    private void awaitAnswers() {
        long mendedAtNanos = world.nowNanos();
        Map<SimulatedClient, Integer> wanted = new HashMap<>();
        clients.forEach(client -> wanted.put(client, client.okCount() + ANSWERS_AFTERWARDS));
        boolean answered = world.runUntil(
                () -> clients.stream()
                        .allMatch(client ->
                                client.okCount() >= wanted.getOrDefault(client, 0) || client.isThrough(mendedAtNanos)),
                RECOVERY);
        if (!answered) {
            throw new Finding(
                    Finding.Kind.NO_ANSWER,
                    "No answers within " + RECOVERY + " after the last fault: "
                            + replicas.refresh().values());
        }
    }

    private Report report(boolean undecided) {
        return Report.of(cluster, faults.counts(), history.operations().size(), undecided, coverage);
    }
}
