package org.uitto.laboratory.simulate.cluster;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.entity.GroupLayout;
import org.uitto.laboratory.simulate.cluster.HashChain.Event;
import org.uitto.laboratory.simulate.cluster.HashChain.Receipt;
import org.uitto.laboratory.simulate.cluster.HashChain.State;
import org.uitto.laboratory.simulate.cluster.HashChain.Version;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.SimulatedFault;
import org.uitto.testkit.World;

/**
 * Checks the safety invariants of the {@link ClusterSimulation}. Every bootstrap, restore and recovery starts a history, which this class
 * numbers itself: it does not rely on the identities that it is there to test. A node with an empty log joins the history of the first
 * leader whose entries it stores.
 */
final class OperatorInvariants {
    /** The history of a node with an empty log. */
    static final int NONE = 0;

    static final GroupId FIRST_GROUP = new GroupId(GroupLayout.nameOf(HashChain.KEY, 0));

    private final World world;

    /** Every event that any node has applied, committed or not, by the hash after it. The events form a tree. */
    private final Map<Long, Event> events = new HashMap<>();

    /** The hashes after the events of each command; one command has several if a leader's uncommitted event was lost. */
    private final Map<Integer, Set<Long>> hashesByCommand = new HashMap<>();

    /** The history that the operator has last written to each disk. */
    private final Map<NodeId, Integer> assigned = new HashMap<>();

    /** The history of each replica that has run since then. */
    private final Map<NodeId, Map<GroupId, Integer>> histories = new HashMap<>();

    /** The groups that have committed an entry in the current history. */
    private final Set<GroupId> bootstrapped = new HashSet<>();

    /** The latest acknowledged version of each entity, by history. */
    private final Map<Integer, Map<String, Version>> acknowledged = new HashMap<>();

    private final Set<List<Object>> leaderships = new HashSet<>();
    private final Set<Integer> refused = new HashSet<>();
    private final Set<NodeId> toCorrupt = new HashSet<>();
    private int historyCount;
    private int handlingHistory;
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

    /** Makes {@code history} the current one; it must contain the versions in {@code inherited}. */
    void switchTo(int history, Map<String, Version> inherited) {
        world.trace().add("the current history is", history);
        current = history;
        acknowledged.put(history, new TreeMap<>(inherited));
        bootstrapped.clear();
    }

    /** Starts a history in which all groups but {@code recovered} continue as they are. */
    void recoverOnly(GroupId recovered, Map<String, Version> inherited) {
        int previous = current;
        switchTo(newHistory(), inherited);
        histories.forEach((node, groups) -> groups.replaceAll(
                (group, history) -> history == previous && !group.equals(recovered) ? current : history));
    }

    /** Returns the latest versions that the current history has acknowledged or inherited so far. */
    Map<String, Version> acknowledged() {
        return new TreeMap<>(acknowledged.getOrDefault(current, Map.of()));
    }

    /** Records that the operator has given {@code node} the data of {@code history}, or an empty disk. */
    void assign(NodeId node, int history) {
        assigned.put(node, history);
        histories.remove(node);
    }

    void assign(NodeId node, GroupId group, int history) {
        histories.computeIfAbsent(node, first -> new HashMap<>()).put(group, history);
    }

    private int historyOf(NodeId node, GroupId group) {
        return histories.getOrDefault(node, Map.of()).getOrDefault(group, assigned.getOrDefault(node, NONE));
    }

    /** Returns whether {@code node} has the data of a history other than the current one. */
    boolean isForeign(NodeId node) {
        return historyOf(node, FIRST_GROUP) != NONE && historyOf(node, FIRST_GROUP) != current;
    }

