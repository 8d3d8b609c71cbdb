package org.uitto.testkit;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
        return OperatorSimulation.run(seed);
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
