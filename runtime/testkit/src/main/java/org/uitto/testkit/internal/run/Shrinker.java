package org.uitto.testkit.internal.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.RunPlan;

/**
 * Shrinks a failing plan for as long as it fails in the same way: healthy conditions, fewer clients, fewer faults,
 * fewer commands. The number of runs is bounded; the result is the smallest plan found.
 *
 * <p>A smaller plan changes the scheduling, so each is tried with several schedules. Shrinking the random numbers would
 * not suit a run whose choices depend on earlier results.
 */
public final class Shrinker<R> {
    private static final int MAX_RUNS = 250;
    private static final int INTERLEAVINGS = 3;

    /** An executed plan, with its finding if it failed. */
    public interface Run {
        RunPlan plan();

        Optional<DetectedBug> finding();

        Story story();
    }

    private final Function<RunPlan, Optional<R>> fails;
    private RunPlan smallest;
    private R result;
    private final int interleavingCount;
    private int runsLeft;

    /**
     * Creates a shrinker.
     *
     * @param interleavingCount the number of interleavings in which each plan is tried
     * @param fails runs a plan, and returns its result if it fails in the same way
     */
    Shrinker(RunPlan plan, R result, int interleavingCount, int maxRuns, Function<RunPlan, Optional<R>> fails) {
        this.interleavingCount = interleavingCount;
        this.smallest = plan;
        this.result = result;
        this.runsLeft = maxRuns;
        this.fails = fails;
    }

    /** Returns the run of the smallest plan found that shows the same bug as {@code failed}. */
    public static <R extends Run> R shortest(R failed, Function<RunPlan, R> runs) {
        DetectedBug finding = failed.finding().orElseThrow();
        Shrinker<R> shrinker = new Shrinker<>(
                failed.plan(),
                failed,
                finding.kind().dependsOnOrder() ? INTERLEAVINGS : 1,
                MAX_RUNS,
                plan -> Optional.of(runs.apply(plan))
                        .filter(run -> run.finding().filter(finding::isSameBug).isPresent()));
        shrinker.shrink();
        return shrinker.result();
    }

    /** Returns the result of the smallest plan. */
    R result() {
        return result;
    }

    /** Shrinks the plan, and returns the smallest one found. */
    RunPlan shrink() {
        attempt(smallest.withFaults(List.of()).calm());
        attempt(smallest.calm());
        for (int client : smallest.clients()) {
            attempt(smallest.withCommands(smallest.commands().stream()
                    .filter(each -> each.client() != client)
                    .toList()));
        }
        int before;
        do {
            before = size();
            reduce(RunPlan::faults, kept -> smallest.withFaults(kept));
            reduce(RunPlan::commands, kept -> smallest.withCommands(kept));
        } while (size() < before && runsLeft > 0);
        return smallest;
    }

    private int size() {
        return smallest.faults().size() + smallest.commands().size();
    }

    /**
     * Removes chunks of the list, starting with halves and then smaller ones (Zeller and Hildebrandt 2002, "ddmin").
     */
    private <T> void reduce(Function<RunPlan, List<T>> of, Function<List<T>, RunPlan> with) {
        List<T> kept = of.apply(smallest);
        for (int length = Math.max(1, kept.size() / 2); length >= 1; length /= 2) {
            int from = 0;
            while (from < kept.size() && runsLeft > 0) {
                List<T> fewer = new ArrayList<>(kept.subList(0, from));
                fewer.addAll(kept.subList(Math.min(from + length, kept.size()), kept.size()));
                if (attempt(with.apply(fewer))) {
                    kept = of.apply(smallest);
                } else {
                    from += length;
                }
            }
        }
    }

    private boolean attempt(RunPlan candidate) {
        for (int offset = 0; offset < interleavingCount && runsLeft > 0; offset++) {
            runsLeft--;
            RunPlan plan = candidate.withInterleaving((smallest.interleaving() + offset) % interleavingCount);
            Optional<R> failed = fails.apply(plan);
            if (failed.isPresent()) {
                smallest = plan;
                result = failed.get();
                return true;
            }
        }
        return false;
    }
}
