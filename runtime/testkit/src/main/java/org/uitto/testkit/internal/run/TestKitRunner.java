package org.uitto.testkit.internal.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.testkit.Faults;
import org.uitto.testkit.SequentialSemantics;
import org.uitto.testkit.Story;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.TestKitReport;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.support.ValueComparator;
import org.uitto.testkit.internal.world.World;

/** Runs the seeds of a {@code ReplicatedTestKit}, and shrinks and reports the first run that fails. */
public final class TestKitRunner<Command, Event, State> {
    private static final long MIN_REPLIED_PERCENT = 10;

    private final KitSettings<Command, Event, State> settings;
    private final @Nullable Path diagrams;

    public TestKitRunner(KitSettings<Command, Event, State> settings, @Nullable Path diagrams) {
        this.settings = settings;
        this.diagrams = diagrams;
    }

    public TestKitReport check(long firstSeed, long lastSeed, SequentialSemantics<Command> semantics) {
        long startNanos = System.nanoTime();
        Tally tally = new Tally();
        List<HandlerChecker.Applied<Event, State>> earliest = List.of();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            TestKitRun.Outcome<Event, State> outcome = run(plan(seed), semantics);
            if (outcome.finding().isPresent()) {
                TestKitRun.Outcome<Event, State> shortest =
                        Shrinker.shortest(outcome, smaller -> run(smaller, semantics));
                throw failure(shortest.finding().orElseThrow(), outcome.plan(), shortest);
            }
            tally.add(outcome);
            earliest = seed == firstSeed ? outcome.applied() : earliest;
        }
        requireReplies(tally, lastSeed);
        if (settings.checksHandlers()) {
            replayEvents(earliest, firstSeed);
        }
        TestKitReport report = tally.report();
        System.out.println(summaryLine(report, System.nanoTime() - startNanos));
        return report;
    }

    public Story replay(String token, SequentialSemantics<Command> semantics) {
        RunPlan original = plan(RunPlan.seedOf(token));
        TestKitRun.Outcome<Event, State> outcome = run(original.select(token), semantics);
        outcome.finding().ifPresent(finding -> {
            throw failure(finding, original, outcome);
        });
        return outcome.story();
    }

    public RunReport report(long seed, SequentialSemantics<Command> semantics) {
        return new TestKitRun<>(settings, plan(seed), semantics).report();
    }

    private RunPlan plan(long seed) {
        if (settings.nodeCount() < 3 && settings.faults().spareNodes() > 0) {
            throw new IllegalStateException(
                    "Cannot simulate replica moves of " + settings.name() + " on " + settings.nodeCount()
                            + " nodes: the balancer gives each group three replicas. Use nodes(3) or more, or leave out Kind.MOVE.");
        }
        return RunPlan.generate(
                seed,
                settings.nodeCount(),
                settings.generator().isPresent() ? settings.clientCount() : 0,
                settings.commandsEach(),
                settings.faults());
    }

    /** A history without replies is trivially linearizable, so it proves nothing. Scripts check their own replies. */
    private void requireReplies(Tally tally, long lastSeed) {
        int askedCount = tally.answeredCount + tally.failureCount;
        if (settings.generator().isPresent() && tally.answeredCount * 100L < askedCount * MIN_REPLIED_PERCENT) {
            RunPlan plan = plan(lastSeed);
            DetectedBug finding = new DetectedBug(
                    DetectedBug.Kind.NO_ANSWER,
                    "Only " + tally.answeredCount + " of " + askedCount + " commands for " + settings.name()
                            + " got a reply, so the runs prove nothing. Fix the cause, or generate more commands that"
                            + " succeed. The last failure: " + tally.lastFailure);
            throw failure(finding, plan, plan, new Story(List.of()));
        }
    }

    private String summaryLine(TestKitReport report, long nanos) {
        return String.format(
                Locale.ROOT,
                "%s: nothing is wrong in %d runs, with %d commands and %d faults, in %.1f s",
                settings.name(),
                report.seedCount(),
                report.answeredCount() + report.unknownCount(),
                report.faults().values().stream().mapToInt(Integer::intValue).sum(),
                nanos / 1e9);
    }

    private TestKitRun.Outcome<Event, State> run(RunPlan plan, SequentialSemantics<Command> semantics) {
        return new TestKitRun<>(settings, plan, semantics).run();
    }

    private TestKitFailure failure(DetectedBug finding, RunPlan original, TestKitRun.Outcome<Event, State> outcome) {
        writeDiagrams(original.seed(), outcome.story());
        return failure(finding, original, outcome.plan(), outcome.story());
    }

    private TestKitFailure failure(DetectedBug finding, RunPlan original, RunPlan shrunk, Story story) {
        String replayCall = "replay(\"" + shrunk.token() + "\", ...)";
        return finding.toFailure(settings.name(), original, shrunk, story, replayCall);
    }

    private void writeDiagrams(long seed, Story story) {
        if (diagrams == null) {
            return;
        }
        try {
            Files.createDirectories(diagrams);
            String name = settings.name().replaceAll("[^A-Za-z0-9_-]", "_") + "-" + seed;
            Files.writeString(diagrams.resolve(name + ".txt"), story.text());
            Files.writeString(diagrams.resolve(name + ".svg"), story.svg());
        } catch (IOException e) {
            throw new UncheckedIOException("The diagrams can't be written to " + diagrams, e);
        }
    }

    /** Replays the first seed's events after some real time has passed, to detect handlers that read a coarse clock. */
    private void replayEvents(List<HandlerChecker.Applied<Event, State>> applied, long firstSeed) {
        World world = World.ofSeed(firstSeed);
        ValueComparator values =
                new ValueComparator(world.boot(settings.config()).system());
        List<DetectedBug> found = new ArrayList<>();
        TestKitRun.reapply(settings, values, applied, "after all seeds had run", found);
        if (!found.isEmpty()) {
            RunPlan plan = plan(firstSeed);
            throw failure(found.getFirst(), plan, plan, new Story(List.of()));
        }
    }

    /** Sums up the runs. */
    private static final class Tally {
        private int seedCount;
        private int answeredCount;
        private int unknownCount;
        private int undecidedCount;
        private int failureCount;
        private String lastFailure = "";
        private final Map<Faults.Kind, Integer> faults = new EnumMap<>(Faults.Kind.class);

        void add(TestKitRun.Outcome<?, ?> outcome) {
            seedCount++;
            answeredCount += outcome.answeredCount();
            unknownCount += outcome.unknownCount();
            failureCount += outcome.failures().size();
            outcome.failures().forEach(failure -> lastFailure = failure);
            undecidedCount += outcome.isUndecided() ? 1 : 0;
            outcome.faults().forEach((kind, count) -> faults.merge(kind, count, Integer::sum));
        }

        TestKitReport report() {
            return new TestKitReport(seedCount, answeredCount, unknownCount, undecidedCount, faults);
        }
    }
}
