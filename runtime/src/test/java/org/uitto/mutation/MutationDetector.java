package org.uitto.mutation;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.InvocationTargetException;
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
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.SimulationFailure;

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
     * @param arguments {@code seeds N}, {@code PRESET-seeds N [SCRIPT]} or {@code test CLASS[#METHOD]}
     */
    public static void main(String[] arguments) throws ReflectiveOperationException, InterruptedException {
        String[] words = arguments[0].split(" ", -1);
        Optional<String> noticed = switch (words[0]) {
            case "seeds" -> bySeeds(Long.parseLong(words[1]));
            case "operator-seeds",
                    "split-seeds",
                    "program-seeds",
                    "release-seeds",
                    "shared-program-seeds",
                    "shared-release-seeds" ->
                byPreset(
                        words[0].replace("-seeds", ""),
                        Long.parseLong(words[1]),
                        List.of(words).subList(2, words.length));
            default -> byTest(words[1]);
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

    /** This simulation belongs to a module that is compiled later. */
    private static Optional<String> byPreset(String preset, long count, List<String> script)
            throws ReflectiveOperationException {
        Method run = Class.forName("org.uitto.laboratory.simulate.MutantSearch")
                .getMethod("run", String.class, long.class, List.class);
        for (long seed = 1; seed <= count; seed++) {
            try {
                run.invoke(null, preset.toUpperCase(Locale.ROOT).replace('-', '_') + "S", seed, script);
            } catch (InvocationTargetException e) {
                if (!(e.getCause() instanceof SimulationFailure failure)) {
                    throw e;
                }
                return Optional.of(preset + " seed " + seed + ", " + summaryOf(failure));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> byTest(String test) {
        String type = test.replaceFirst("#.*", "");
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(test.equals(type) ? selectClass(type) : selectMethod(test))
                .build();
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, summary);
        return summary.getSummary().getFailures().stream()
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
