package org.uitto.laboratory.simulate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.simulate.raft.RaftRun;
import org.uitto.laboratory.simulate.raft.RaftSimulation;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SequentialSemantics;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.text.internal.Durations;

/**
 * Runs many seeds of {@link RaftSimulation} or of a {@link ReplicatedTestKit} on several threads, until the number of
 * seeds or the time limit is reached, or a run fails. A seed gives the same run regardless of its thread and of
 * concurrent runs.
 */
public final class SimulationSearch {
    private final Plan plan;
    private final Target target;
    private final AtomicLong nextSeed;
    private final long startNanos = System.nanoTime();
    private final CountDownLatch running;
    private final Object lock = new Object();
    private final Coverage coverage = new Coverage();
    private final Map<String, Long> faults = new TreeMap<>();
    private final Map<String, Long> messages = new TreeMap<>();
    private long seedCount;
    private long stepCount;
    private long virtualNanos;
    private long operationCount;
    private long committedCount;
    private long leaderCount;
    private long undecidedCount;
    private long fingerprint;
    private @Nullable Violation violation;

    /**
     * The extent of a search.
     *
     * @param firstSeed the first of consecutive seeds
     * @param seedCount the maximum number of seeds
     * @param limit the time limit; runs in progress are completed
     * @param threadCount the number of concurrent runs
     */
    public record Plan(long firstSeed, long seedCount, Duration limit, int threadCount) {
        public Plan {
            if (seedCount < 1 || limit.isNegative() || threadCount < 1) {
                throw new IllegalArgumentException("Invalid search: " + seedCount + " seeds, a time limit of "
                        + Durations.format(limit) + ", and " + threadCount + " threads");
            }
        }
    }

    /**
     * A seed whose run failed.
     *
     * @param failure the failure with its shrunk run; while the search is running, with the last steps instead
     */
    public record Violation(long seed, Throwable failure) {}

    /**
     * The totals of a search so far.
     *
     * @param virtualTime the total virtual time of all runs
     * @param operationCount the number of client operations, including those with an unknown outcome
     * @param committedCount the number of committed entries
     * @param leaderCount the number of elected leaders
     * @param undecidedCount the number of histories whose linearizability check reached its step limit
     * @param faults the number of injected faults of each kind
     * @param messages the number of messages with each delivery outcome
     * @param fingerprint a hash of the traces of all runs, independent of their order
     * @param violation the failure of the smallest failing seed, if any
     */
    public record Result(
            long seedCount,
            Duration elapsed,
            Duration virtualTime,
            long stepCount,
            long operationCount,
            long committedCount,
            long leaderCount,
            long undecidedCount,
            Map<String, Long> faults,
            Map<String, Long> messages,
            Coverage coverage,
            long fingerprint,
            Optional<Violation> violation) {
        /** Returns the number of seeds run per second. */
        public double seedsPerSecond() {
            return seedCount / Math.max(1e-9, elapsed.toNanos() / 1e9);
        }
    }

    /** The simulation to run for each seed. */
    private interface Target {
        /** Runs a seed, and throws a {@link SimulationFailure} if it fails. */
        RunReport run(long seed);

        /** Runs a seed, and throws a {@link TestKitFailure} with a shrunk run if it fails. */
        void check(long seed);
    }

    private record RaftTarget(InjectedBug bug) implements Target {
        @Override
        public RunReport run(long seed) {
            return RaftRun.run(seed, bug);
        }

        @Override
        public void check(long seed) {
            RaftRun.check(seed, bug);
        }
    }

    private record UnshrunkTarget(LongFunction<RunReport> simulation) implements Target {
        @Override
        public RunReport run(long seed) {
            return simulation.apply(seed);
        }

        @Override
        public void check(long seed) {
            // These runs are not shrunk: the failure lists the last steps.
        }
    }

    private record ActorTarget<Command>(ReplicatedTestKit<Command, ?, ?> kit, SequentialSemantics<Command> semantics)
            implements Target {
        @Override
        public RunReport run(long seed) {
            return kit.report(seed, semantics);
        }

        @Override
        public void check(long seed) {
            kit.seeds(seed, seed).check(semantics);
        }
    }

    private SimulationSearch(Plan plan, Target target) {
        this.plan = plan;
        this.target = target;
        this.nextSeed = new AtomicLong(plan.firstSeed());
        this.running = new CountDownLatch(plan.threadCount());
    }

    /**
     * Searches the Raft simulation, and returns when the search is complete. A failing run is shrunk first.
     *
     * @param every the interval of progress reports
     * @param progress receives the totals so far, on the calling thread
     */
    public static Result run(Plan plan, Duration every, Consumer<Result> progress) throws InterruptedException {
        return run(plan, InjectedBug.NONE, every, progress);
    }

