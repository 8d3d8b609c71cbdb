package org.uitto.testkit;

import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.testkit.internal.support.InjectedBug;

/**
 * The simulation runs that the public types of this package start. The runs depend on this package, so their
 * implementation is loaded by name, which keeps the dependency one-way. Those that test Uitto itself are in uitto-lab.
 */
@InternalApi
public abstract class Simulations {
    /** Called by the implementation. */
    protected Simulations() {}

    static Simulations get() {
        try {
            return implementation()
                    .asSubclass(Simulations.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    "Cannot load the simulation. Keep all classes of uitto-testkit on the class path.", e);
        }
    }

    private static Class<?> implementation() throws ClassNotFoundException {
        try {
            return Class.forName("org.uitto.laboratory.simulate.LabSimulations");
        } catch (ClassNotFoundException _) {
            return Class.forName("org.uitto.testkit.internal.DefaultSimulations");
        }
    }

    private static IllegalStateException withoutLab() {
        return new IllegalStateException(
                "This simulation tests Uitto itself, and is not part of uitto-testkit. Add uitto-lab or uitto-samples.jar to the class path.");
    }

    /** Runs a seed of {@link RaftSimulation}. */
    protected RaftSimulation.Report runRaft(long seed, InjectedBug bug) {
        throw withoutLab();
    }

    /** Runs a seed of {@link RaftSimulation}, and shrinks it if it fails. */
    protected RaftSimulation.Report checkRaft(long seed, InjectedBug bug) {
        throw withoutLab();
    }

    /** Replays a run of {@link RaftSimulation}. */
    protected Story replayRaft(String token, InjectedBug bug) {
        throw withoutLab();
    }

    /** Runs a seed of the simulation of backups, restores and recoveries. */
    protected RaftSimulation.Report runOperators(long seed) {
        throw withoutLab();
    }

    /** Runs a seed of the simulation of entity groups that split. */
    protected RaftSimulation.Report runSplits(long seed) {
        throw withoutLab();
    }

    /** Implements {@link ScaleSimulation#run}. */
    protected ScaleSimulation.Report runScale(long seed, int nodeCount, int groupCount) {
        throw withoutLab();
    }

    /** Implements {@link ClientHistory#of}. */
    protected ClientHistory clientHistory(long seed, int operations) {
        throw withoutLab();
    }

    /** Implements {@link ProtocolTraceRun#lines}. */
    protected List<String> protocolTrace(long seed, int maxEvents) {
        throw withoutLab();
    }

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
