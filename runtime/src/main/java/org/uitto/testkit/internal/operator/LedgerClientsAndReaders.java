package org.uitto.testkit.internal.operator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.operator.Ledger.Appended;
import org.uitto.testkit.internal.operator.Ledger.Receipt;

/** The clients and event readers of an {@link OperatorSimulation}, and the liveness checks that are made through them. */
final class LedgerClientsAndReaders {
    /** The timeout for any task of a healthy group. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_CLIENTS = 4;
    private static final long PROBE_PAUSE_MILLIS = 100;

    private final World world;
    private final OperatorSimulationCluster nodes;
    private final OperatorInvariants invariants;
    private final SeededRandom random;
    private final long maxPauseMillis;
    private final List<LedgerClient> clients = new ArrayList<>();
    private final List<LedgerReader> readers = new ArrayList<>();
    private int startedCount;

    /** Starts clients and readers that know all machines and run until the end. */
    LedgerClientsAndReaders(OperatorSimulationCluster nodes, OperatorInvariants invariants) {
        this.world = nodes.world();
        this.nodes = nodes;
        this.invariants = invariants;
        this.random = world.random("users");
        // Long pauses let the group become quiescent.
        this.maxPauseMillis = random.chance(0.5) ? random.between(200, 1_000) : random.between(5_000, 40_000);
        addClient();
        addClient();
        readers.add(reader(OperatorSimulationCluster.MACHINES));
    }

    /** Starts another client, in place of a random one if there are enough. */
    void addClient() {
        if (clients.size() == MAX_CLIENTS) {
            clients.remove(random.below(MAX_CLIENTS)).stop();
        }
        clients.add(new LedgerClient(
                nodes.cluster(), invariants, ++startedCount, OperatorSimulationCluster.MACHINES, maxPauseMillis));
    }

    /** Makes the long-running clients send nothing, or resume. */
    void setIdle(boolean idle) {
        clients.forEach(client -> client.setIdle(idle));
    }

    private LedgerReader reader(List<NodeId> contacts) {
        return new LedgerReader(nodes, invariants, new NodeId("r" + ++startedCount), contacts);
    }

    /** Runs the world until {@code condition} holds, and fails the run if it does not in time. */
    void await(String invariant, BooleanSupplier condition, Supplier<String> details) {
        long deadlineNanos = world.nowNanos() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            invariants.require(
                    world.nowNanos() < deadlineNanos,
                    invariant,
                    () -> "waited " + LIMIT.toSeconds() + " s; " + details.get());
            world.runFor(POLL_INTERVAL);
        }
    }

    /**
     * Checks that the current history serves a new client through {@code contacts}, has lost no acknowledged command, and fires its timer.
     *
     * @return the event of the new client's command
     */
    Appended checkService(List<NodeId> contacts) {
        List<Appended> earlier = invariants.acknowledged();
        LedgerClient probe =
                new LedgerClient(nodes.cluster(), invariants, ++startedCount, contacts, PROBE_PAUSE_MILLIS);
        await(
                "A client was not served although a majority is healthy",
                () -> probe.latest().isPresent(),
                () -> "no reply from " + contacts);
        probe.stop();
        Receipt receipt = probe.latest().orElseThrow();
        invariants.requireContains(receipt, earlier);
        long before = invariants.timerCount();
        await(
                "A timer did not fire although the clocks are correct",
                () -> !nodes.hasTimer() || invariants.timerCount() >= before + 2,
                () -> "the timer is due every second");
        return receipt.event();
    }

    /** Writes through {@code contacts} until the state of {@code node} is corrupt. The group may reject commands from then on. */
    void corrupt(NodeId node, List<NodeId> contacts) {
        invariants.corrupt(node);
        LedgerClient writer =
                new LedgerClient(nodes.cluster(), invariants, ++startedCount, contacts, PROBE_PAUSE_MILLIS);
        await(
                "A client was not served although a majority is healthy",
                () -> !invariants.isCorruptionPending(),
                () -> node + " applies no event");
        writer.stop();
    }

    /** Checks that a linearizable read by a client on {@code node}, which asks that replica first, does not see a corrupt state. */
    void checkRead(NodeId node) {
        Ledger.Head head = ask(
                List.of(node),
                replyTo -> new ReadOnlyRequest(
                        Consistency.linearizable(),
                        new ShardingEnvelope<>(Ledger.ID, new Ledger.Command.Inspect(replyTo))));
        invariants.require(
                !head.isCorrupt(),
                "A read after a restart returned a state that had diverged from the other replicas",
                () -> "read on " + node);
    }

    /** Creates the entity with the timer, if the run uses one. */
    void startTimer(List<NodeId> contacts) {
        if (nodes.hasTimer()) {
            this.<Receipt>ask(
                    contacts,
                    replyTo ->
                            new ShardingEnvelope<>(Ledger.TIMER_ID, new Ledger.Command.Append(Ledger.TIMER, replyTo)));
        }
    }

    /** Sends a message from a new client again and again, and returns the first reply. */
    private <T> T ask(List<NodeId> contacts, Function<ActorRef<T>, Object> message) {
        NodeId client = new NodeId("c" + ++startedCount);
        List<T> replies = new ArrayList<>();
        List<ActorRef<Object>> proxies = new ArrayList<>();
        ActorRef<T> inbox = nodes.spawn("inbox-" + client, Behaviors.receiveMessage(reply -> {
            replies.add(reply);
            return Behaviors.same();
        }));
        nodes.cluster().startClient(client, contacts, proxies::add);
        await(
                "A client was not served although a majority is healthy",
                () -> {
                    proxies.forEach(proxy -> proxy.tell(message.apply(inbox)));
                    return !replies.isEmpty();
                },
                () -> "no reply from " + contacts);
        world.node(client).kill();
        return replies.get(0);
    }

    /** Checks that the long-running readers get as far as {@code event}. No other history may be running. */
    void checkReaders(Appended event) {
        readers.forEach(reader -> awaitEvent(reader, event));
    }

    /** Checks that a new reader gets every event up to {@code event} from {@code contacts}. */
    void checkAllEventsAreKept(List<NodeId> contacts, Appended event) {
        LedgerReader reader = reader(contacts);
        awaitEvent(reader, event);
        reader.stop();
        invariants.require(
                reader.gap().isEmpty(),
                "An event reader found a gap although all events should be retained",
                () -> reader.gap().orElseThrow());
    }

    private void awaitEvent(LedgerReader reader, Appended event) {
        await(
                "An event reader received neither an event nor an error",
                () -> reader.hasPassed(event),
                () -> "it still waits for command " + event.id());
    }
}
