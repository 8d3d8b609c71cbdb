package org.uitto.testkit.internal.operator;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.Entity;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.pieces.PatientAsk;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.events.LocalFirstEventPages;
import org.uitto.replicated.internal.events.LocalFirstEventPages.PagesSetup;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.EventHistoryLossCheck;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.DiskConditions;
import org.uitto.testkit.NetworkConditions;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulatedNetwork.Link;
import org.uitto.testkit.SimulationConfig;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedCluster.NodeSettings;
import org.uitto.testkit.internal.support.LogSilencer;

/** The five machines of an {@link OperatorSimulation}, each with its own settings, disk and wall clock. */
final class OperatorSimulationCluster {
    static final List<NodeId> MACHINES = IntStream.rangeClosed(1, 5)
            .mapToObj(number -> new NodeId("n" + number))
            .toList();

    /** The time for which an event reader retries the replicas before it fails. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** The same for a replica that copies the events that it has missed, as in production. */
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(1);

    private static final SimulationConfig CONFIG = SimulationConfig.of(ConfigFactory.parseString(Ledger.REGISTRATIONS));

    private final World world;
    private final OperatorInvariants invariants;
    private final SimulatedCluster cluster;
    private final boolean hasTimer;
    private final boolean keepsEvents;
    private final Map<NodeId, List<NodeId>> firstMembers = new HashMap<>();
    private final Map<NodeId, Duration> clockErrors = new HashMap<>();
    private final Map<Link, ActorSelection> links = new HashMap<>();
    private long copiesResumeAtNanos;

    /** Draws the settings from the seed of {@code world}. All machines are down. */
    OperatorSimulationCluster(World world, OperatorInvariants invariants) {
        SeededRandom random = world.random("shape");
        this.world = world;
        this.invariants = invariants;
        this.hasTimer = random.chance(0.5);
        this.keepsEvents = random.chance(0.5);
        long snapshotAfterBytes = random.chance(0.7) ? random.between(500, 5_000) : Long.MAX_VALUE;
        this.cluster = new SimulatedCluster(
                world, world.boot(CONFIG), MACHINES, settings(random), snapshotAfterBytes, invariants::observer);
        world.detachCallbacks(); // The timeouts of a reader must survive the node that replied to it last.
        cluster.compareStates();
        cluster.discoverBeforeBootstrap(
                List.of(), system().settings().config().getDuration("uitto.raft.bootstrap-delay"));
        world.network().conditions(NetworkConditions.drawn(random).milder());
        MACHINES.forEach(node -> world.disks().of(node).conditions(DiskConditions.drawn(random)));
    }

    /** Messages are large enough for the 10,000 indexes that a restore skips. */
    private static RaftSettings settings(SeededRandom random) {
        Duration heartbeat = Duration.ofMillis(random.between(50, 150));
        return new RaftSettings(
                        heartbeat,
                        heartbeat.multipliedBy(5),
                        heartbeat.multipliedBy(10),
                        heartbeat.multipliedBy(4),
                        random.between(8_000, 64_000),
                        (int) random.between(1, 4),
                        256_000,
                        random.chance(0.6) ? 1 : random.between(100, 10_000),
                        (int) random.between(100, 1_000),
                        (int) random.between(100, 1_000))
                .withQuiesceAfter(Duration.ofMillis(random.chance(0.7) ? random.between(100, 1_000) : 0));
    }

