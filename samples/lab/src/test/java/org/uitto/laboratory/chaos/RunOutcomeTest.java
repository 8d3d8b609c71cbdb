package org.uitto.laboratory.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.chaos.ClusterObserver.NodeState;
import org.uitto.laboratory.chaos.ClusterObserver.Observation;
import org.uitto.laboratory.chaos.StoreOperation.Verb;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.nemesis.Nemesis;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;

/** The verdict, JSON and HTML report of a chaos run. */
class RunOutcomeTest {
    private static final long SECOND = 1_000_000_000L;

    private static Operation<StoreOperation, StoreReply> get(long atSecond, Outcome outcome) {
        StoreReply answer = outcome == Outcome.OK ? StoreReply.found(Optional.empty()) : null;
        return new Operation<>(
                "1",
                new StoreOperation(Verb.GET, "k", "", ""),
                atSecond * SECOND,
                atSecond * SECOND + SECOND / 2,
                outcome,
                answer);
    }

    private static RunOutcome run(PropertyCheckResult... checks) {
        return new RunOutcome(
                new ChaosRun.Plan(Duration.ofSeconds(20), List.of(Nemesis.KILL), 3, SampleActor.KV, false, 7),
                List.of("a", "b", "c"),
                20 * SECOND,
                List.of(get(5, Outcome.OK), get(6, Outcome.FAIL), get(7, Outcome.UNKNOWN), get(9, Outcome.OK)),
                List.of(new Operation<>("2", CounterClient.Input.ADD, 18 * SECOND, 19 * SECOND, Outcome.OK, 1L)),
                List.of(new FaultRecord(Nemesis.KILL, "kill -9 a <the leader>", 5 * SECOND, 8 * SECOND, 9 * SECOND)),
                Map.of(Nemesis.FULL_DISK, "not root"),
                List.of(
                        new Observation(SECOND, "a", NodeState.LEADER, 3),
                        new Observation(6 * SECOND, "a", NodeState.DOWN, 0)),
                List.of(checks));
    }

    @Test
    void countsOperationsAndMeasuresOutages() {
        RunOutcome run = run(new PropertyCheckResult("good", true, ""));

        assertEquals(
                "verdict: ok operations=5 acknowledged=3 failed=1 unknown=1 faults=1 longest-pause-ms=10500 longest-recovery-ms=1000 seed=7",
                run.verdict().toString());
        assertTrue(run.json().contains("\"longest_recovery_ms\":1000"), run::json);
        assertEquals(
                "1 faults, healthy after each within 1.0 s (median 1.0 s), 0 restarts of exited or halted nodes",
                HistoryPropertyChecks.recovers(run.faults(), 0, Optional.empty())
                        .detail());
        assertEquals(4 * SECOND, Outages.of(run).longestNanos(5 * SECOND, 9 * SECOND));
        assertEquals(1, Outages.of(run).atLeast(5 * SECOND).size());
    }

    @Test
    void failsIfAnyCheckFails() {
        RunOutcome run =
                run(new PropertyCheckResult("good", true, ""), new PropertyCheckResult("bad", false, "lost <it>"));

        assertFalse(run.isOk());
        assertTrue(run.verdict().toString().startsWith("verdict: failed "), run.verdict()::toString);
        assertTrue(run.json().contains("{\"name\":\"bad\",\"ok\":false,\"detail\":\"lost <it>\"}"), run::json);
        assertTrue(run.json().contains("\"skipped\":{\"full-disk\":\"not root\"}"), run::json);
    }

    @Test
    void theReportShowsViolationsFaultsAndRoles() {
        String page = ReportPage.of(run(new PropertyCheckResult("bad", false, "lost <it>")));

        assertTrue(page.contains("<span class=\"badge bad\">Violated</span>"), page);
        assertTrue(page.contains("lost &lt;it&gt;") && page.contains("kill -9 a &lt;the leader&gt;"), page);
        assertTrue(page.contains("node a: leader of term 3") && page.contains("full-disk (not root)"), page);
        assertFalse(page.matches("(?s).*\\{[a-z-]+\\}.*"), page);
        assertFalse(page.contains("src=") || page.contains("href="), "the page must be self-contained");
    }
}
