package org.uitto.laboratory.simulate;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.uitto.internal.testing.Seeds;

/** A search over the fixed seeds and the shifted ones, which must also make certain random choices. */
public final class SeedSearch {
    /** New seeds may miss a rare choice, so a search can become this many times as long. */
    private static final int MAX_EXTENSION = 5;

    private SeedSearch() {}

    /**
     * Runs the seeds at the positions {@code first} to {@code last}, and further ones until {@code coverage} passes.
     *
     * @param run runs a seed, and returns its choices
     * @param coverage assertions on the choices of all seeds
     */
    public static void run(long first, long last, LongFunction<Set<String>> run, Consumer<Set<String>> coverage) {
        Set<String> choices = new TreeSet<>();
        for (long position = first;
                position <= last || (position <= MAX_EXTENSION * last && !passes(coverage, choices));
                position++) {
            choices.addAll(run.apply(Seeds.at(position)));
        }
        coverage.accept(choices);
    }

    private static boolean passes(Consumer<Set<String>> coverage, Set<String> choices) {
        try {
            coverage.accept(choices);
            return true;
        } catch (AssertionError missingChoice) {
            return false;
        }
    }
}
