package org.uitto.laboratory.simulate.chain;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.rebuild.RebuiltState;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.laboratory.simulate.chain.HashChain.Command;
import org.uitto.laboratory.simulate.chain.HashChain.Event;
import org.uitto.laboratory.simulate.chain.HashChain.Receipt;
import org.uitto.laboratory.simulate.chain.HashChain.State;
import org.uitto.laboratory.simulate.chain.HashChain.Version;
import org.uitto.laboratory.simulate.cluster.ClusterSetup;
import org.uitto.laboratory.simulate.cluster.CommittedGroup;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.SplitInvariants;
import org.uitto.laboratory.simulate.cluster.Workload;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.machine.InterceptedBehavior;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.invariants.CommandInvariants;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Runs {@link HashChain} entities. The first phase is checked against the committed logs, and the second by {@link LedgerChecker} and an event reader. */
public final class ChainWorkload implements Workload {
    private static final SimulationConfig CONFIG = SimulationConfig.of(ConfigFactory.parseString(
            HashChain.REGISTRATIONS + "uitto { erasure.delay = 300 ms, entities.shared-log = none }"));
    private static final String NOT_SERVED = "A client was not served although a majority is healthy";

    private final EntityCluster cluster;
    private final EntityHistories committed;
    private final CommandInvariants order;
    private final ChainRequests requests;
    private final LedgerChecker ledger;
    private final Map<GroupId, ReplicaChecker> replicas = new HashMap<>();
    private final List<String> entityIds = new ArrayList<>(List.of(LedgerReader.ENTITY_ID));
    /** The entities with recognizable data, which splits, moves and backups copy until they are erased. */
    private final Deque<String> secrets = new ArrayDeque<>();
    /** The long-running clients that wait for a reply. */
    private final Set<EntityProcess> waiting = new HashSet<>();
    /** The history that has last replied, by client and entity. */
    private final Map<List<Object>, Integer> servedBy = new HashMap<>();

    private final boolean hasTimer;
    private @Nullable LedgerReader reader;
    private int lastId = 1_000_000; // Above the ids of EntityHistories.

    private ChainWorkload(EntityCluster cluster) {
        SeededRandom random = cluster.world().random("entities");
        this.cluster = cluster;
        this.committed = new EntityHistories(cluster);
        this.order = new CommandInvariants(
                cluster.world(),
                cluster.system().system(),
                cluster.nodes(),
                cluster.setup().proxy().giveUpAfter(),
                ChainRequests.TIMEOUT);
        this.requests = new ChainRequests(cluster, committed, order);
        this.ledger = new LedgerChecker(cluster);
        this.hasTimer = random.chance(0.4);
        LongStream.range(0, random.between(3, 7))
                .forEach(number -> entityIds.add(number + "-" + random.below(100_000)));
        cluster.invariants().groups().forEach(group -> replicasOf(group).expect(0, Map.of()));
        cluster.invariants().onEvent(this::onCommitted);
    }

    /** Returns a cluster with this workload. */
    public static EntityCluster cluster(World world, ClusterSetup setup) {
        return new EntityCluster(world, setup, HashChain.KEY, CONFIG, ChainWorkload::new);
    }

    @Override
    public Entity<?, ?> entity(SimulatedProcess process) {
        return Entity.of(
                HashChain.KEY,
                context -> new HashChain(
                        context.getEntityId(), ledger.handlerObserver(process.id(), context.getEntityId())));
    }

    @Override
    public List<String> entityIds() {
        return entityIds;
    }

    private ReplicaChecker replicasOf(CommittedGroup group) {
        return replicas.computeIfAbsent(group.id(), _ -> new ReplicaChecker(cluster, group));
    }

    private void onCommitted(CommittedGroup group, EntityEvent event) {
        Map<String, State> entities = replicasOf(group).entities();
        if (event instanceof EntityEvent.SlicesMoved cut) {
            replicasOf(cluster.invariants().groups().get(cut.group())).expect(0, entities);
        } else if (event instanceof EntityEvent.Happened happened && !RebuiltState.isIn(event)) {
            entities.put(event.entityId(), committed.onCommitted(event.entityId(), happened.event(Event.class)));
        } else if (event instanceof EntityEvent.Deleted) {
            entities.remove(event.entityId());
        } else if (SplitInvariants.isErasure(event)) {
            order.onErasure();
        }
        replicasOf(group).expect(group.index(), entities);
    }

