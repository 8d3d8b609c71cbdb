package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.ClusterPreset;
import org.uitto.laboratory.simulate.SeedSearch;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.OperatorAction;
import org.uitto.laboratory.simulate.cluster.SimulatedOperator;

/** Runs the generated programs with a shared log, of which the reference model does not know. */
@Tag("thorough")
class SharedLogSimulationTest {
    /** Returns the choices that the seeds have made. */
    private static Set<String> run(ClusterPreset preset, long... seeds) {
        Set<String> choices = new TreeSet<>();
        LongStream.of(seeds)
                .forEach(seed -> choices.addAll(preset.run(seed).faults().keySet()));
        return choices;
    }

    private static List<String> programOf(Set<String> choices) {
        return choices.stream()
                .filter(choice -> choice.startsWith("PROGRAM: ") || choice.startsWith("OPERATION: "))
                .toList();
    }

    static void assertChoices(Set<String> choices, String... expected) {
        assertEquals(
                List.of(),
                List.of(expected).stream()
                        .filter(choice -> !choices.contains(choice))
                        .toList());
    }

    @Test
    void aProgramMatchesTheModelWithAndWithoutASharedLog() {
        Set<String> shared = run(ClusterPreset.SHARED_PROGRAMS, 12);

        assertEquals(programOf(run(ClusterPreset.PROGRAMS, 12)), programOf(shared));
        assertTrue(shared.contains("OUTCOME: STREAM COMPLETE") || shared.contains("OUTCOME: EVENTS GONE"));
    }

    @Test
    void aSeedRunsTheSameEachTime() {
        assertEquals(
                ClusterPreset.SHARED_PROGRAMS.run(1).traceHash(),
                ClusterPreset.SHARED_PROGRAMS.run(1).traceHash());
    }

    @Test
    void emptyFirstMembersDoNotBootstrapALogThatHasMoved() {
        assertChoices(run(ClusterPreset.SHARED_PROGRAMS, 2), "FIRST_MEMBERS_RETURN");
    }

    @Test
    void aRollbackBesideBusyTypesLosesNothing() {
        assertChoices(run(ClusterPreset.SHARED_RELEASES, 6), "RELEASE: ROLLED BACK BESIDE BUSY TYPES");
    }

    @Test
    void aRestoredLogAddsATypeThatOnlyANodeWithTheFormerDataHas() {
        var report = ClusterPreset.SHARED_PROGRAMS.run(
                1,
                List.of(Operation.BACKUP, Operation.UPDATE),
                1,
                operator -> operator.perform(OperatorAction.RESTORE_ON_MAJORITY));

        assertChoices(report.faults().keySet(), "RELEASE: ADD_TYPE", "RESTORE_ON_MAJORITY");
    }

    @Test
    void transactionsAreStrictlySerializable() {
        assertChoices(
                run(ClusterPreset.SHARED_PROGRAMS, 4, 7),
                "TRANSACTION: SUBMIT",
                "TRANSACTION: RUN",
                "TRANSACTION: READ ONLY",
                "TRANSACTION: QUERY",
                "TRANSACTION: CONFLICT",
                "TRANSACTION: Refused",
                "PROCEDURE: CALL",
                "PROCEDURE: READ",
                "PROCEDURE: FALLBACK",
                "PROCEDURE: QUERY",
                "PROCEDURE: Aborted",
                "PROCEDURE: Refused",
                "PROCEDURE: DELAYED AND REFUSED",
                "RECORD: LIST",
                "RECORD: ALL",
                "RECORD: UPDATE",
                "RECORD: DELETE",
                "RECORD: CREATE");
    }

    @Test
    void aCallerRunsTheProceduresThatItsLeaderLacksOrHasWithOtherFields() {
        assertChoices(
                run(ClusterPreset.SHARED_RELEASES, 7, 12),
                "PROCEDURE: FALLBACK FOR CHANGE_PROCEDURE",
                "PROCEDURE: FALLBACK FOR REPLACE_PROCEDURE");
    }

    @Test
    void aRepeatGetsNoErasedResult() {
        Set<String> choices = new TreeSet<>();
        for (long seed : List.of(3, 5, 8)) {
            choices.addAll(ClusterPreset.SHARED_PROGRAMS
                    .run(seed, Collections.nCopies(3, Operation.ERASE), 0, SimulatedOperator::performAny)
                    .faults()
                    .keySet());
        }

        assertChoices(choices, "PROGRAM: KEYS", "TRANSACTION: IdempotencyKeyReused", "PROCEDURE: IdempotencyKeyReused");
    }

    @Tag("long")
    @Test
    void aSearchOfProgramsMatchesTheModel() {
        SeedSearch.run(
                1,
                Long.getLong("uitto.simulation.program-seeds", 100),
                seed -> run(ClusterPreset.SHARED_PROGRAMS, seed),
                choices -> assertChoices(
                        choices,
                        "RESTORE",
                        "RECOVER",
                        "TRANSACTION: QUERY",
                        "TRANSACTION: UnknownOutcome",
                        "OPERATION: ERASE",
                        "OUTCOME: EVENTS GONE",
                        "OUTCOME: STREAM COMPLETE"));
    }

    @Tag("long")
    @Test
    void aSearchOfReleasesAddsAndRemovesTypesAndTheSetting() {
        SeedSearch.run(
                1,
                Long.getLong("uitto.simulation.release-seeds", 75),
                seed -> run(ClusterPreset.SHARED_RELEASES, seed),
                choices -> assertChoices(
                        choices,
                        "RELEASE: ADD_TYPE",
                        "RELEASE: REMOVE_TYPE",
                        "RELEASE: ADD_SHARED_LOG",
                        "RELEASE: REMOVE_SHARED_LOG",
                        "RELEASE: LATE INIT",
                        "RELEASE: TYPE WITHHELD",
                        "RELEASE: ROLLED BACK BESIDE BUSY TYPES",
                        "RELEASE: RESTART WITHOUT THE SETTING"));
    }
}