    World world() {
        return world;
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    ActorSystem<?> system() {
        return cluster.system().system();
    }

    /** Returns whether the run uses a timer that fires every second. */
    boolean hasTimer() {
        return hasTimer;
    }

    /** Returns whether the nodes run with {@code uitto.events.keep = all}. */
    boolean keepsEvents() {
        return keepsEvents;
    }

    boolean isUp(NodeId node) {
        return world.node(node).isUp();
    }

    /** Starts {@code node} with the disk and the settings that it has, unless it is up. */
    void start(NodeId node) {
        if (isUp(node)) {
            return;
        }
        Map<NodeId, Member> first = new TreeMap<>();
        firstMembers.getOrDefault(node, List.of()).forEach(member -> first.put(member, Member.at(member.value())));
        Platform platform = Platform.of(system());
        EventPageSource others = pages(node, () -> peersOf(node), COPY_TIMEOUT);
        cluster.start(
                node,
                Entity.of(Ledger.KEY, context -> new Ledger(invariants, node, context.getEntityId()))
                        .hostBehavior(system()),
                new NodeSettings(
                        first.isEmpty() ? Configuration.UNKNOWN : Configuration.of(first),
                        () -> platform.currentTimeMillis()
                                + clockErrors.getOrDefault(node, Duration.ZERO).toMillis(),
                        new EventRetention(
                                keepsEvents,
                                Optional.empty(),
                                EventRetention.persistenceId(SimulatedCluster.GROUP, node),
                                Optional.of(others)),
                        keepsEvents ? Optional.of(historyCheck(node)) : Optional.empty()));
    }

    private EventHistoryLossCheck historyCheck(NodeId node) {
        return new EventHistoryLossCheck(
                SimulatedCluster.GROUP,
                (contact, index) -> PatientAsk.ask(
                        system(),
                        link(node, contact),
                        replyTo -> new ReplicaInput.GetEvents(index, replyTo),
                        READ_TIMEOUT),
                () -> Long.MIN_VALUE,
                world.node(node).clock(),
                system().executionContext());
    }

    private List<NodeId> peersOf(NodeId node) {
        return invariants.membersKnownTo(node).stream()
                .filter(peer -> !peer.equals(node))
                .toList();
    }

    void kill(NodeId node) {
        world.node(node).kill();
    }

    /** Kills {@code node} and gives it an empty disk. */
    void wipe(NodeId node) {
        kill(node);
        world.disks().of(node).wipe();
        invariants.assign(node, OperatorInvariants.NONE);
    }

    /** Sets {@code uitto.members} of {@code node} for its next start; empty for a node that joins. */
    void configure(NodeId node, List<NodeId> members) {
        firstMembers.put(node, List.copyOf(members));
    }

    /** Makes the wall clock of {@code node} wrong by {@code error}; zero corrects it. */
    void setClockError(NodeId node, Duration error) {
        clockErrors.put(node, error);
    }

    /** Drops the requests for event pages between machines for a while, but not for so long that a replica gives up and leaves a gap. */
    void interruptEventCopies() {
        copiesResumeAtNanos = world.nowNanos() + READ_TIMEOUT.toNanos();
    }

    /** Returns the real reader of event pages, on the machine {@code from}. */
    EventPageSource pages(NodeId from, Supplier<List<NodeId>> contacts) {
        return pages(from, contacts, READ_TIMEOUT);
    }

    private EventPageSource pages(NodeId from, Supplier<List<NodeId>> contacts, Duration timeout) {
        return new LocalFirstEventPages(new PagesSetup(
                system(),
                SimulatedCluster.GROUP,
                () -> contacts.get().stream().map(NodeId::value).toList(),
                contact -> link(from, contact),
                members -> {},
                Optional::empty,
                Optional.empty(),
                timeout));
    }

    private ActorSelection link(NodeId from, String contact) {
        return links.computeIfAbsent(new Link(from, new NodeId(contact)), this::connect);
    }

    /** Requests cross the simulated network; replies go directly to the actor that asked. */
    private ActorSelection connect(Link link) {
        Behavior<ReplicaInput> relay = Behaviors.receiveMessage(message -> {
            if (MACHINES.contains(link.from()) && world.nowNanos() < copiesResumeAtNanos) {
                return Behaviors.same();
            }
            world.network()
                    .send(
                            link.from(),
                            link.to(),
                            message,
                            arrived -> cluster.replicaOf(link.to()).ifPresent(replica -> replica.tell(arrived)));
            return Behaviors.same();
        });
        return select(spawn("link-" + link.from() + "-" + link.to(), relay));
    }

    /** Spawns an actor that belongs to no machine, and so survives every kill. */
    <T> ActorRef<T> spawn(String name, Behavior<T> behavior) {
        return system().systemActorOf(LogSilencer.behavior(behavior), name, Props.empty());
    }

    ActorSelection select(ActorRef<?> actor) {
        return Adapter.toClassic(system()).actorSelection(actor.path());
    }
}
