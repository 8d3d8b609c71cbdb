package org.uitto.testkit;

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
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A search through seeds of {@link RaftSimulation}, or of the runs of a {@link ReplicatedTestKit}, on several threads: each takes the next seed until enough were run, time
 * is up, or one has shown a violation. A seed is the same run on whichever thread and beside whichever others.
 */
@InternalApi
public final class SimulationSearch {
    private final Plan plan;
    private final Runs runs;
    private final AtomicLong nextSeed;
    private final long beganAtNanos = System.nanoTime();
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
     * What to search.
     *
     * @param firstSeed the others follow one by one
     * @param seedCount how many at most
     * @param limit for how long at most; runs under way are finished
     * @param threadCount how many run at a time
     */
    public record Plan(long firstSeed, long seedCount, Duration limit, int threadCount) {
        public Plan {
            if (seedCount < 1 || limit.isNegative() || threadCount < 1) {
                throw new IllegalArgumentException("Nothing can be searched with " + seedCount + " seeds, " + limit
                        + ", and " + threadCount + " threads");
            }
        }
    }

    /**
     * A seed whose run went wrong.
     *
     * @param failure what went wrong, with its short story; while the search goes on, with the last steps before it
     */
    public record Violation(long seed, Throwable failure) {}

    /**
     * What was searched so far.
     *
     * @param virtualTime how long all runs together lasted on their virtual clocks
     * @param operationCount how many operations of clients came to an end, known or not
     * @param committedCount how many entries were committed
     * @param leaderCount how many leaders there were
     * @param undecidedCount how many histories were too hard to judge
     * @param faults how often each kind struck
     * @param messages how many messages met each fate
     * @param fingerprint of everything that happened in these seeds, in whichever order they were run
     * @param violation the one of the smallest seed, if there is any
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
        /** How many seeds a second. */
        public double seedsPerSecond() {
            return seedCount / Math.max(1e-9, elapsed.toNanos() / 1e9);
        }
    }

    /** What is run for each seed. */
    private interface Runs {
        /** Throws a {@link SimulationFailure} if something is wrong. */
        RaftSimulation.Report run(long seed);

        /** Throws a {@link TestKitFailure} with a short story if something is wrong. */
        void check(long seed);
    }

    private record OfRaft(InjectedBug sabotage) implements Runs {
        @Override
        public RaftSimulation.Report run(long seed) {
            return RaftSimulation.run(seed, sabotage);
        }

        @Override
        public void check(long seed) {
            RaftSimulation.check(seed, sabotage);
        }
    }

    private record OfOperators() implements Runs {
        @Override
        public RaftSimulation.Report run(long seed) {
            return OperatorSimulation.run(seed);
        }

        @Override
        public void check(long seed) {
            // These runs are not shrunk: the failure lists the operator's steps.
        }
    }

    private record OfActor<Command>(ReplicatedTestKit<Command, ?, ?> kit, SequentialSemantics<Command> semantics)
            implements Runs {
        @Override
        public RaftSimulation.Report run(long seed) {
            return kit.report(seed, semantics);
        }

        @Override
        public void check(long seed) {
            kit.seeds(seed, seed).check(semantics);
        }
    }

    private SimulationSearch(Plan plan, Runs runs) {
        this.plan = plan;
        this.runs = runs;
        this.nextSeed = new AtomicLong(plan.firstSeed());
        this.running = new CountDownLatch(plan.threadCount());
    }

    /**
     * Searches, and returns when that is over: at a violation once its story is as short as it gets.
     *
     * @param every how often {@code progress} is told
     * @param progress is told, on the calling thread, what was searched so far
     */
    public static Result run(Plan plan, Duration every, Consumer<Result> progress) throws InterruptedException {
        return run(plan, InjectedBug.NONE, every, progress);
    }

    /** The same for runs in which an operator makes backups, restores them, recovers, moves and rebuilds the group. */
    public static Result runOperators(Plan plan, Duration every, Consumer<Result> progress)
            throws InterruptedException {
        return new SimulationSearch(plan, new OfOperators()).run(every, progress);
    }

    static Result run(Plan plan, InjectedBug sabotage, Duration every, Consumer<Result> progress)
            throws InterruptedException {
        return new SimulationSearch(plan, new OfRaft(sabotage)).run(every, progress);
    }

    /**
     * The same for a replicated actor of yours. What {@code kit} was given, such as scripts, is used by all threads at once.
     *
     * @param kit how each seed is run; its own seeds don't count
     * @param semantics what the actor has to look like from outside
     */
    public static <Command> Result run(
            Plan plan,
            ReplicatedTestKit<Command, ?, ?> kit,
            SequentialSemantics<Command> semantics,
            Duration every,
            Consumer<Result> progress)
            throws InterruptedException {
        return new SimulationSearch(plan, new OfActor<>(kit, semantics)).run(every, progress);
    }

    private Result run(Duration every, Consumer<Result> progress) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 1; i <= plan.threadCount(); i++) {
            Thread thread = new Thread(this::search, "simulation-" + i);
            thread.setDaemon(true);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
        try {
            while (!running.await(every.toNanos(), TimeUnit.NANOSECONDS)) {
                progress.accept(result());
            }
        } finally {
            nextSeed.set(Long.MAX_VALUE); // Also when this thread was interrupted: the others end with their seeds.
        }
        Result result = result();
        result.violation().ifPresent(this::shorten);
        return result();
    }

    private void shorten(Violation found) {
        try {
            runs.check(found.seed());
        } catch (TestKitFailure shorter) {
            synchronized (lock) {
                violation = new Violation(found.seed(), shorter);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            found.failure().addSuppressed(e); // What ends a run in such a way has no story.
        }
    }

    private void search() {
        try {
            long end = plan.firstSeed() + plan.seedCount();
            for (long seed = nextSeed.getAndIncrement(); seed < end && seed > 0; seed = nextSeed.getAndIncrement()) {
                search(seed);
                if (System.nanoTime() - beganAtNanos >= plan.limit().toNanos()) {
                    return;
                }
            }
        } finally {
            running.countDown();
        }
    }

    private void search(long seed) {
        try {
            RaftSimulation.Report report = runs.run(seed);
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

    private void add(RaftSimulation.Report report) {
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
                    Duration.ofNanos(System.nanoTime() - beganAtNanos),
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
