package org.uitto.laboratory.simulate.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.failure.internal.ExceptionCauses;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.internal.world.SimulatedFault;
import org.uitto.testkit.internal.world.World;

/**
 * Tracks the log history of each replica. Every bootstrap, restore and recovery starts a history, which this class
 * numbers itself: it does not rely on the identities that it is there to test. A node with an empty log joins the history of the first
 * leader whose entries it stores.
 */
public final class LogHistories {
    /** The history of a node with an empty log. */
    public static final int NONE = 0;

    /** The faults and operations of a run cause far fewer in one group. */
    private static final int MAX_ELECTIONS = 200;

    private final World world;
    private final EntityCluster cluster;
    private final GroupId firstGroup;

    /** The history that the operator has last written to each disk. */
    private final Map<NodeId, Integer> assigned = new HashMap<>();

    /** The history of each replica that has run since then. */
    private final Map<NodeId, Map<GroupId, Integer>> histories = new HashMap<>();

    /** The groups that have committed an entry in the current history. */
    private final Set<GroupId> bootstrapped = new HashSet<>();

    private final Set<List<Object>> leaderships = new HashSet<>();

    private final Map<List<Object>, Set<Long>> termsWithLeader = new HashMap<>();
    private final Set<List<Object>> configurations = new HashSet<>();
    private int historyCount;

    private int current = NONE;
    private int previous = NONE;
    private int minVoters;

    LogHistories(EntityCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.firstGroup = new GroupId(cluster.groupOf(0));
    }

    /** Returns the number of a new history. */
    int newHistory() {
        return ++historyCount;
    }

    /** Returns the history that the operator wants to run. */
    public int current() {
        return current;
    }

    public int previous() {
        return previous;
    }

    /** Fails the run if a leader uses fewer voters from now on. */
    void requireVoters(int count) {
        minVoters = count;
    }

    /** Returns the number of configurations that {@link #requireVoters} has checked. */
    int membershipChangeCount() {
        return configurations.size();
    }

    /** Makes {@code history} the current one. If it {@code hasData}, it must not be bootstrapped. */
    void switchTo(int history, boolean hasData) {
        world.trace().add("the current history is", history);
        previous = current;
        current = history;
        bootstrapped.clear();
        if (hasData) {
            bootstrapped.add(firstGroup);
        }
    }

    /** Starts a history in which all groups but {@code recovered} continue as they are. */
    void recoverOnly(GroupId recovered) {

        switchTo(newHistory(), true);
        histories.forEach((_, groups) -> groups.replaceAll(
                (group, history) -> history == previous && !group.equals(recovered) ? current : history));
    }

    /** Records that the operator has given {@code node} the data of {@code history}, or an empty disk. */
    void assign(NodeId node, int history) {
        assigned.put(node, history);
        histories.remove(node);
    }

    void assign(NodeId node, GroupId group, int history) {
        histories.computeIfAbsent(node, _ -> new HashMap<>()).put(group, history);
    }

    public int historyOf(NodeId node, GroupId group) {
        return histories.getOrDefault(node, Map.of()).getOrDefault(group, assigned.getOrDefault(node, NONE));
    }

    /** Returns whether {@code node} has the data of a history other than the current one. */
    boolean isForeign(NodeId node) {
        return historyOf(node, firstGroup) != NONE && historyOf(node, firstGroup) != current;
    }

    /** Returns the observer for one start of {@code node}. */
    public RoleObserver observer(NodeId node, GroupId group) {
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
                if (ExceptionCauses.first(SimulatedFault.class, cause).isEmpty()) {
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

            cluster.require(
                    !bootstrapped.contains(group),
                    "A group was bootstrapped a second time",
                    node + " leads " + group + " with a log of its own");
            assign(node, group, current);
        } else if (historyOf(node, group) == NONE) {
            state.leader().ifPresent(leader -> assign(node, group, historyOf(leader, group)));
        }
        int history = historyOf(node, group);
        assign(node, group, history);
        if (history == current && state.commitIndex() > 0) {
            bootstrapped.add(group);
        }
        if (isLeader && minVoters > 0) {
            configurations.add(List.of(group, log.configurationIndex()));
            log.configurationAt(log.last().index())
                    .ifPresent(members -> cluster.require(
                            members.voters().size() >= minVoters, "A group has shrunk", group, members));
        }
        if (isLeader) {
            Set<Long> terms = termsWithLeader.computeIfAbsent(List.of(group, history), _ -> new HashSet<>());
            terms.add(state.term());
            cluster.require(terms.size() <= MAX_ELECTIONS, "The leadership of a group keeps changing", group);
        }
        if (isLeader && leaderships.add(List.of(group, history, node))) {
            world.trace().add(node + " first leads " + group + " of history " + history + " in term", state.term());
        }
    }

    private void halted(NodeId node, GroupId group, String reason) {
        world.trace().add(node + " of history " + historyOf(node, group) + " halts in " + group + ": " + reason);
        cluster.require(historyOf(node, group) != current, "A node of a healthy majority halted", node + ": " + reason);
    }
}
