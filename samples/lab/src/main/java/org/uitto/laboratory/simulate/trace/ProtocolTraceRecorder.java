package org.uitto.laboratory.simulate.trace;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.laboratory.simulate.raft.SimulatedClient;
import org.uitto.laboratory.simulate.raft.Workload;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.history.History;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.invariants.NodeObserver;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.world.DiskConditions;
import org.uitto.testkit.internal.world.NetworkConditions;
import org.uitto.testkit.internal.world.SimulatedNetwork.Link;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.testkit.internal.world.World;

/** Runs the simulation of a {@link ProtocolTraceRun} and records its events. */
public final class ProtocolTraceRecorder {

    private static final List<NodeId> NODES = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final World world;
    private final SingleGroupCluster cluster;
    private final SeededRandom random;
    private final ProtocolTrace trace;
    private final int maxEvents;
    private NodeId latestLeader = NODES.getFirst();
    private long leaderCount;

    private ProtocolTraceRecorder(long seed, int maxEvents, InjectedBug bug) {
        this.world = World.ofSeed(seed);
        this.random = world.random("trace");
        this.maxEvents = maxEvents;
        this.trace = new ProtocolTrace(NODES, maxEvents);
        SimulatedSystem system = world.boot(SimulationConfig.defaults());
        this.cluster =
                new SingleGroupCluster(world, system, NODES, settings(), Long.MAX_VALUE, node -> observerOf(node, bug));
        for (int client = 1; client <= 1 + random.below(3); client++) {
            startClient(system, "c" + client);
        }
    }

    static List<TraceEvent> events(long seed, int maxEvents, InjectedBug bug) {
        if (maxEvents < ProtocolTraceRun.MIN_EVENTS || maxEvents > ProtocolTraceRun.MAX_EVENTS) {
            throw new IllegalArgumentException("A trace must have " + ProtocolTraceRun.MIN_EVENTS + " to "
                    + ProtocolTraceRun.MAX_EVENTS + " events, not " + maxEvents);
        }
        return new ProtocolTraceRecorder(seed, maxEvents, bug).run();
    }

    private static RaftSettings settings() {
        return new RaftSettings(
                Duration.ofMillis(300),
                Duration.ofMillis(1_500),
                Duration.ofMillis(3_000),
                Duration.ofMillis(1_000),
                4_096,
                2,
                64_000,
                100,
                100,
                100);
    }

    private List<TraceEvent> run() {
        long delayMicros = random.between(300, 2_000);
        world.network()
                .conditions(NetworkConditions.calm()
                        .withDelay(Duration.ofNanos(delayMicros * 1_000), Duration.ofNanos(delayMicros * 1_000)));
        for (NodeId from : NODES) {
            world.disks().of(from).conditions(new DiskConditions(5_000, 20_000, 0, 0, 0));
            for (NodeId to : NODES) {
                world.network().slow(new Link(from, to), Duration.ofNanos(random.between(0, 2_000_000)));
            }
        }
        NODES.forEach(this::start);
        await("enough replication before a crash", () -> leaderCount > 0 && trace.size() >= maxEvents * 35 / 100);
        NodeId victim = random.chance(0.6) ? latestLeader : NODES.get(random.below(NODES.size()));
        await("a moment with no disk write in flight", () -> trace.of(victim).isIdle());
        world.node(victim).kill();
        long before = leaderCount;
        await(
                "a leader after the crash, and replication",
                () -> (leaderCount > before || !victim.equals(latestLeader)) && trace.size() >= maxEvents * 65 / 100);
        start(victim);
        await("the last event", trace::isFull);
        return trace.events();
    }

    private void await(String description, BooleanSupplier condition) {
        if (!world.runUntil(condition, TIMEOUT)) {
            throw new SimulationFailure(world, new AssertionError("Timed out waiting for " + description));
        }
    }

    private void start(NodeId node) {
        cluster.start(node, ReplicatedRegisters::new);
    }

    private void startClient(SimulatedSystem system, String name) {
        List<String> keys = IntStream.range(0, 5).mapToObj(key -> "k" + key).toList();
        Workload workload = new Workload(keys, List.of(0, 2, 1, 0, 0), random.between(2, 10));
        History<RegisterModel.Input, String> history = new History<>(world::nowNanos);
        cluster.startClient(
                new NodeId(name),
                proxy -> new SimulatedClient(
                                world, system.system(), name, proxy, history, _ -> workload, () -> !trace.isFull())
                        .next());
    }

    private RoleObserver observerOf(NodeId node, InjectedBug bug) {
        TracedNode traced = trace.of(node);
        return new NodeObserver() {
            @Override
            public void onInput(RaftInput input) {
                traced.onInput(input);
            }

            @Override
            public void onStarted(RoleState initial, LogView log) {
                traced.onStarted(initial, log);
            }

            @Override
            public Transition onDecision(RoleState before, Transition decision, LogView log) {
                return bug.replace(before, decision, log);
            }

            @Override
            public void onTransition(RoleState before, Transition transition, LogView log) {
                traced.onTransition(before, transition, log);
                if (transition.next() instanceof Leader && !(before instanceof Leader)) {
                    latestLeader = node;
                    leaderCount++;
                }
            }

            @Override
            public void onDurable(Persisted persisted) {
                traced.onDurable(persisted);
            }
        };
    }

    public static List<String> lines(long seed, int maxEvents) {
        List<TraceEvent> events = events(seed, maxEvents, InjectedBug.NONE);
        TraceSpecification.validate(events);
        return LongStream.range(0, events.size())
                .mapToObj(number -> events.get((int) number).json(number + 1))
                .toList();
    }
}
