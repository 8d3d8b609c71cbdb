package org.uitto.testkit.internal;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.testkit.ClientHistory;
import org.uitto.testkit.KitSettings;
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.ScaleSimulation;
import org.uitto.testkit.SequentialSemantics;
import org.uitto.testkit.Simulations;
import org.uitto.testkit.Story;
import org.uitto.testkit.TestKitReport;
import org.uitto.testkit.internal.run.ClientHistoryRecorder;
import org.uitto.testkit.internal.run.RaftRun;
import org.uitto.testkit.internal.run.TestKitRunner;
import org.uitto.testkit.internal.scale.ScaleRun;
import org.uitto.testkit.internal.split.ClusterSimulation;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.trace.ProtocolTraceRecorder;

/** The implementation of {@link Simulations}, which loads it by name. */
public final class DefaultSimulations extends Simulations {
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
        return ClusterSimulation.run(seed, ClusterSimulation.Focus.OPERATOR);
    }

    @Override
    protected RaftSimulation.Report runSplits(long seed) {
        return ClusterSimulation.run(seed, ClusterSimulation.Focus.SPLITS);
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

    @Override
    protected <Command> TestKitReport check(
            KitSettings<Command, ?, ?> settings,
            long firstSeed,
            long lastSeed,
            @Nullable Path diagrams,
            SequentialSemantics<Command> semantics) {
        return new TestKitRunner<>(settings, diagrams).check(firstSeed, lastSeed, semantics);
    }

    @Override
    protected <Command> Story replay(
            KitSettings<Command, ?, ?> settings,
            @Nullable Path diagrams,
            String token,
            SequentialSemantics<Command> semantics) {
        return new TestKitRunner<>(settings, diagrams).replay(token, semantics);
    }

    @Override
    protected <Command> RaftSimulation.Report run(
            KitSettings<Command, ?, ?> settings, long seed, SequentialSemantics<Command> semantics) {
        return new TestKitRunner<>(settings, null).report(seed, semantics);
    }
}
