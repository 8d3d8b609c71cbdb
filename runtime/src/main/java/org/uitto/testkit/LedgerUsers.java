package org.uitto.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.uitto.log.NodeId;
import org.uitto.testkit.Ledger.Appended;
import org.uitto.testkit.Ledger.Receipt;

/** The clients and event readers of an {@link OperatorSimulation}, and the liveness checks that are made through them. */
final class LedgerUsers {
    /** How long anything may take that a healthy group has to do. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int MAX_CLIENTS = 4;
    private static final long PROBE_PAUSE_MILLIS = 100;

    private final World world;
    private final OperatedCluster nodes;
    private final OperatorInvariants invariants;
    private final SeededRandom random;
    private final long maxPauseMillis;
    private final List<LedgerClient> clients = new ArrayList<>();
    private final List<LedgerReader> readers = new ArrayList<>();
    private int startedCount;

    /** Starts clients and readers that know all machines and run until the end. */
    LedgerUsers(OperatedCluster nodes, OperatorInvariants invariants) {
        this.world = nodes.world();
        this.nodes = nodes;
        this.invariants = invariants;
        this.random = world.random("users");
        // Long pauses let the group become quiescent.
        this.maxPauseMillis = random.chance(0.5) ? random.between(200, 1_000) : random.between(5_000, 40_000);
        addClient();
        addClient();
        readers.add(reader(OperatedCluster.MACHINES));
    }

    /** Starts another client, in place of a random one if there are enough. */
    void addClient() {
        if (clients.size() == MAX_CLIENTS) {
            clients.remove(random.below(MAX_CLIENTS)).stop();
        }
        clients.add(new LedgerClient(
                nodes.cluster(), invariants, ++startedCount, OperatedCluster.MACHINES, maxPauseMillis));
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
                    () -> "not within " + LIMIT.toSeconds() + " s; " + details.get());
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
        await("A healthy majority serves clients", () -> probe.latest().isPresent(), () -> "no reply from " + contacts);
        probe.stop();
        Receipt receipt = probe.latest().orElseThrow();
        invariants.requireContains(receipt, earlier);
        long before = invariants.timerCount();
        await(
                "Timers fire while clocks are correct",
                () -> !nodes.hasTimer() || invariants.timerCount() >= before + 2,
                () -> "the timer is due every second");
        return receipt.event();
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
                "All events are kept",
                () -> reader.gap().orElseThrow());
    }

    private void awaitEvent(LedgerReader reader, Appended event) {
        await(
                "A reader gets every event or an error",
                () -> reader.hasPassed(event),
                () -> "it still waits for command " + event.id());
    }
}
