package org.uitto.testkit.internal.operator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.operator.Ledger.Appended;
import org.uitto.testkit.internal.operator.Ledger.Receipt;

/**
 * Checks the safety invariants of the {@link OperatorSimulation}. Every bootstrap, restore and recovery starts a history, which this class
 * numbers itself: it does not rely on the identities that it is there to test. A node with an empty log joins the history of the first
 * leader whose entries it stores.
 */
final class OperatorInvariants {
    /** The history of a node with an empty log. */
    static final int NONE = 0;

    private final World world;

    /** Every event that any node has applied, committed or not, by the hash after it. The events form a tree. */
    private final Map<Long, Appended> events = new HashMap<>();

    /** The hashes after the events of each command; one command has several if a leader's uncommitted event was lost. */
    private final Map<Long, Set<Long>> hashesByCommand = new HashMap<>();

    private final Map<NodeId, Integer> histories = new HashMap<>();
    private final Map<Integer, List<Appended>> acknowledged = new HashMap<>();
    private final Set<List<Long>> leaderships = new HashSet<>();
    private final Set<Long> refused = new HashSet<>();
    private final Map<NodeId, Configuration> configurations = new HashMap<>();
    private final Set<NodeId> toCorrupt = new HashSet<>();
    private int historyCount;
    private int current = NONE;
    private long timerCount;
    private int acknowledgedCount;

    OperatorInvariants(World world) {
        this.world = world;
    }

    /** Fails the run unless {@code holds}. */
    void require(boolean holds, String invariant, Supplier<String> details) {
        if (!holds) {
            world.fail(new AssertionError("Invariant violated: " + invariant + ": " + details.get()));
        }
    }

    /** Returns the number of a new history. */
    int newHistory() {
        return ++historyCount;
    }

    /** Returns the history that the operator wants to run. */
    int current() {
        return current;
    }

    /** Makes {@code history} the current one; it must contain the commands in {@code inherited}. */
    void switchTo(int history, List<Appended> inherited) {
        world.trace().add("the current history is", history);
        current = history;
        acknowledged.put(history, new ArrayList<>(inherited));
    }

    /** Returns the events of all commands that the current history has acknowledged or inherited so far. */
    List<Appended> acknowledged() {
        return List.copyOf(acknowledged.getOrDefault(current, List.of()));
    }

    /** Records that the operator has given {@code node} the data of {@code history}, or an empty disk. */
    void assign(NodeId node, int history) {
        histories.put(node, history);
    }

    int historyOf(NodeId node) {
        return histories.getOrDefault(node, NONE);
    }

    /** Returns the members in the latest configuration in the log of {@code node}. */
    Set<NodeId> membersKnownTo(NodeId node) {
        return configurations
                .getOrDefault(node, Configuration.UNKNOWN)
                .members()
                .keySet();
    }

    /** Returns whether {@code node} has the data of a history other than the current one. */
    boolean isForeign(NodeId node) {
        return historyOf(node) != NONE && historyOf(node) != current;
    }

    /** Checks an event that {@code node} applies to a ledger with the hash {@code head}. */
    void applied(NodeId node, long head, Appended event) {
        require(
                event.previous() == head,
                "An event was applied to another state than its command handler saw",
                () -> node + " applies " + event + " to " + head);
        if (events.putIfAbsent(event.hash(), event) == null && event.id() != Ledger.TIMER) {
            Set<Long> others = hashesByCommand.computeIfAbsent(event.id(), id -> new HashSet<>());
            require(
                    others.isEmpty() || Collections.disjoint(others, chainOf(head)),
                    "A command took effect twice",
                    () -> node + " applies command " + event.id() + " again");
            others.add(event.hash());
        }
    }

    /** Returns {@code head} and the hashes of all earlier states of that ledger. */
    Set<Long> chainOf(long head) {
        Set<Long> chain = new HashSet<>(Set.of(head));
        for (Appended event = events.get(head); event != null; event = events.get(event.previous())) {
            chain.add(event.previous());
        }
        return chain;
    }

    /** Checks the reply that {@code client} has received for command {@code id}. */
    void replied(NodeId client, long id, Receipt receipt) {
        require(
                receipt.event().id() == id,
                "A client received the reply to another command",
                () -> client + " sent command " + id + " and received " + receipt);
        acknowledgedCount++;
        acknowledged
                .computeIfAbsent(receipt.history(), history -> new ArrayList<>())
                .add(receipt.event());
    }

    /** Records that a client was told that command {@code id} has no effect. */
    void refused(long id) {
        refused.add(id);
    }

    /** Checks that a new client's command was handled by the current history, after all of {@code earlier}. */
    void requireContains(Receipt receipt, List<Appended> earlier) {
        require(
                receipt.history() == current,
                "A new client was served by a group from before the last restore or forced recovery",
                () -> receipt + " is not of history " + current);
        Set<Long> chain = chainOf(receipt.event().previous());
        for (long id : refused) {
            require(
                    Collections.disjoint(chain, hashesByCommand.getOrDefault(id, Set.of())),
                    "A refused command took effect",
                    () -> "history " + current + " contains command " + id);
        }
        for (Appended event : earlier) {
            require(
                    chain.contains(event.hash()),
                    "An acknowledged command was lost",
                    () -> "history " + current + " lacks command " + event.id());
        }
    }

    /** Makes the next event that {@code node} applies corrupt its state. */
    void corrupt(NodeId node) {
        toCorrupt.add(node);
    }

    boolean isCorruptionPending() {
        return !toCorrupt.isEmpty();
    }

    /** Returns whether the event that {@code node} is applying corrupts its state. */
    boolean takeCorruption(NodeId node) {
        return toCorrupt.remove(node);
    }

    void timerFired(NodeId node) {
        timerCount += historyOf(node) == current ? 1 : 0;
    }

    /** Returns how often the timer has fired in a history that was current at the time. */
    long timerCount() {
        return timerCount;
    }

    int acknowledgedCount() {
        return acknowledgedCount;
    }

    int leaderCount() {
        return leaderships.size();
    }

    /** Returns the observer for one start of {@code node}. */
    RoleObserver observer(NodeId node) {
        return new RoleObserver() {
            @Override
            public void onStarted(RoleState initial, LogView log) {
                track(node, initial, log);
            }

            @Override
            public void onTransition(RoleState before, Transition transition, LogView log) {
                track(node, transition.next(), log);
            }

            @Override
            public void onRefused(String reason, Throwable cause) {
                halted(node, reason);
            }

            @Override
            public void onHalted(RoleState state, String reason, Throwable cause) {
                halted(node, reason);
            }
        };
    }

    private void track(NodeId node, RoleState state, LogView log) {
        configurations.put(node, log.configurationAt(Long.MAX_VALUE).orElse(Configuration.UNKNOWN));
        if (log.last().index() == 0) {
            assign(node, NONE);
        } else if (historyOf(node) == NONE && state instanceof RoleState.Leader) {
            require(
                    acknowledged().isEmpty(),
                    "A group was bootstrapped a second time",
                    () -> node + " leads with a log of its own");
            assign(node, current);
        } else if (historyOf(node) == NONE) {
            state.leader().ifPresent(leader -> assign(node, historyOf(leader)));
        }
        if (state instanceof RoleState.Leader && leaderships.add(List.of((long) historyOf(node), state.term()))) {
            world.trace().add(node + " leads history " + historyOf(node) + " in term", state.term());
        }
    }

    private void halted(NodeId node, String reason) {
        world.trace().add(node + " of history " + historyOf(node) + " halts");
        require(historyOf(node) != current, "A node of a healthy majority halted", () -> node + ": " + reason);
    }
}
