package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.SeedSearch;
import org.uitto.laboratory.simulate.cluster.Operation;

/** Runs the first seeds of {@code simulate --programs}. A run throws if it differs from the reference model. */
class ProgramSimulationTest {
    private static final int THOROUGH_SEEDS = 8;

    /** Returns the choices that the seeds have made. */
    static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> choices = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            var report = ClusterPreset.PROGRAMS.run(seed);
            assertTrue(report.operationCount() > 0 && report.committedCount() > 0, report::toString);
            choices.addAll(report.faults().keySet());
        }
        return choices;
    }

    @Test
    void theFirstSeedMatchesTheModel() {
        assertTrue(run(1, 1).stream().anyMatch(choice -> choice.startsWith("OPERATION: ")));
    }

    @Tag("thorough")
    @Test
    void moreSeedsMatchTheModel() {
        assertTrue(run(2, THOROUGH_SEEDS)
                .containsAll(List.of("OPERATION: UPDATE", "PROGRAM: REPAIR", "PROGRAM: OPERATOR_DELETE")));
    }

    /** Before protocol version 9, a canary that leads does not ask the other voters. */
    @Tag("thorough")
    @Test
    void theRollbackOfACanaryKeepsTheVersionThatItHasLogged() {
        assertTrue(run(612_909_179, 612_909_179)
                .containsAll(List.of("RELEASE: CANARY ROLLED BACK", "RELEASE: KEEP_VERSION")));
    }

    @Tag("long")
    @Test
    void aSearchMatchesTheModelAndMakesEveryChoice() {
        run(49, 49); // The seed of a past fault.
        SeedSearch.run(
                THOROUGH_SEEDS + 1,
                Long.getLong("uitto.simulation.program-seeds", 200),
                seed -> run(seed, seed),
                ProgramSimulationTest::assertEveryChoice);
    }

    private static void assertEveryChoice(Set<String> choices) {
        Stream.of(Program.Style.values(), Program.StateKind.values(), Program.Feature.values())
                .flatMap(Stream::of)
                .forEach(choice -> assertTrue(choices.contains("PROGRAM: " + choice), choice::toString));
        Stream.of(Operation.values())
                .forEach(operation -> assertTrue(choices.contains("OPERATION: " + operation), operation::toString));
    }
}
