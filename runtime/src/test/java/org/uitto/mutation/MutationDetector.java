package org.uitto.mutation;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.uitto.testkit.internal.world.SimulationFailure;

/** Runs a simulation or a test in a mutant's process, and prints the first failure in one line. */
public final class MutationDetector {
    /** The prefix of that line. */
    static final String NOTICED = "noticed: ";

    private static final int SEEDS_AT_A_TIME = 16;
    private static final int MAX_LENGTH = 160;

    private MutationDetector() {}

    /**
     * Runs the detector once. The exit code is 0 if it has run, whatever it has found.
     *
     * @param arguments {@code seeds N}, {@code PRESET-seeds N [SCRIPT]} or {@code test CLASS[#METHOD]}, where {@code N}
     *     is the last seed, or {@code FIRST-LAST}
     */
    @SuppressWarnings("CatchAndPrintStackTrace") // The gate shows this output.
    public static void main(String[] arguments) {
        int exitCode = 1;
        try {
            detect(List.of(arguments[0].split(" ", -1))).ifPresent(what -> System.out.println(NOTICED + what));
            exitCode = 0;
        } catch (ReflectiveOperationException | RuntimeException | Error e) {
            e.printStackTrace();
        }
        System.exit(exitCode); // Stops any threads that the mutant left running.
    }

    private static Optional<String> detect(List<String> words) throws ReflectiveOperationException {
        if (words.get(0).equals("test")) {
            return byTest(words.get(1));
        }
        String[] range = words.get(1).split("-", -1);
        long first = range.length == 1 ? 1 : Long.parseLong(range[0]);
        long last = Long.parseLong(range[range.length - 1]);
        return words.get(0).equals("seeds")
                ? bySeeds(first, last)
                : byPreset(words.get(0).replace("-seeds", ""), first, last, words.subList(2, words.size()));
    }

    /** The simulations belong to a module that is compiled later. */
    private static Optional<String> bySeeds(long first, long last) throws ReflectiveOperationException {
        Method run = Class.forName("org.uitto.laboratory.simulate.raft.RaftSimulation")
                .getMethod("run", long.class);
        for (long from = first; from <= last; from += SEEDS_AT_A_TIME) {
            SortedMap<Long, String> failures = new ConcurrentSkipListMap<>();
            LongStream.range(from, Math.min(last + 1, from + SEEDS_AT_A_TIME))
                    .parallel()
                    .forEach(seed -> failureOf(run, seed).ifPresent(failure -> failures.put(seed, failure)));
            if (!failures.isEmpty()) {
                return Optional.of("seed " + failures.firstKey() + ", " + failures.get(failures.firstKey()));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> byPreset(String preset, long first, long last, List<String> script)
            throws ReflectiveOperationException {
        Method run = Class.forName("org.uitto.laboratory.simulate.MutantSearch")
                .getMethod("run", String.class, long.class, List.class);
        for (long seed = first; seed <= last; seed++) {
            Optional<String> failure =
                    failureOf(run, preset.toUpperCase(Locale.ROOT).replace('-', '_') + "S", seed, script);
            if (failure.isPresent()) {
                return Optional.of(preset + " seed " + seed + ", " + failure.get());
            }
        }
        return Optional.empty();
    }

    private static Optional<String> failureOf(Method simulation, Object... arguments) {
        try {
            simulation.invoke(null, arguments);
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof SimulationFailure failure) {
                return Optional.of(summaryOf(failure));
            }
            throw new IllegalStateException("Cannot run " + simulation, e);
        }
    }

    static Optional<String> byTest(String test) {
        String type = test.replaceFirst("#.*", "");
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(test.equals(type) ? selectClass(type) : selectMethod(test))
                .build();
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, summary);
        TestExecutionSummary result = summary.getSummary();
        if (result.getTestsSucceededCount() + result.getTestsFailedCount() == 0) {
            throw new IllegalArgumentException(
                    "No test of " + test + " has run. Check the name, and the types of the method's parameters.",
                    result.getFailures().isEmpty()
                            ? null
                            : result.getFailures().getFirst().getException());
        }
        return result.getFailures().stream()
                .map(failure -> type.substring(type.lastIndexOf('.') + 1) + ", "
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
