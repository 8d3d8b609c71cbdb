package org.uitto.laboratory.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.internal.testing.Seeds;
import org.uitto.laboratory.simulate.raft.RaftRun;
import org.uitto.laboratory.simulate.raft.RaftSimulation;
import org.uitto.testkit.Story;
import org.uitto.testkit.TestKitFailure;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.world.SimulationFailure;

/**
 * Runs the simulation over many seeds, and checks that it detects injected bugs. For a longer search, use
 * {@code -Duitto.simulation.seeds=100000} and {@code -Duitto.simulation.first-seed=1}.
 */
@Tag("acceptance")
class RaftSimulationTest {
    private static final long SEEDS = 2000;

    private static final long FIRST_SEEDS = Seeds.count(5, Seeds.FIXED);

    private static final long NEW_SEEDS = 80;

    /** The number of seeds that are replayed from their recorded plan. */
    private static final long REPEATED_SEEDS = Long.getLong("uitto.simulation.repeated-seeds", Seeds.count(1, 8));

    private static SimulationSearch.Result search(long first, long count) throws InterruptedException {
        int threads = Runtime.getRuntime().availableProcessors();
        SimulationSearch.Plan plan = new SimulationSearch.Plan(first, count, Duration.ofDays(30), threads);
        SimulationSearch.Result result = SimulationSearch.run(plan, Duration.ofMinutes(1), _ -> {});
        result.violation().ifPresent(violation -> fail(violation.failure()));
        return result;
    }

    @Tag(Seeds.TAG)
    @Test
    void invariantsHoldUnderTheFirstSeeds() throws Exception {
        assertEquals(FIRST_SEEDS, search(1, FIRST_SEEDS).seedCount());
    }

    @Tag("thorough")
    @Test
    void invariantsHoldUnderFurtherSeeds() throws Exception {
        assertEquals(NEW_SEEDS, search(Seeds.at(Seeds.FIXED + 1), NEW_SEEDS).seedCount());
    }

    @Tag("long")
    @Test
    void invariantsHoldUnderEverySeed() throws Exception {
        long first = Long.getLong("uitto.simulation.first-seed", Seeds.at(Seeds.FIXED + NEW_SEEDS + 1));
        long count = Long.getLong("uitto.simulation.seeds", SEEDS);

        assertEquals(count, search(first, count).seedCount());
    }

    @Tag(Seeds.TAG)
    @Test
    void replayingARecordedPlanGivesTheSameRun() {
        for (long seed = 1; seed <= REPEATED_SEEDS; seed++) {
            List<RunReport> both = RaftRun.runTwice(seed);

            assertEquals(both.get(0), both.get(1));
        }
    }

    @Tag("thorough")
    @Test
    void repeatsARunInAnotherJvm() throws Exception {
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        RaftSimulationTest.class.getName(),
                        "7")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, other.waitFor());
        assertEquals(RaftSimulation.run(7).toString(), output.lines().reduce("", (_, line) -> line));
    }

    @Test
    void repeatsARunInThisJvm() {
        assertEquals(RaftSimulation.run(11), RaftSimulation.run(11));
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "VOTE_NOT_PERSISTED, 1, 10",
        "OLDER_TERM_COMMITTED_BY_COUNTING, 1, 500",
        "ACKNOWLEDGED_BEFORE_DURABLE, 1, 10",
        "CREDITED_WITH_TOO_MUCH, 1, 500",
        "LOST_DISK_GOES_ON, 1, 500",
        "NEWCOMER_ACKNOWLEDGES, 1, 500"
    })
    void detectsAnInjectedBug(KnownRaftBug bug, long firstSeed, int withinSeeds) {
        assertTrue(
                failingSeeds(bug, firstSeed, withinSeeds).findFirst().isPresent(),
                () -> bug + " went unnoticed in " + withinSeeds + " seeds");
    }

    private static LongStream failingSeeds(KnownRaftBug bug, long firstSeed, int count) {
        return LongStream.range(firstSeed, firstSeed + count).filter(seed -> {
            try {
                RaftRun.run(seed, bug);
                return false;
            } catch (SimulationFailure _) {
                return true;
            }
        });
    }

    /**
     * Figure 8 of the paper needs a specific sequence of leader changes; the seed's other random choices are
     * irrelevant.
     */
    @Tag("long")
    @Test
    void shrinksAFailureToAShortReplayableSequence() {
        KnownRaftBug injectedBug = KnownRaftBug.OLDER_TERM_COMMITTED_BY_COUNTING;

        // Some seeds reach this bug only by many commands, which no shrinking can remove.
        TestKitFailure failure = failingSeeds(injectedBug, 1, 500)
                .limit(3)
                .mapToObj(seed -> assertThrows(TestKitFailure.class, () -> RaftRun.check(seed, injectedBug)))
                .filter(each -> each.story().steps().size() <= 60)
                .findFirst()
                .orElseThrow(() -> new AssertionError("No failure was shrunk to 60 steps"));

        assertTrue(failure.what()
                .startsWith(
                        "Invariant violated: A leader committed an entry of an earlier term by counting replicas: "));
        List<String> steps =
                failure.story().steps().stream().map(Story.Step::text).toList();
        assertTrue(steps.stream().filter(text -> text.startsWith("leads term ")).count() >= 2, failure::getMessage);
        assertTrue(
                steps.getLast().startsWith("Invariant violated: A leader committed an entry of an earlier term"),
                failure::getMessage);
        TestKitFailure again = assertThrows(TestKitFailure.class, () -> RaftRun.replay(failure.token(), injectedBug));
        assertEquals(failure.story().text(), again.story().text());
    }

    /** Prints the run of one seed, for a test in another JVM. */
    public static void main(String[] arguments) {
        System.out.println(RaftSimulation.run(Long.parseLong(arguments[0])));
    }
}
