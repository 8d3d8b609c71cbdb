package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.uitto.entity.EntityEvent;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.laboratory.simulate.cluster.HashChain.Event;
import org.uitto.laboratory.simulate.cluster.HashChain.Receipt;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** The clients and event readers of a {@link ClusterSimulation}, and the liveness checks that are made through them. */
final class LedgerClientsAndReaders {
    private static final String NOT_SERVED = "A client was not served although a majority is healthy";
    private static final int MAX_CLIENTS = 4;

    private final EntityCluster cluster;
    private final OperatorInvariants invariants;
    private final SeededRandom random;
    private final long maxPauseMillis;
    private final List<LedgerClient> clients = new ArrayList<>();
    private final LedgerReader reader;

    /** Starts a reader that knows all machines and runs until the end. */
    LedgerClientsAndReaders(EntityCluster cluster) {
        this.cluster = cluster;
        this.invariants = cluster.histories();
        this.random = cluster.world().random("users");
        // Long pauses let the groups become quiescent.
        this.maxPauseMillis = random.chance(0.5) ? random.between(500, 2_000) : random.between(5_000, 40_000);
        this.reader = new LedgerReader(cluster);
    }

    /** Starts another client, in place of a random one if there are enough. */
    void addClient() {
        if (clients.size() == MAX_CLIENTS) {
            clients.remove(random.below(MAX_CLIENTS)).stop();
        }
        List<String> ids = cluster.setup().entityIds();
        clients.add(new LedgerClient(
                cluster,
                cluster.nodes(),
                random.chance(0.7) ? LedgerReader.ENTITY_ID : ids.get(random.below(ids.size())),
                maxPauseMillis));
    }

    /** Makes the long-running clients send nothing, or resume. */
    void setIdle(boolean idle) {
        clients.forEach(client -> client.setIdle(idle));
    }

    /**
     * Checks that the current history serves a new client through {@code contacts}, has lost no acknowledged command, and fires its timer.
     *
     * @return the event of the new client's command for the entity of the reader
     */
    Event checkService(List<NodeId> contacts) {
        Event latest = withClient(contacts, client -> {
            cluster.setup().entityIds().forEach(id -> checkEntity(client, id));
            return checkEntity(client, LedgerReader.ENTITY_ID);
        });
        long before = invariants.timerCount();
        cluster.await(
                "A timer did not fire although the clocks are correct",
                () -> !invariants.acknowledged().containsKey(HashChain.TIMER_ID)
                        || invariants.timerCount() >= before + 2,
                () -> "the timer is due every second");
        return latest;
    }

    private Event checkEntity(EntityProcess client, String entityId) {
        HashChain.Version earlier = invariants.acknowledged().getOrDefault(entityId, HashChain.State.EMPTY.version());
        Receipt receipt = cluster.retry(NOT_SERVED, () -> {
            int id = cluster.nextId();
            return client.<Receipt>ask(entityId, replyTo -> new HashChain.Command.Note(id, "", replyTo))
                    .thenApply(reply -> {
                        invariants.replied(client.process().id(), entityId, id, reply);
                        return reply;
                    });
        });
        invariants.requireContains(receipt, earlier);
        return receipt.event();
    }

    private <T> T withClient(List<NodeId> contacts, Function<EntityProcess, T> action) {
        EntityProcess client = cluster.startClient(contacts);
        T result = action.apply(client);
        cluster.kill(client.process().id());
        return result;
    }

    /** Writes through {@code contacts} until the state of {@code node} is corrupt. The group may reject commands from then on. */
    void corrupt(NodeId node, List<NodeId> contacts) {
        invariants.corrupt(node);
        LedgerClient writer = new LedgerClient(cluster, contacts, LedgerReader.ENTITY_ID, 100);
        cluster.await(NOT_SERVED, () -> !invariants.isCorruptionPending(), () -> node + " applies no event");
        writer.stop();
    }

    /** Checks that a linearizable read on {@code node}, which asks its own replica first, does not see a corrupt state. */
    void checkRead(NodeId node) {
        HashChain.State state = cluster.retry(
                NOT_SERVED,
                () -> cluster.entitiesOn(node)
                        .orElseThrow()
                        .entities()
                        .read(
                                LedgerReader.ENTITY_ID,
                                Consistency.linearizable(),
                                HashChain.Command.Inspect::new,
                                EntityCluster.LIMIT));
        invariants.require(
                !state.notes().equals(HashChain.CORRUPT),
                "A read after a restart returned a state that had diverged from the other replicas",
                () -> "read on " + node);
    }

    /** Checks that the commands of a member go to the current history. */
    void checkProxies(NodeId member) {
        cluster.world().runFor(Duration.ZERO); // Completes the start of its process.
        cluster.setup()
                .entityIds()
                .forEach(id -> checkEntity(cluster.entitiesOn(member).orElseThrow(), id));
    }

    /** Creates the entity with the timer, if the run uses one. */
    void startTimer(List<NodeId> contacts) {
        if (cluster.setup().hasTimer()) {
            withClient(contacts, client -> checkEntity(client, HashChain.TIMER_ID));
        }
    }

    /** Checks that the long-running reader gets as far as {@code event}. No other history may be running. */
    void checkReader(Event event, List<NodeId> contacts) {
        String violation = "An event reader received neither an event nor an error";
        long probeAtNanos = cluster.world().nowNanos() + EntityCluster.LIMIT.toNanos() / 2;
        cluster.await(
                violation,
                () -> reader.hasPassed(event)
                        || (reader.isAfterGap() && cluster.world().nowNanos() >= probeAtNanos),
                () -> event);
        if (!reader.hasPassed(event)) {
            checkService(contacts); // Only a later event shows that the reported gap has included this one.
            cluster.await(violation, () -> reader.hasPassed(event), () -> event);
        }
    }

    /** Checks that {@code groups} together serve {@code process} every event of every acknowledged version. */
    void checkAllEventsAreKept(SimulatedProcess process, List<String> groups) {
        String violation = "An event reader found a gap although all events should be retained";
        Set<Long> missing = new HashSet<>();
        invariants.acknowledged().values().forEach(version -> missing.addAll(invariants.chainOf(version.hash())));
        missing.remove(HashChain.State.EMPTY.version().hash());
        Events events = new Events(process.system(), process.raft()::eventPages);
        for (String group : groups) {
            cluster.retry(
                    violation,
                    () -> events.currentEvents(EntityEvent.class, group, EventOffset.NONE)
                            .mapError(EventsGoneException.class, gone -> {
                                invariants.require(false, violation, gone::toString);
                                return gone;
                            })
                            .runForeach(
                                    envelope -> {
                                        if (envelope.event() instanceof EntityEvent.Happened happened) {
                                            missing.remove(
                                                    happened.event(Event.class).hash());
                                        }
                                    },
                                    process.system()));
        }
        invariants.require(missing.isEmpty(), violation, () -> missing.size() + " events are in none of " + groups);
    }
}