    @Override
    public ReplicaInstrumentation instrument(NodeId node, GroupId id, ReplicaInstrumentation base) {
        CommittedGroup group = cluster.checksLogs() ? cluster.invariants().group(id) : null;
        return new ReplicaInstrumentation(
                base.observer(),
                base.raft(),
                replica -> base.replica()
                        .apply(group == null ? replica : replicasOf(group).checking(node, replica)),
                behavior -> observed(behavior, node, id, group));
    }

    private <C, E, S> ReplicatedBehavior<C, E, S> observed(
            ReplicatedBehavior<C, E, S> behavior, NodeId node, GroupId id, @Nullable CommittedGroup group) {
        return new InterceptedBehavior<>(behavior, (_, command, handler) -> {
            ledger.beforeCommand(node, id);
            return group == null ? handler.get() : order.handle(group.number(), group.raft(), node, command, handler);
        });
    }

    @Override
    public void populate() {
        for (int i = 0; i < 3; i++) {
            String id = "secret" + SeededRandom.mix(cluster.world().seed() + ++lastId);
            // Kryo changes the last byte of a string.
            cluster.retry(NOT_SERVED, () -> note(cluster.commands().process(), id, ++lastId, dataOf(id) + "."));
            cluster.require(
                    cluster.nodes().stream().anyMatch(node -> isOn(node, id)), "Written data is on no disk", id);
            secrets.add(id);
        }
        if (cluster.checksLogs()) {
            requests.connect();
        } else if (hasTimer) {
            checkEntity(cluster.commands().process(), HashChain.TIMER_ID);
        }
    }

    private static String dataOf(String id) {
        return "data of " + id;
    }

    private boolean isOn(NodeId node, String id) {
        return cluster.world()
                .disks()
                .of(node)
                .contents(cluster.system().system())
                .contains(dataOf(id));
    }

    @Override
    public Optional<String> nextToErase() {
        return Optional.ofNullable(secrets.poll());
    }

    @Override
    public void onErased(String entityId, boolean isComplete) {
        for (NodeId node : cluster.commands().contacts()) {
            cluster.require(!isComplete || !isOn(node, entityId), "A node has erased data on its disk", node, entityId);
        }
    }

    private static CompletionStage<Receipt> note(EntityProcess sender, String entityId, int id, String text) {
        return sender.entities(HashChain.KEY)
                .ask(entityId, replyTo -> new Command.Note(id, text, replyTo), ChainRequests.TIMEOUT);
    }

    @Override
    public void send(EntityProcess sender, String entityId) {
        if (cluster.checksLogs()) {
            requests.request(sender, entityId);
        } else if (waiting.add(sender)) {
            write(sender, entityId).whenComplete((_, _) -> waiting.remove(sender));
        }
    }

    /** Appends an event, and checks the outcome. */
    private CompletionStage<Receipt> write(EntityProcess sender, String entityId) {
        int id = ++lastId;
        return note(sender, entityId, id, "").whenComplete((receipt, failure) -> {
            if (failure == null) {
                ledger.replied(sender.process().id(), entityId, id, receipt);
                Integer before = servedBy.put(List.of(sender, entityId), receipt.history());
                cluster.require(
                        before == null
                                || receipt.history() >= before
                                || receipt.history() == cluster.histories().current(),
                        "A client went back to the log history from before a restore or forced recovery",
                        sender.process(),
                        receipt);
            } else if (!(failure instanceof ReplicationException known)) {
                cluster.require(
                        false,
                        "A command failed with an error other than a ReplicationException",
                        sender.process(),
                        failure);
            } else if (known.isWithoutEffect()) {
                ledger.refused(id);
            }
        });
    }

    private Map<String, Version> acknowledged() {
        return cluster.checksLogs()
                ? committed.acknowledged()
                : ledger.acknowledged(cluster.histories().current());
    }

    @Override
    public Runnable checkpoint() {
        Map<String, Version> versions = acknowledged();
        return () -> ledger.inherit(versions);
    }

    @Override
    public void onRecovery(Predicate<String> isAffected) {
        Map<String, Version> kept = ledger.acknowledged(cluster.histories().previous());
        kept.keySet().removeIf(isAffected);
        ledger.inherit(kept);
    }

