package org.uitto.testkit;

import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.testkit.internal.support.InjectedBug;

/**
 * The simulation runs that the public types of this package start. The runs depend on this package, so their
 * implementation is loaded by name, which keeps the dependency one-way.
 */
@InternalApi
public abstract class Simulations {
    /** Called by the implementation. */
    protected Simulations() {}

    static Simulations get() {
        try {
            return Class.forName("org.uitto.testkit.internal.DefaultSimulations")
                    .asSubclass(Simulations.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    "Cannot load the simulation. Keep all classes of uitto-runtime on the class path.", e);
        }
    }

    /** Runs a seed of {@link RaftSimulation}. */
    protected abstract RaftSimulation.Report runRaft(long seed, InjectedBug bug);

    /** Runs a seed of {@link RaftSimulation}, and shrinks it if it fails. */
    protected abstract RaftSimulation.Report checkRaft(long seed, InjectedBug bug);

    /** Replays a run of {@link RaftSimulation}. */
    protected abstract Story replayRaft(String token, InjectedBug bug);

    /** Runs a seed of the simulation of backups, restores and recoveries. */
    protected abstract RaftSimulation.Report runOperators(long seed);

    /** Runs a seed of the simulation of entity groups that split. */
    protected abstract RaftSimulation.Report runSplits(long seed);

    /** Implements {@link ScaleSimulation#run}. */
    protected abstract ScaleSimulation.Report runScale(long seed, int nodeCount, int groupCount);

    /** Implements {@link ClientHistory#of}. */
    protected abstract ClientHistory clientHistory(long seed, int operations);

    /** Implements {@link ProtocolTraceRun#lines}. */
    protected abstract List<String> protocolTrace(long seed, int maxEvents);

    /** Implements {@link ReplicatedTestKit#check}. */
    protected abstract <Command> TestKitReport check(
            KitSettings<Command, ?, ?> settings,
            long firstSeed,
            long lastSeed,
            @Nullable Path diagrams,
            SequentialSemantics<Command> semantics);

    /** Implements {@link ReplicatedTestKit#replay}. */
    protected abstract <Command> Story replay(
            KitSettings<Command, ?, ?> settings,
            @Nullable Path diagrams,
            String token,
            SequentialSemantics<Command> semantics);

    /** Runs one seed of a test kit for a {@link SimulationSearch}. */
    protected abstract <Command> RaftSimulation.Report run(
            KitSettings<Command, ?, ?> settings, long seed, SequentialSemantics<Command> semantics);
}
