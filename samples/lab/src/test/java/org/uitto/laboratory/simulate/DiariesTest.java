package org.uitto.laboratory.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.testkit.Faults;
import org.uitto.testkit.SimulationSearch;
import org.uitto.testkit.SimulationSearch.Result;
import org.uitto.testkit.TestKitFailure;

/** Entities whose replicas move, and whether it would be noticed if one lived twice. */
class DiariesTest {
    private static final Duration LONG = Duration.ofHours(1);

    private static Result search(long seedCount, Supplier<TestEntity> made) throws InterruptedException {
        return SimulationSearch.run(
                new SimulationSearch.Plan(1, seedCount, LONG, 2),
                EntitySimulation.kit(made),
                EntitySimulation.semantics(),
                LONG,
                soFar -> {});
    }

    private static void assertLiveOnce(long seedCount) throws InterruptedException {
        Result result = search(seedCount, TestEntity::new);

        assertEquals(Optional.empty(), result.violation());
        assertEquals(seedCount, result.seedCount());
        assertTrue(result.undecidedCount() <= seedCount / 100, result::toString);
        assertTrue(result.operationCount() > 40 * seedCount, result::toString);
        assertTrue(result.faults().getOrDefault("MOVE", 0L) > seedCount / 2, result::toString);
    }

    @Tag("thorough")
    @Test
    void anEntityLivesOnceWhereverItsReplicasGo() throws Exception {
        assertLiveOnce(30);
    }

    @Tag("long")
    @Test
    void anEntityLivesOnceUnderManySeeds() throws Exception {
        assertLiveOnce(Long.getLong("uitto.simulation.entity-seeds", 300));
    }

    /** Seeds that found something once, on the day they did. */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(longs = 7973)
    void anEntityLivesOnceUnderSeedsThatFoundSomething(long seed) {
        EntitySimulation.kit(TestEntity::new).seeds(seed, seed).check(EntitySimulation.semantics());
    }

    /** Goes on with the life that it had on its node, whatever has become of it on others since. */
    private static final class Ghost extends TestEntity {
        private long page = -1;

        @Override
        long nextPage(Pages pages) {
            page = page < 0 ? pages.page() : page + 1;
            return page;
        }
    }

    @Tag("thorough")
    @Test
    void movesAloneShowAnEntityThatLivesTwice() {
        var ghosts = EntitySimulation.kit(Ghost::new).faults(Faults.of(Faults.Kind.MOVE));

        TestKitFailure failure =
                assertThrows(TestKitFailure.class, () -> ghosts.seeds(1, 30).check(EntitySimulation.semantics()));

        assertTrue(failure.what().startsWith("An entity has a single instance: "), failure::getMessage);
        assertTrue(failure.story().text().contains("replicas have moved from [n"), failure::getMessage);
        assertTrue(failure.story().steps().size() < 100, failure::getMessage);
        TestKitFailure again =
                assertThrows(TestKitFailure.class, () -> ghosts.replay(failure.token(), EntitySimulation.semantics()));
        assertEquals(failure.story().text(), again.story().text());
    }

    @Tag("thorough")
    @Test
    void aSearchEndsWithTheShortStoryOfWhatItHasFound() throws Exception {
        Throwable found = search(30, Ghost::new).violation().orElseThrow().failure();

        assertTrue(found instanceof TestKitFailure, found::toString);
        assertTrue(String.valueOf(found.getMessage()).contains("which came down to "), found::toString);
    }
}