    /** The group may reject commands from then on. */
    @Override
    public void corrupt(NodeId node) {
        ledger.corrupt(node);
        cluster.await(
                NOT_SERVED,
                () -> {
                    if (ledger.isCorruptionPending()) {
                        send(cluster.commands().process(), LedgerReader.ENTITY_ID);
                    }
                    return !ledger.isCorruptionPending()
                            && !waiting.contains(cluster.commands().process());
                },
                () -> node + " applies no event");
    }

    /** Also checks that no acknowledged command is lost, and that the timer fires. A member reads from its own replica first. */
    @Override
    public void checkService(EntityProcess process) {

        State state = cluster.retry(
                NOT_SERVED,
                () -> process.entities(HashChain.KEY)
                        .read(
                                LedgerReader.ENTITY_ID,
                                Consistency.linearizable(),
                                Command.Inspect::new,
                                EntityCluster.LIMIT));
        cluster.require(
                !state.notes().equals(HashChain.CORRUPT), "A read returned a divergent state", process.process());
        entityIds.forEach(id -> checkEntity(process, id));
        long before = ledger.timerCount();
        cluster.await(
                "A timer did not fire although the clocks are correct",
                () -> !acknowledged().containsKey(HashChain.TIMER_ID) || ledger.timerCount() >= before + 2,
                () -> "the timer is due every second");
    }

    private Event checkEntity(EntityProcess client, String entityId) {
        Version earlier = acknowledged().getOrDefault(entityId, State.EMPTY.version());
        Receipt receipt = cluster.retry(NOT_SERVED, () -> write(client, entityId));
        ledger.requireContains(receipt, earlier);
        return receipt.event();
    }

    @Override
    public void check() {
        if (cluster.checksLogs()) {
            requests.checkService();
            cluster.await(
                    "Timers did not fire without faults", () -> !committed.hasPendingTimers(), committed::acknowledged);
            ledger.inherit(committed.acknowledged());
            return;
        }
        reader = reader == null ? new LedgerReader(cluster, ledger) : reader;
        EntityProcess operator = cluster.commands().process();
        checkReader(reader, operator);
        if (cluster.hasAllEvents()) {
            checkAllEventsAreKept(operator.process(), cluster.commands().groups());
        }
    }

    /** Checks that the long-running reader gets as far as a new event. */
    private void checkReader(LedgerReader reader, EntityProcess writer) {
        Event event = checkEntity(writer, LedgerReader.ENTITY_ID);
        String violation = "An event reader received neither an event nor an error";
        long probeAtNanos = cluster.world().nowNanos() + EntityCluster.LIMIT.toNanos() / 2;
        cluster.await(
                violation,
                () -> reader.hasPassed(event)
                        || (reader.isAfterGap() && cluster.world().nowNanos() >= probeAtNanos),
                () -> event);
        if (!reader.hasPassed(event)) {
            // Only a later event shows that the reported gap has included this one.
            checkEntity(writer, LedgerReader.ENTITY_ID);
            cluster.await(violation, () -> reader.hasPassed(event), () -> event);
        }
    }

    /** Checks that {@code groups} together serve {@code process} every event of every acknowledged version. */
    private void checkAllEventsAreKept(SimulatedProcess process, List<String> groups) {
        String violation = "An event reader found a gap although all events should be retained";
        Set<Long> missing = new HashSet<>();
        acknowledged().values().forEach(version -> missing.addAll(ledger.chainOf(version.hash())));
        missing.remove(HashChain.State.EMPTY.version().hash());
        Events events = new Events(process.system(), process.raft()::eventPages);
        for (String group : groups) {
            cluster.retry(
                    violation,
                    () -> CompletionStageConverter.direct(events.currentEvents(
                                    EntityEvent.class, group, EventOffset.NONE)
                            .mapError(EventsGoneException.class, gone -> {
                                cluster.require(false, violation, gone);
                                return gone;
                            })
                            .runForeach(
                                    envelope -> {
                                        if (envelope.event() instanceof EntityEvent.Happened happened) {
                                            missing.remove(
                                                    happened.event(Event.class).hash());
                                        }
                                    },
                                    process.system())));
        }
        cluster.require(missing.isEmpty(), violation, missing.size() + " events are in none of " + groups);
    }

    @Override
    public int requestCount() {
        return requests.requestCount() + ledger.acknowledgedCount();
    }

    @Override
    public String toString() {
        return "hash chains " + entityIds;
    }
}
