package org.uitto.laboratory.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.laboratory.simulate.scale.ScaleSimulation;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.Report;

/** Tests which costs stay constant as a cluster grows. */
@Tag("thorough")
class ScaleSimulationTest {
    @Test
    void idleMessagesDoNotGrowWithTheGroups() {
        Report few = ScaleSimulation.run(1, 4, 24);
        Report many = ScaleSimulation.run(1, 4, 72);

        // Ten keep-alives a second to each of three peers, as many replies, and a few clock measurements.
        assertTrue(few.idleMessages() >= 60 && few.idleMessages() <= 62, few::toString);
        assertEquals(few.idleMessages(), many.idleMessages());
        assertEquals(0, many.nonMember().idleMessages());
    }

    @Test
    void rebalancesWithFewMovesAndPlans() {
        Report report = ScaleSimulation.run(1, 11, 44);

        assertEquals(44 * 3 / 12, report.added().replicaMoves(), "the share of the twelfth node");
        assertEquals(2, report.added().plans(), "one before the moves, and one after");
        assertEquals(44 * 3 / 12, report.lost().replicaMoves(), "the replicas of the lost node");
        assertTrue(report.failover().groups() > 0 && report.failover().millis() < 3_000, report::toString);
        // Each plan waits 5 s for the lost node, and each woken leader 1 s. The searches for the leader must not wait.
        assertEquals(2, report.lost().plans());
        assertTrue(report.lost().millis() < 2 * 5_000 + 11 * 1_500, report::toString);
        assertEquals(44 * 11, report.nonMember().firstRefreshQueries(), "all other nodes are asked");
        assertEquals(44, report.nonMember().refreshQueries(), "only the leaders are asked");
    }

    @Test
    void isDeterministic() {
        assertEquals(ScaleSimulation.run(2, 3, 8), ScaleSimulation.run(2, 3, 8));
    }
}