    /** Checks an event that {@code node} applies to a ledger with the hash {@code head}. */
    private void applied(NodeId node, long head, Event event) {
        require(
                event.previous().hash() == head,
                "An event was applied to another state than its command handler saw",
                () -> node + " applies " + event + " to " + head);
        if (events.putIfAbsent(event.hash(), event) == null
                && event.id() != HashChain.TICK
                && !(event instanceof Event.Expired)) {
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
        for (Event event = events.get(head);
                event != null;
                event = events.get(event.previous().hash())) {
            chain.add(event.previous().hash());
        }
        return chain;
    }

    /** Checks the reply that {@code client} has received for command {@code id}. */
    void replied(NodeId client, String entityId, int id, Receipt receipt) {
        require(
                receipt.event().id() == id,
                "A client received the reply to another command",
                () -> client + " sent command " + id + " and received " + receipt);
        acknowledgedCount++;
        acknowledged
                .computeIfAbsent(receipt.history(), history -> new TreeMap<>())
                .merge(
                        entityId,
                        new Version(
                                receipt.event().previous().count() + 1,
                                receipt.event().hash()),
                        this::later);
    }

    /** Checks that two acknowledged versions of an entity are on one chain, and returns the later one. */
    private Version later(Version one, Version other) {
        if (one.count() > other.count()) {
            return later(other, one);
        }
        require(
                chainOf(other.hash()).contains(one.hash()),
                "An acknowledged command was lost",
                () -> other + " does not follow " + one);
        return other;
    }

    /** Records that a client was told that command {@code id} has no effect. */
    void refused(int id) {
        refused.add(id);
    }

    /** Checks that a new client's command was handled by the current history, after {@code earlier}. */
    void requireContains(Receipt receipt, Version earlier) {
        require(
                receipt.history() == current,
                "A new client was served by a group from before the last restore or forced recovery",
                () -> receipt + " is not of history " + current);
        Set<Long> chain = chainOf(receipt.event().previous().hash());
        for (int id : refused) {
            require(
                    Collections.disjoint(chain, hashesByCommand.getOrDefault(id, Set.of())),
                    "A refused command took effect",
                    () -> "history " + current + " contains command " + id);
        }
        require(
                chain.contains(earlier.hash()),
                "An acknowledged command was lost",
                () -> receipt + " does not follow " + earlier);
    }

    /** Makes the next event that {@code node} applies corrupt its state. */
    void corrupt(NodeId node) {
        toCorrupt.add(node);
    }

    boolean isCorruptionPending() {
        return !toCorrupt.isEmpty();
    }

    /** Returns how often the timer has fired in a history that was current at the time. */
    long timerCount() {
        return timerCount;
    }

    int acknowledgedCount() {
        return acknowledgedCount;
    }

    /** Called before the replica of {@code group} on {@code node} handles a command. */
    void beforeCommand(NodeId node, GroupId group) {
        handlingHistory = historyOf(node, group);
    }

    /** Returns the observer of the entity {@code entityId} on {@code node}. */
    HashChain.Observer handlerObserver(NodeId node, String entityId) {
        return new HashChain.Observer() {
            @Override
            public int onCommand(HashChain.Command command) {
                timerCount += command instanceof HashChain.Command.Tick && handlingHistory == current ? 1 : 0;
                return handlingHistory;
            }

            @Override
            public State apply(State state, Event event) {
                applied(node, state.version().hash(), event);
                State next = state.after(event);
                return entityId.equals(LedgerReader.ENTITY_ID) && toCorrupt.remove(node)
                        ? new State(next.version(), next.deadlines(), HashChain.CORRUPT)
                        : next;
            }
        };
    }

    /** Returns the observer for one start of {@code node}. */
    RoleObserver observer(NodeId node, GroupId group) {
        return new RoleObserver() {
            @Override
            public void onStarted(RoleState initial, LogView log) {
                track(node, group, initial, log);
            }

            @Override
            public void onTransition(RoleState before, Transition transition, LogView log) {
                track(node, group, transition.next(), log);
            }

            @Override
            public void onRefused(String reason, Throwable cause) {
                halted(node, group, reason);
            }

            @Override
            public void onHalted(RoleState state, String reason, Throwable cause) {
                if (!(cause.getCause() instanceof SimulatedFault)) {
                    halted(node, group, reason);
                }
            }
        };
    }

    private void track(NodeId node, GroupId group, RoleState state, LogView log) {
        boolean isLeader = state instanceof RoleState.Leader;
        if (log.last().term() == 0) {
            assign(node, group, NONE);
        } else if (historyOf(node, group) == NONE && isLeader) {
            boolean exists = bootstrapped.contains(group)
                    || (group.equals(FIRST_GROUP) && !acknowledged().isEmpty());
            require(
                    !exists,
                    "A group was bootstrapped a second time",
                    () -> node + " leads " + group + " with a log of its own");
            assign(node, group, current);
        } else if (historyOf(node, group) == NONE) {
            state.leader().ifPresent(leader -> assign(node, group, historyOf(leader, group)));
        }
        int history = historyOf(node, group);
        assign(node, group, history);
        if (history == current && state.commitIndex() > 0) {
            bootstrapped.add(group);
        }
        if (isLeader && leaderships.add(List.of(group, history, node))) {
            world.trace().add(node + " first leads " + group + " of history " + history + " in term", state.term());
        }
    }

    private void halted(NodeId node, GroupId group, String reason) {
        world.trace().add(node + " of history " + historyOf(node, group) + " halts in " + group + ": " + reason);
        require(historyOf(node, group) != current, "A node of a healthy majority halted", () -> node + ": " + reason);
    }
}
