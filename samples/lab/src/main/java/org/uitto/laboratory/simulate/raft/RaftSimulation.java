package org.uitto.laboratory.simulate.raft;

import org.uitto.testkit.Story;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.world.SimulationFailure;

/**
 * One run of the Raft simulation: replicas on one, three or five nodes, with clients and a period of faults. After the
 * faults are healed, the group must converge to one leader and equal replicas, and serve its clients. The run is
 * deterministic: the same seed gives the same run on every machine.
 *
 * <p>This driver is separate from {@link TestKitRun}, with which it shares the cluster, the fault injector and the
 * shrinker. It generates its plan while it runs, because it crashes nodes at single effects of Raft and its clients
 * react to replies. The testkit must generate its plan in advance, from the application's commands.
 */
public final class RaftSimulation {
    private RaftSimulation() {}

    /**
     * Runs a seed.
     *
     * @throws SimulationFailure at the first violation, with the steps that led to it
     */
    public static RunReport run(long seed) {
        return RaftRun.run(seed, InjectedBug.NONE);
    }

    /**
     * Runs a seed, and on a violation shrinks the run to as few faults and client operations as possible.
     *
     * @throws TestKitFailure with the shrunk run of the first violation
     */
    public static RunReport check(long seed) {
        return RaftRun.check(seed, InjectedBug.NONE);
    }

    /**
     * Replays a seed or a shrunk run exactly, on the calling thread.
     *
     * @param token a seed, or the result of {@link TestKitFailure#token}
     * @return the sequence diagram of the run, if it has no violation
     * @throws TestKitFailure if it has one
     */
    public static Story replay(String token) {
        return RaftRun.replay(token, InjectedBug.NONE);
    }
}
