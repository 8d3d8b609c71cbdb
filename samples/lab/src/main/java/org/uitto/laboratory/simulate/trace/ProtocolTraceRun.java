package org.uitto.laboratory.simulate.trace;

import java.util.List;
import org.uitto.testkit.internal.world.SimulationFailure;

/**
 * A three-node run that is recorded as a protocol trace: an election, replication, a crash, another election if the
 * leader crashed, and a restart after which the node catches up. The seed determines which node crashes, the clients'
 * requests and the network delays.
 *
 * <p>The format is that of etcd-io/raft's trace validation, whose specification makes all of a node's decisions durable
 * atomically at {@code Ready}. Disks are therefore faster than the network here, and a node crashes only with no write
 * in flight. Messages are neither lost nor reordered, because etcd's followers reply differently about committed
 * entries.
 */
public final class ProtocolTraceRun {
    /** The minimum number of events, which is enough for all phases of a run. */
    public static final int MIN_EVENTS = 150;

    /** The maximum number of events. */
    public static final int MAX_EVENTS = 500;

    private ProtocolTraceRun() {}

    /**
     * Returns the trace of {@code seed}, one JSON object per line.
     *
     * @param maxEvents the number of events, from {@link #MIN_EVENTS} to {@link #MAX_EVENTS}
     * @throws SimulationFailure if the run violated a Raft invariant, or its trace violates the specification
     */
    public static List<String> lines(long seed, int maxEvents) {
        return ProtocolTraceRecorder.lines(seed, maxEvents);
    }
}
