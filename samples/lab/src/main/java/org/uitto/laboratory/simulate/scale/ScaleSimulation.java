package org.uitto.laboratory.simulate.scale;

import org.uitto.testkit.internal.world.SimulationFailure;

/**
 * The simulation of a large cluster with three replicas per group, the default settings and no faults other than one lost
 * node. It counts messages and virtual time. CPU time, bandwidth and the size of the state are not simulated, so its times are
 * lower bounds. The same arguments give the same report.
 */
public final class ScaleSimulation {
    /** The number of voters of each group. */
    public static final int REPLICAS = 3;

    private static final int MAX_NODES = 1_000;

    private ScaleSimulation() {}

    /**
     * The results of a run.
     *
     * @param idleMessages the messages per second that a node sends while all groups are quiescent, on average
     * @param maxIdleMessages the same for the node that sends the most
     * @param nonMember the cost of a node that runs every group, is a member of none, and knows only contact points
     * @param added the rebalancing that includes this node
     * @param failover the election of new leaders after another node has stopped replying
     * @param lost the rebalancing that replaces the replicas of that node
     * @param listed the cost of a node that is a member of no group, but lists itself and all nodes in {@code uitto.members}
     */
    public record Report(
            long idleMessages,
            long maxIdleMessages,
            NonMember nonMember,
            Rebalancing added,
            Failover failover,
            Rebalancing lost,
            ListedNonMember listed) {}

    /**
     * The traffic of a node that is a member of no group.
     *
     * @param idleMessages the messages per second that its replicas send
     * @param firstRefreshQueries the queries of its first refresh of the groups' member lists
     * @param refreshQueries the queries of a later refresh
     */
    public record NonMember(long idleMessages, long firstRefreshQueries, long refreshQueries) {}

    /**
     * One run of the {@code balance} command, which ends with a balanced cluster.
     *
     * @param replicaMoves the moves that change a group's members
     * @param leaderMoves the moves that only transfer leadership
     * @param plans how often the status of the cluster was collected
     * @param statusRequests the status requests for all these plans
     */
    public record Rebalancing(long millis, int replicaMoves, int leaderMoves, int plans, long statusRequests) {}

    /**
     * A failover.
     *
     * @param groups the number of groups that the lost node led
     * @param millis the time until all of them had a new leader
     */
    public record Failover(int groups, long millis) {}

    /**
     * The traffic of a node that takes itself for an initial member of every group.
     *
     * @param hellos the hellos per second that its replicas send, before they are batched
     * @param activeGroups the number of groups that are then not quiescent
     */
    public record ListedNonMember(long hellos, int activeGroups) {}

    /**
     * Runs the simulation.
     *
     * @throws IllegalArgumentException if the cluster is too small or too large
     * @throws SimulationFailure if the cluster does not elect leaders, become quiescent or become balanced
     */
    public static Report run(long seed, int nodeCount, int groupCount) {
        if (nodeCount < REPLICAS || nodeCount > MAX_NODES || groupCount < nodeCount) {
            throw new IllegalArgumentException("Cannot simulate " + nodeCount + " nodes with " + groupCount
                    + " groups. Use " + REPLICAS + " to " + MAX_NODES + " nodes, and at least one group per node.");
        }
        return new ScaleRun(seed, nodeCount, groupCount).run();
    }
}
