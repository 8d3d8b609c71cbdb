package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the first seeds of {@code simulate --programs}. A run throws if it differs from the reference model. */
class ProgramSimulationTest {
    private static final int THOROUGH_SEEDS = 22;

    /** Returns the choices that the seeds have made. */
    private static Set<String> run(long firstSeed, long lastSeed) {
        Set<String> choices = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            var report = ProgramSimulation.run(seed);
            assertTrue(report.operationCount() > 0 && report.committedCount() > 0, report::toString);
            choices.addAll(report.faults().keySet());
        }
        return choices;
    }

    @Test
    void theFirstSeedMatchesTheModel() {
        assertTrue(run(1, 1).contains("PROGRAM: MESSAGES"));
    }

    @Tag("thorough")
    @Test
    void moreSeedsMatchTheModel() {
        assertTrue(run(2, THOROUGH_SEEDS).contains("OPERATION: UPDATE"));
    }

    @Tag("thorough")
    @Test
    void aSeedRunsTheSameEachTime() {
        for (long seed = 1; seed <= 3; seed++) {
            assertEquals(
                    ProgramSimulation.run(seed).traceHash(),
                    ProgramSimulation.run(seed).traceHash());
        }
    }

    /** After the restore, each group has one voter. A relay that repeated its empty batch at once kept virtual time from advancing. */
    @Tag("thorough")
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aRelayWaitsUntilItsFirstReceiverIsCommitted() {
        assertTrue(run(88, 88).containsAll(Set.of("OPERATION: RESTORE", "PROGRAM: MESSAGES")));
    }

    @Tag("thorough")
    @Test
    void aRunSettlesAlthoughTheReadOfAKilledClientNeverCompletes() {
        assertTrue(run(627, 627).contains("OPERATION: UPDATE"));
    }

    @Tag("thorough")
    @Test
    void aTokenCoversStashedAndDeferredReplies() {
        assertTrue(run(119, 119).contains("PROGRAM: VIEWS"));
        assertTrue(run(125, 125).contains("PROGRAM: VIEWS"));
    }

    /** The second backup starts when the restored node runs only the first of the type's two groups. */
    @Tag("thorough")
    @Test
    void aBackupRightAfterARestoreHasAllGroups() {
        assertTrue(run(50_001_723, 50_001_723).contains("OPERATION: RESTORE"));
    }

    /** A node with the disk store takes a snapshot without a new field. After its update it must take part in a split. */
    @Tag("thorough")
    @Test
    void anUpdatedNodeReplacesItsIncompleteSnapshot() {
        assertTrue(run(50_002_321, 50_002_321).containsAll(Set.of("OPERATION: UPDATE", "OPERATION: SPLIT")));
    }

    @Tag("thorough")
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aRestoreOfALargeSnapshotDoesNotBlockTheSimulation() {
        assertTrue(run(61_000_878, 61_000_878).containsAll(Set.of("OPERATION: RESTORE", "PROGRAM: LARGE_VALUES")));
    }

    /** The log of a restored group has its protocol version only after the entries of the backup. */
    @Tag("thorough")
    @Test
    void aJoiningReplicaDoesNotAskForAnUpgrade() {
        assertTrue(run(62_000_715, 62_000_715).containsAll(Set.of("OPERATION: RESTORE", "PROGRAM: VIEWS")));
    }

    /** The simulated disk store fails a run if a replica reads an entity that it has not loaded. */
    @Tag("thorough")
    @Test
    void anErasureRemovesAStashedMessageWithoutReadingItsReceiver() {
        assertTrue(run(63_018_251, 63_018_251).containsAll(Set.of("OPERATION: ERASE", "PROGRAM: DISK_STORE")));
    }

    /** The source of a transfer restarts, and the follower catches up from the log of the next leader. */
    @Tag("thorough")
    @Test
    void aStalledTransferDoesNotPreventSnapshots() {
        assertTrue(run(63_044_934, 63_044_934).containsAll(Set.of("OPERATION: UPDATE", "PROGRAM: FAULTS")));
    }

    @Tag("long")
    @Test
    void aSearchMatchesTheModelAndMakesEveryChoice() {
        Set<String> choices = run(THOROUGH_SEEDS + 1, Long.getLong("uitto.simulation.program-seeds", 500));

        Stream.of(Program.Style.values(), Program.StateKind.values(), Program.Feature.values())
                .flatMap(Stream::of)
                .forEach(choice -> assertTrue(choices.contains("PROGRAM: " + choice), choice::toString));
        Stream.of(Program.Operation.values())
                .forEach(operation -> assertTrue(choices.contains("OPERATION: " + operation), operation::toString));
    }
}
