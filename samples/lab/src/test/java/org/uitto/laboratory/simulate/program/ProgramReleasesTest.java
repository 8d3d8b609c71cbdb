package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.SeedSearch;
import org.uitto.laboratory.simulate.SimulateCommand;
import picocli.CommandLine;

/** Runs the first seeds of {@code simulate --releases}. A run throws if it differs from the reference model. */
class ProgramReleasesTest {
    /** A seed of the releases that uses Jackson. The timed search starts there, because a slow machine runs only a few. */
    private static final long JACKSON_SEED = 1_088;

    /** Only a run with a shared log makes these, so {@link SharedLogSimulationTest} expects them. */
    private static final Set<Edit> SHARED_LOG_EDITS =
            Set.of(Edit.ADD_SHARED_LOG, Edit.REMOVE_SHARED_LOG, Edit.CHANGE_PROCEDURE, Edit.REPLACE_PROCEDURE);

    static Set<String> runReleases(long firstSeed, long lastSeed) {
        return LongStream.rangeClosed(firstSeed, lastSeed)
                .mapToObj(ClusterPreset.RELEASES::run)
                .flatMap(report -> report.faults().keySet().stream())
                .collect(Collectors.toSet());
    }

    @Tag("thorough")
    @Test
    void valuesSurviveSequencesOfReleases() {
        assertTrue(runReleases(2, 7).containsAll(Set.of("RELEASE: FILL_FIELD", "PROGRAM: JACKSON")));
    }

    @Tag("long")
    @Test
    void aSearchDeploysEveryKindOfRelease() {
        SeedSearch.run(
                8,
                Long.getLong("uitto.simulation.release-seeds", 150),
                seed -> runReleases(seed, seed),
                ProgramReleasesTest::assertEveryKindOfRelease);
    }

    private static void assertEveryKindOfRelease(Set<String> choices) {
        Stream.concat(
                        Stream.of(Edit.values())
                                .filter(edit -> !SHARED_LOG_EDITS.contains(edit))
                                .map(Edit::name),
                        Stream.of(
                                "ROLLED BACK",
                                "CANARY ROLLED BACK",
                                "ROLLBACK REFUSED",
                                "ROLLED BACK DURING A SPLIT",
                                "SKIPPED",
                                "SKIPPED MIGRATION"))
                .forEach(kind -> assertTrue(choices.contains("RELEASE: " + kind), kind));
        assertTrue(choices.containsAll(Set.of("OUTCOME: VIEW KEPT WORKING", "OUTCOME: ENTITY SKIPPED")));
    }

    @Tag("long")
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // The search has its own limit.
    void aTimedSearchOfReleasesWithJacksonFindsNothing() {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);

        int exitCode = new CommandLine(new SimulateCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(
                        "--releases",
                        "--json",
                        "--seed=" + Long.getLong("uitto.simulation.first-seed", JACKSON_SEED),
                        "--minutes=" + Long.getLong("uitto.simulation.release-minutes", 2));

        System.out.println(output);
        assertEquals(0, exitCode, output::toString);
        assertTrue(output.toString().toUpperCase(Locale.ROOT).contains("JACKSON"), output::toString);
    }
}