    /**
     * Searches the operator simulation, in which an operator backs up, restores, recovers, moves and rebuilds the
     * group.
     */
    public static Result runOperators(Plan plan, Duration every, Consumer<Result> progress)
            throws InterruptedException {
        return run(plan, ClusterPreset.OPERATORS::run, every, progress);
    }

    /** Searches the split simulation, in which entity groups split while clients use them. */
    public static Result runSplits(Plan plan, Duration every, Consumer<Result> progress) throws InterruptedException {
        return run(plan, ClusterPreset.SPLITS::run, every, progress);
    }

    /** Searches a simulation that runs one seed at each call, and throws a {@link SimulationFailure} if it fails. */
    public static Result run(Plan plan, LongFunction<RunReport> simulation, Duration every, Consumer<Result> progress)
            throws InterruptedException {
        return new SimulationSearch(plan, new UnshrunkTarget(simulation)).run(every, progress);
    }

    static Result run(Plan plan, InjectedBug bug, Duration every, Consumer<Result> progress)
            throws InterruptedException {
        return new SimulationSearch(plan, new RaftTarget(bug)).run(every, progress);
    }

    /**
     * Searches the runs of a user's replicated actor. All threads use the scripts and generators of {@code kit}
     * concurrently.
     *
     * @param kit the setup of each run; its own seeds are ignored
     * @param semantics the model that the clients' history must match
     */
    public static <Command> Result run(
            Plan plan,
            ReplicatedTestKit<Command, ?, ?> kit,
            SequentialSemantics<Command> semantics,
            Duration every,
            Consumer<Result> progress)
            throws InterruptedException {
        return new SimulationSearch(plan, new ActorTarget<>(kit, semantics)).run(every, progress);
    }

    private Result run(Duration every, Consumer<Result> progress) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 1; i <= plan.threadCount(); i++) {
            threads.add(Thread.ofPlatform().daemon().name("simulation-" + i).unstarted(this::search));
        }
        threads.forEach(Thread::start);
        try {
            while (!running.await(every.toNanos(), TimeUnit.NANOSECONDS)) {
                progress.accept(result());
            }
        } finally {
            nextSeed.set(Long.MAX_VALUE); // Also after an interrupt, so that the other threads stop after their current
            // seeds.
        }
        Result result = result();
        result.violation().ifPresent(this::shrink);
        return result();
    }

    private void shrink(Violation found) {
        try {
            target.check(found.seed());
        } catch (TestKitFailure shrunk) {
            synchronized (lock) {
                violation = new Violation(found.seed(), shrunk);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            found.failure().addSuppressed(e); // A run that fails in this way cannot be shrunk.
        }
    }

    private void search() {
        try {
            long end = plan.firstSeed() + plan.seedCount();
            for (long seed = nextSeed.getAndIncrement(); seed < end && seed > 0; seed = nextSeed.getAndIncrement()) {
                search(seed);
                if (System.nanoTime() - startNanos >= plan.limit().toNanos()) {
                    return;
                }
            }
        } finally {
            running.countDown();
        }
    }

    private void search(long seed) {
        try {
            RunReport report = target.run(seed);
            synchronized (lock) {
                add(report);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            synchronized (lock) {
                if (violation == null || seed < violation.seed()) {
                    violation = new Violation(seed, e);
                }
            }
            nextSeed.set(Long.MAX_VALUE);
        }
    }

    private void add(RunReport report) {
        seedCount++;
        stepCount += report.steps();
        virtualNanos += report.virtualNanos();
        operationCount += report.operationCount();
        committedCount += report.committedCount();
        leaderCount += report.leaderCount();
        undecidedCount += report.undecided() ? 1 : 0;
        report.faults().forEach((fault, count) -> faults.merge(fault, (long) count, Long::sum));
        report.messages().forEach((fate, count) -> messages.merge(fate, count, Long::sum));
        coverage.add(report.coverage());
        fingerprint += SeededRandom.mix(report.seed() ^ SeededRandom.mix(report.traceHash()));
    }

    private Result result() {
        synchronized (lock) {
            Coverage copy = new Coverage();
            copy.add(coverage);
            return new Result(
                    seedCount,
                    Duration.ofNanos(System.nanoTime() - startNanos),
                    Duration.ofNanos(virtualNanos),
                    stepCount,
                    operationCount,
                    committedCount,
                    leaderCount,
                    undecidedCount,
                    new TreeMap<>(faults),
                    new TreeMap<>(messages),
                    copy,
                    fingerprint,
                    Optional.ofNullable(violation));
        }
    }
}
