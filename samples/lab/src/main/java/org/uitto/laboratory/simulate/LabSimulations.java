package org.uitto.laboratory.simulate;

import java.util.List;
import org.uitto.laboratory.simulate.raft.ClientHistoryRecorder;
import org.uitto.laboratory.simulate.raft.RaftRun;
import org.uitto.laboratory.simulate.scale.ScaleRun;
import org.uitto.laboratory.simulate.trace.ProtocolTraceRecorder;
import org.uitto.testkit.ClientHistory;
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.ScaleSimulation;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.DefaultSimulations;
import org.uitto.testkit.internal.support.InjectedBug;

/** Adds the simulations that test Uitto itself. {@link org.uitto.testkit.Simulations} loads this class by name. */
public final class LabSimulations extends DefaultSimulations {
    @Override
    protected RaftSimulation.Report runRaft(long seed, InjectedBug bug) {
        return RaftRun.run(seed, bug);
    }

    @Override
    protected RaftSimulation.Report checkRaft(long seed, InjectedBug bug) {
        return RaftRun.check(seed, bug);
    }

    @Override
    protected Story replayRaft(String token, InjectedBug bug) {
        return RaftRun.replay(token, bug);
    }

    @Override
    protected RaftSimulation.Report runOperators(long seed) {
        return ClusterPreset.OPERATORS.run(seed);
    }

    @Override
    protected RaftSimulation.Report runSplits(long seed) {
        return ClusterPreset.SPLITS.run(seed);
    }

    @Override
    protected ScaleSimulation.Report runScale(long seed, int nodeCount, int groupCount) {
        return new ScaleRun(seed, nodeCount, groupCount).run();
    }

    @Override
    protected ClientHistory clientHistory(long seed, int operations) {
        return ClientHistoryRecorder.record(seed, operations);
    }

    @Override
    protected List<String> protocolTrace(long seed, int maxEvents) {
        return ProtocolTraceRecorder.lines(seed, maxEvents);
    }
}
