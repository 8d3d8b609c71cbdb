package org.uitto.mutation;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.SimulationFailure;
import org.uitto.testkit.SimulationSearch;

/** Runs a simulation or a test in a mutant's process, and prints the first failure in one line. */
public final class MutationDetector {
    /** The prefix of that line. */
    static final String NOTICED = "noticed: ";

    private static final int SEEDS_AT_A_TIME = 16;
    private static final int MAX_LENGTH = 160;

    private MutationDetector() {}

    /**
     * Runs the detector once.
     *
     * @param arguments {@code seeds N}, {@code operator-seeds N}, {@code split-seeds N}, {@code program-seeds N} or {@code test CLASS}
     */
    public static void main(String[] arguments) throws ReflectiveOperationException, InterruptedException {
        String[] words = arguments[0].split(" ", -1);
        Optional<String> noticed = switch (words[0]) {
            case "seeds" -> bySeeds(Long.parseLong(words[1]));
            case "operator-seeds" -> byOperatorSeeds(Long.parseLong(words[1]));
            case "split-seeds" -> bySplitSeeds(Long.parseLong(words[1]));
            case "program-seeds" -> byProgramSeeds(Long.parseLong(words[1]));
            default -> byTest(Class.forName(words[1]));
        };
        noticed.ifPresent(what -> System.out.println(NOTICED + what));
        System.exit(0); // Stops any threads that the mutant left running.
    }

    private static Optional<String> bySeeds(long count) {
        for (long from = 1; from <= count; from += SEEDS_AT_A_TIME) {
            SortedMap<Long, String> failures = new ConcurrentSkipListMap<>();
            LongStream.range(from, Math.min(count + 1, from + SEEDS_AT_A_TIME))
                    .parallel()
                    .forEach(seed -> {
                        try {
                            RaftSimulation.run(seed);
                        } catch (SimulationFailure e) {
                            failures.put(seed, summaryOf(e));
                        }
                    });
            if (!failures.isEmpty()) {
                return Optional.of("seed " + failures.firstKey() + ", " + failures.get(failures.firstKey()));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> byOperatorSeeds(long count) throws InterruptedException {
        Duration unlimited = Duration.ofDays(1);
        return SimulationSearch.runOperators(
                        new SimulationSearch.Plan(1, count, unlimited, 1), unlimited, progress -> {})
                .violation()
                .map(found -> "operator seed " + found.seed() + ", " + summaryOf(found.failure()));
    }

    private static Optional<String> bySplitSeeds(long count) throws InterruptedException {
        Duration unlimited = Duration.ofDays(1);
        return SimulationSearch.runSplits(new SimulationSearch.Plan(1, count, unlimited, 1), unlimited, progress -> {})
                .violation()
                .map(found -> "split seed " + found.seed() + ", " + summaryOf(found.failure()));
    }

    /** This simulation belongs to a module that is compiled later. */
    private static Optional<String> byProgramSeeds(long count) throws ReflectiveOperationException {
        Class<?> presets = Class.forName("org.uitto.laboratory.simulate.ClusterPreset");
Method run = presets.getMethod("run", long.class);
        for (long seed = 1; seed <= count; seed++) {
            try {
                run.invoke(presets.getField("PROGRAMS").get(null), seed);
            } catch (InvocationTargetException e) {
                if (!(e.getCause() instanceof SimulationFailure failure)) {
                    throw e;
                }
                return Optional.of("program seed " + seed + ", " + summaryOf(failure));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> byTest(Class<?> test) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(test))
                .build();
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, summary);
        return summary.getSummary().getFailures().stream()
                .map(failure -> test.getSimpleName() + ", "
                        + failure.getTestIdentifier().getDisplayName().replace("()", ""))
                .sorted()
                .findFirst();
    }

    private static String summaryOf(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        String what = String.valueOf(cause.getMessage())
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .findFirst()
                .orElse("");
        return what.length() <= MAX_LENGTH ? what : what.substring(0, MAX_LENGTH - 3) + "...";
    }
}
