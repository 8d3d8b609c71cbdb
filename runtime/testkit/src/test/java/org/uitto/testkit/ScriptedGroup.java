package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.core.Transition;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.internal.LogView;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.machine.InterceptedBehavior;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.support.StateCorruptor;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/**
 * Base class for scripted scenarios on a simulated group with one client and, by default, three nodes. The invariants
 * are checked at every step.
 */
abstract class ScriptedGroup {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    static final Duration LONG = Duration.ofSeconds(20);
    static final NodeId N1 = new NodeId("n1");
    static final NodeId N2 = new NodeId("n2");
    static final NodeId N3 = new NodeId("n3");
    static final List<NodeId> ALL = List.of(N1, N2, N3);

    final World world = World.ofSeed(15);
    final SimulatedSystem system = world.boot(SimulationConfig.defaults());
    final Map<NodeId, ReplicaStatus> statuses = new HashMap<>();
    final AtomicReference<@Nullable ActorRef<ReplicaStatus>> inbox = new AtomicReference<>();
    final AtomicReference<@Nullable ActorRef<Object>> proxy = new AtomicReference<>();
    final SingleGroupCluster cluster = new SingleGroupCluster(
            world,
            system,
            members(),
            spares(),
            new ClusterSettings(settings(), 2_000).initialVersion(ProtocolVersion.EIGHTH),
            this::watching);
    final Set<NodeId> everRejoined = new TreeSet<>();
    /** The snapshot indexes at which each node has compacted its log. */
    final Map<NodeId, Set<Long>> compactedAt = new HashMap<>();

    /** The initial members. */
    List<NodeId> members() {
        return ALL;
    }

    /** Nodes that are not initial members. */
    List<NodeId> spares() {
        return List.of();
    }

    /** The Raft settings of all nodes. */
    RaftSettings settings() {
        return ClusterSettings.withElectionTimeout(Duration.ofMillis(250), Duration.ofMillis(500));
    }

    /** Called with each transition of {@code node} before it is carried out. */
    void beforeApplying(NodeId node, Transition decision) {}

    RoleObserver watching(NodeId node) {
        return new RoleObserver() {
            @Override
            public void onTransition(RoleState before, Transition transition, LogView now) {
                beforeApplying(node, transition);
                if (transition.next() instanceof Newcomer) {
                    everRejoined.add(node);
                }
                for (LogMutation write : transition.writes()) {
                    if (write instanceof PrefixCompacted compacted) {
                        compactedAt
                                .computeIfAbsent(node, _ -> new TreeSet<>())
                                .add(compacted.snapshot().position().index());
                    }
                }
            }
        };
    }

    void startGroup() {
        members().forEach(this::start);
        system.spawn(
                "statuses",
                Behaviors.<ReplicaStatus>receiveMessage(status -> {
                    statuses.put(status.group().node(), status);
                    return Behaviors.same();
                }),
                inbox::set);
        cluster.startClient(new NodeId("client"), proxy::set);
        await("a leader", this::hasLeader);
    }

    void start(NodeId node) {
        cluster.start(node, ReplicatedRegisters::new);
    }

    void await(String what, java.util.function.BooleanSupplier condition) {
        assertTrue(holdsWithin(MAX_WAIT, condition), () -> "Timed out waiting for " + what + ": " + statuses);
    }

    boolean holdsWithin(Duration bound, java.util.function.BooleanSupplier condition) {
        Duration step = Duration.ofMillis(50);
        for (Duration waited = Duration.ZERO; waited.compareTo(bound) < 0; waited = waited.plus(step)) {
            if (condition.getAsBoolean()) {
                return true;
            }
            world.runFor(step);
        }
        return condition.getAsBoolean();
    }

    @Nullable
    Role role(NodeId node) {
        ActorRef<ReplicaStatus> target = inbox.get();
        statuses.remove(node);
        if (target != null) {
            cluster.askStatus(node, target);
            world.runFor(Duration.ofMillis(10));
        }
        ReplicaStatus status = statuses.get(node);
        return status == null ? null : status.group().role();
    }

    /** Returns the status of {@code node}, which must be up. */
    ReplicaStatus status(NodeId node) {
        await("the status of " + node, () -> role(node) != null);
        return Objects.requireNonNull(statuses.get(node));
    }

    boolean hasLeader() {
        return cluster.nodes().stream().anyMatch(node -> world.node(node).isUp() && role(node) == Role.LEADER);
    }

    NodeId leader() {
        return cluster.nodes().stream()
                .filter(node -> role(node) == Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    NodeId follower() {
        return cluster.nodes().stream()
                .filter(node -> role(node) == Role.FOLLOWER)
                .findFirst()
                .orElseThrow();
    }

    CompletionStage<String> executeAsync(RegisterModel.Input input) {
        return AskPattern.<Object, String>ask(
                Objects.requireNonNull(proxy.get()),
                replyTo -> new ReplicatedRegisters.Execute(input, replyTo),
                Duration.ofSeconds(30),
                system.system().scheduler());
    }

    String done(RegisterModel.Input input) {
        CompletableFuture<String> reply;
        do { // Retrying the same write is harmless.
            reply = executeAsync(input).toCompletableFuture();
            await("a reply to " + input, reply::isDone);
        } while (reply.isCompletedExceptionally());
        return reply.join();
    }

    void put(int count) {
        for (int i = 1; i <= count; i++) {
            done(new RegisterModel.Put("key" + i, "value" + i));
        }
    }

    void assertHas(int count) {
        for (int i = 1; i <= count; i++) {
            assertEquals("value" + i, done(new RegisterModel.Get("key" + i)));
        }
    }

    void awaitFollower(NodeId node) {
        await(node + " to be a follower again", () -> role(node) == Role.FOLLOWER);
    }

    /** Kills the leader and asserts that the other two nodes continue, which needs the vote of {@code node}. */
    void assertVoteCounts(NodeId node) {
        NodeId leader = leader();
        assertNotEquals(node, leader);
        world.node(leader).kill();
        await("a leader with the help of " + node, this::hasLeader);
        done(new RegisterModel.Put("after", "failover"));
    }

    /** Abandons the group, so that a new one with the same name and nodes can be bootstrapped. The nodes must be down, with empty disks. */
    final void abandonGroup() {
        cluster.check(SingleGroupCluster.GROUP, members());
    }

    /** Starts {@code node} with a replica whose state {@code states} can corrupt. */
    final void startCorruptible(NodeId node, StateCorruptor states) {
        cluster.start(node, () -> new InterceptedBehavior<>(new ReplicatedRegisters(), corruption(node, states)));
    }

    private static <C, E, S> InterceptedBehavior.EventInterceptor<C, E, S> corruption(
            NodeId node, StateCorruptor states) {
        return (state, event, handler) -> states.applyOrSkip(node, state, handler.apply(state, event));
    }
}
