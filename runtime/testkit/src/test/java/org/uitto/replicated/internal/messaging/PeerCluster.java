package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.DurableMessages;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Simulated nodes that host {@link Peer}s: types A and C in one group, the ported type B in two, and the actor "solo". The fourth node is a spare. */
final class PeerCluster extends SimulatedCluster {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    static final Duration LIMIT = Duration.ofMinutes(3);
    private static final NodeId CLIENT = new NodeId("client");

    final FaultInjector faults;
    /** What a node hosts when it starts. Each name that starts with "solo" is an actor. */
    final Set<String> hosted = new TreeSet<>(Set.of("A", "B", "solo"));

    Predicate<Peer.Note> fails = _ -> false;

    private final Map<String, SimulatedEntityType<Peer.Command>> clientTypes = new TreeMap<>();

    PeerCluster(World world, SimulationConfig config, int nodeCount) {
        super(
                world,
                world.boot(config),
                nodes("n", nodeCount),
                new ClusterSettings(
                        ClusterSettings.withElectionTimeout(Duration.ofMillis(250), Duration.ofMillis(500)),
                        world.random("snapshots").between(2_000, 20_000)));
        this.faults = new FaultInjector(
                this, this::start, new Story(nodes().stream().map(NodeId::value).toList()), false, new Coverage());
    }

    static SimulationConfig config(String settings) {
        return SimulationConfig.of(ConfigFactory.parseString("uitto.entities.shared-log = none\n" + settings)
                .withFallback(Peer.REGISTRATIONS));
    }

    void startAll() {
        nodes().forEach(this::start);
        start(CLIENT);
        world().runFor(Duration.ofSeconds(1));
        awaitDelivery();
    }

    void start(NodeId machine) {
        settings()
                .configure(machine, machine.equals(CLIENT) ? nodes() : nodes().subList(0, Math.min(3, nodes().size())));
        startProcess(machine, process -> {
            for (String name : List.of("A", "B", "C")) {
                var type = new SimulatedEntityType<>(
                        process.raft(),
                        Entity.of(Peer.keyOf(name), context -> peer(name + "/" + context.getEntityId()))
                                .withGroups(name.equals("B") ? 2 : 1));
                if (machine.equals(CLIENT)) {
                    clientTypes.put(name, type);
                } else if (hosted.contains(name)) {
                    type.host();
                }
            }
            for (String name : hosted) {
                if (!machine.equals(CLIENT) && name.startsWith("solo")) {
                    process.raft().start(ReplicatedActor.of(name, () -> peer(name)));
                }
            }
        });
    }

    private ReplicatedBehavior<Peer.Command, ?, ?> peer(String address) {
        Peer peer = new Peer(address, note -> fails.test(note));
        return address.startsWith("B/") ? peer.ported() : peer;
    }

    List<String> reasonsOf(NodeId node) {
        return join(processOf(node).orElseThrow().raft().operations().readiness(Duration.ofMillis(500)))
                .reasons();
    }

    void awaitReady(NodeId node) {
        long endNanos = world().nowNanos() + Duration.ofSeconds(20).toNanos();
        List<String> reasons;
        do {
            world().runFor(Duration.ofMillis(200));
            reasons = reasonsOf(node);
        } while (!reasons.isEmpty() && world().nowNanos() < endNanos);
        assertEquals(List.of(), reasons, node::value);
    }

    void restartClient() {
        world().node(CLIENT).kill();
        start(CLIENT);
        world().runFor(Duration.ofSeconds(1));
    }

    void restartAll() {
        nodes().forEach(faults::crash);
        nodes().forEach(faults::start);
    }

    @Override
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId group) {
        return observe(
                process,
                group,
                Optional.empty(),
                List.of(faults.observeNextIncarnation(process.id(), InjectedBug.NONE)));
    }

    Raft client() {
        return processOf(CLIENT).orElseThrow().raft();
    }

    DurableMessages messages() {
        return client().operations().messages();
    }

    SimulatedEntityType<Peer.Command> type(String address) {
        return Objects.requireNonNull(clientTypes.get(address.substring(0, 1)));
    }

    <T> CompletionStage<T> ask(String address, Function<ActorRef<T>, Peer.Command> command) {
        return address.contains("/")
                ? type(address).ask(address.substring(2), command, TIMEOUT)
                : AskPattern.ask(
                        client().ref(Peer.Command.class, address),
                        command::apply,
                        TIMEOUT,
                        system().system().scheduler());
    }

    Peer.Lines linesOf(String address) {
        return retry(() -> ask(address, Peer.Get::new));
    }

    List<String> groups() {
        return hosted.stream()
                .flatMap(name -> name.startsWith("solo")
                        ? Stream.of(name)
                        : retry(() -> type(name).layout(TIMEOUT)).groups(Peer.keyOf(name)).stream()
                                .map(EntityGroup::name))
                .toList();
    }

    MessageStatus statusOf(String group) {
        return retry(() -> messages().list(group, 10, TIMEOUT));
    }

    /** Waits until no group has a message. It looks several times, because a message may pass to a group that was just asked. */
    void awaitDelivery() {
        Map<String, MessageStatus> statuses = new TreeMap<>();
        long endNanos = world().nowNanos() + LIMIT.toNanos();
        for (int emptyRounds = 0; emptyRounds < 3; ) {
            assertTrue(world().nowNanos() < endNanos, () -> "Messages were not delivered: " + statuses);
            world().runFor(Duration.ofMillis(100));
            groups().forEach(group -> statuses.put(group, statusOf(group)));
            emptyRounds = statuses.values().stream().allMatch(status -> status.outboxCount() + status.inboxCount() == 0)
                    ? emptyRounds + 1
                    : 0;
        }
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        CompletableFuture<T> result = CompletionStageConverter.direct(stage).toCompletableFuture();
        assertTrue(world().runUntil(result::isDone, LIMIT), "No reply");
        return result.join();
    }

    <T> T retry(Supplier<CompletionStage<T>> request) {
        long endNanos = world().nowNanos() + LIMIT.toNanos();
        while (true) {
            try {
                return join(request.get());
            } catch (CompletionException e) {
                if (world().nowNanos() > endNanos) {
                    throw e;
                }
                world().runFor(Duration.ofMillis(200));
            }
        }
    }
}
