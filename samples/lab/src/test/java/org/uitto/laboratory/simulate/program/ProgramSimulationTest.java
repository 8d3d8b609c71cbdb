package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.SeedSearch;
import org.uitto.laboratory.simulate.SimulateCommand;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.OperatorAction;
import picocli.CommandLine;

/** Runs the first seeds of {@code simulate --programs}. A run throws if it differs from the reference model. */
class ProgramSimulationTest {
    private static final int THOROUGH_SEEDS = 8;

    /** A seed of the releases that uses Jackson. The timed search starts there, because a slow machine runs only a few. */
    private static final long JACKSON_SEED = 1_088;

    /** Returns the choices that the seeds have made. */
    private static Set<String> run(long firstSeed, long lastSeed) {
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

    @Tag("thorough")
    @Test
    void aSeedRunsTheSameEachTime() {
        for (ClusterPreset preset : List.of(ClusterPreset.PROGRAMS, ClusterPreset.RELEASES)) {
            assertEquals(preset.run(1).traceHash(), preset.run(1).traceHash());
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = {"RESTORE", "RECOVER", "MOVE", "LOST_DISK", "AUTOMATIC_REPAIR"})
    void aProgramMatchesTheModelAfter(OperatorAction action) {
        // A seed skips an action that needs another number of members.
        assertTrue(LongStream.range(0, 5)
                .anyMatch(attempt -> ClusterPreset.PROGRAMS
                        .run(
                                100L * action.name().length() + attempt + 1,
                                List.of(Operation.BACKUP),
                                1,
                                operator -> operator.perform(action))
                        .faults()
                        .containsKey(action.name())));
    }

    @Tag("thorough")
    @Test
    void aNewLearnerHasTheOldEventsBeforeItsVotersAreLost() {
        assertTrue(run(152, 152).contains("MIXED: RECOVER"));
    }

    @Tag("thorough")
    @Test
    void oldNodesSendNoDurableMessagesToANewCluster() {
        assertTrue(run(152_007_417, 152_007_417).containsAll(Set.of("NEW_CLUSTER", "PROGRAM: MESSAGES")));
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

    private static Set<String> runReleases(long firstSeed, long lastSeed) {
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

    @Tag("thorough")
    @Test
    void oldEventsAreReadByTheReleaseBeforeAJacksonMigration() {
        assertTrue(
                runReleases(JACKSON_SEED, JACKSON_SEED).containsAll(Set.of("RELEASE: FILL_FIELD", "PROGRAM: JACKSON")));
    }

    @Tag("thorough")
    @Test
    void theRejectionOfAStashedDuplicateMayBeLost() {
        assertTrue(runReleases(1135, 1135).containsAll(Set.of("PROGRAM: STASH", "UNIQUE: DUPLICATE")));
    }

    @Tag("thorough")
    @Test
    void theRejectionOfAStashedCommandThatBreaksAViewMayBeLost() {
        assertTrue(run(196, 196).containsAll(Set.of("PROGRAM: STASH", "PROGRAM: FAILING_VIEW")));
    }

    @Tag("thorough")
    @Test
    void oneReleaseRemovesAFieldOfDurableStates() {
        assertTrue(runReleases(27, 27).contains("RELEASE: OMIT_ANNOUNCEMENT"));
    }

    @Tag("thorough")
    @Test
    void theRollbackOfAMigrationOfDurableStatesKeepsItsVersion() {
        assertTrue(runReleases(30, 30).contains("RELEASE: KEEP_VERSION"));
    }

    @Tag("thorough")
    @Test
    void aRefusedCanaryFailsNoRead() {
        assertTrue(runReleases(1099, 1099).contains("RELEASE: SKIPPED MIGRATION"));
    }

    @Tag("thorough")
    @Test
    void aRolloutContinuesIfANodeIsKilledDuringItsReadinessCheck() {
        assertTrue(runReleases(2171, 2171).contains("NO_SPLIT: CRASH_OF_ALL"));
    }

    @Tag("thorough")
    @Test
    void aKilledProcessMayHaltAtTheWriteThatItsCrashHasFailed() {
        assertTrue(runReleases(237_607_550, 237_607_550).contains("PLANNED: CRASH"));
    }

    @Tag("thorough")
    @Test
    void aParentKeepsRunningIfANewGroupAsksForSlicesThatItHasJustReleased() {
        assertTrue(runReleases(237_607_692, 237_607_692)
                .containsAll(Set.of("NO_SPLIT: LOST_DISK", "PLANNED: CRASH_OF_ALL")));
    }

    @Tag("thorough")
    @Test
    void theMembersOfAnEmptyGroupAreReadyWhenAllHaveRemovedAMigration() {
        assertTrue(runReleases(237_607_762, 237_607_762)
                .containsAll(Set.of("CUT: MEMBERS_OF_NEW_GROUP", "RELEASE: REMOVE_MIGRATION")));
    }

    @Tag("thorough")
    @Test
    void aMigrationIsRemovedAfterFormerMembersHaveDeletedTheirCopies() {
        assertTrue(runReleases(237_607_763, 237_607_763)
                .containsAll(Set.of("NO_SPLIT: MEMBERS_OF_FIRST_GROUP", "RELEASE: REMOVE_MIGRATION")));
    }

    @Tag("long")
    @Test
    void aSearchDeploysEveryKindOfRelease() {
        SeedSearch.run(
                8,
                Long.getLong("uitto.simulation.release-seeds", 150),
                seed -> runReleases(seed, seed),
                ProgramSimulationTest::assertEveryKindOfRelease);
    }

    private static void assertEveryKindOfRelease(Set<String> choices) {
        Stream.concat(
                        Stream.of(Edit.values())
                                .filter(edit -> edit != Edit.ADD_SHARED_LOG && edit != Edit.REMOVE_SHARED_LOG)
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
