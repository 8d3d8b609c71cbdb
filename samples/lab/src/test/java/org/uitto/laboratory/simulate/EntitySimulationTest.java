package org.uitto.laboratory.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.SimulationSearch.Result;
import org.uitto.testkit.Faults;
import org.uitto.testkit.TestKitFailure;

/** Simulates entities whose replicas move, and checks that a duplicate instance would be detected. */
class EntitySimulationTest {
    private static final Duration LONG = Duration.ofHours(1);

    private static Result search(long seedCount, Supplier<TestEntity> made) throws InterruptedException {
        return SimulationSearch.run(
                new SimulationSearch.Plan(1, seedCount, LONG, 2),
                EntitySimulation.kit(made),
                EntitySimulation.semantics(),
                LONG,
                _ -> {});
    }

    private static void assertSingleInstance(long seedCount) throws InterruptedException {
        Result result = search(seedCount, TestEntity::new);

        assertEquals(Optional.empty(), result.violation());
        assertEquals(seedCount, result.seedCount());
        assertTrue(result.undecidedCount() <= seedCount / 100, result::toString);
        assertTrue(result.operationCount() > 40 * seedCount, result::toString);
        assertTrue(result.faults().getOrDefault("MOVE", 0L) > seedCount / 2, result::toString);
    }

    @Tag("thorough")
    @Test
    void anEntityHasOneInstanceWhileReplicasMove() throws Exception {
        assertSingleInstance(30);
    }

    @Tag("long")
    @Test
    void anEntityHasOneInstanceUnderManySeeds() throws Exception {
        assertSingleInstance(Long.getLong("uitto.simulation.entity-seeds", 300));
    }

    /** A faulty entity that continues from its node-local state, ignoring what has happened on other nodes since. */
    private static final class StaleEntity extends TestEntity {
        private long page = -1;

        @Override
        long nextPage(Pages pages) {
            page = page < 0 ? pages.page() : page + 1;
            return page;
        }
    }

    @Tag("thorough")
    @Test
    void movesAloneExposeADuplicateInstance() {
        var staleKit = EntitySimulation.kit(StaleEntity::new).faults(Faults.of(Faults.Kind.MOVE));

        TestKitFailure failure =
                assertThrows(TestKitFailure.class, () -> staleKit.seeds(1, 30).check(EntitySimulation.semantics()));

        assertTrue(
                failure.what().startsWith("Invariant violated: Two instances of one entity handled commands: "),
                failure::getMessage);
        assertTrue(failure.story().text().contains("replicas have moved from [n"), failure::getMessage);
        assertTrue(failure.story().steps().size() < 100, failure::getMessage);
        TestKitFailure again = assertThrows(
                TestKitFailure.class, () -> staleKit.replay(failure.token(), EntitySimulation.semantics()));
        assertEquals(failure.story().text(), again.story().text());
    }

    @Tag("thorough")
    @Test
    void aSearchReportsAShrunkFailure() throws Exception {
        Throwable found = search(30, StaleEntity::new).violation().orElseThrow().failure();

        assertTrue(found instanceof TestKitFailure, found::toString);
        assertTrue(String.valueOf(found.getMessage()).contains(", shrunk to "), found::toString);
    }
}
