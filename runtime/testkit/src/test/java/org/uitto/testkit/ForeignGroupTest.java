package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.internal.run.ReplicatedRegisters;

/**
 * A cluster is rebuilt on n1, n2 and n3, and n4 and n5 return with the data of the earlier one. The Raft invariants of the new group are checked at
 * every step, and they fail the test if one of its nodes halts.
 */
class ForeignGroupTest extends MovingGroup {
    private final List<String> halts = new ArrayList<>();

    private void rebuildAfter(MembershipChange change) {
        startAndChange(change);
        kill(spares());
        wipe(ALL);
        world.runFor(Duration.ofSeconds(1));
        abandonGroup();
        ALL.forEach(this::start);
        cluster.startClient(new NodeId("later-client"), proxy::set);
        await("a leader of the new group", this::hasLeader);
        put(10);
        await("quiescence", () -> status(leader()).group().quiescent());
    }

    private void startLeftover(NodeId node) {
        cluster.startWithForeignData(node, ReplicatedRegisters::new, halts::add);
    }

    private boolean reportsConflict(NodeId node) {
        return status(node).group().nameConflict();
    }

    private void assertNewGroupIsIntact() {
        assertEquals(List.of(), halts);
        assertEquals(
                List.of(Role.FOLLOWER, Role.FOLLOWER, Role.LEADER),
                ALL.stream().map(node -> status(node).group().role()).sorted().toList());
    }

    @Test
    void twoGroupsOfEqualSizeBothReportUntilOneIsStopped() {
        rebuildAfter(TO_N3_N4_N5);

        spares().forEach(this::startLeftover);

        await("reports", () -> reportsConflict(N3) && (reportsConflict(N4) || reportsConflict(N5)));
        assertFalse(holdsWithin(LONG, () -> !reportsConflict(N3)), "the report lasts while both groups are quiescent");
        assertNewGroupIsIntact();

        kill(spares());

        await("the end of the report", () -> !reportsConflict(N3));
        assertHas(10);
    }

    @Test
    void aLeftoverWithoutALeaderReportsAndDisturbsNoMember() {
        rebuildAfter(TO_N3_N4_N5);

        startLeftover(N4);

        await("a report of n4", () -> reportsConflict(N4));
        assertFalse(holdsWithin(LONG, () -> ALL.stream().anyMatch(this::reportsConflict)));
        assertTrue(status(leader()).group().quiescent());
        assertNewGroupIsIntact();
    }

    @Test
    void aSmallerGroupWithALeaderReportsAndTheMajoritySurvivesARestart() {
        rebuildAfter(MembershipChange.NONE
                .replacing(N1, N4, Member.at("n4:1"))
                .replacing(N2, N5, Member.at("n5:1"))
                .removing(N3)
                .addingLearner(new NodeId("n6"), Member.at("n6:1")));
        cluster.misdirect(new NodeId("n6"), N3);

        spares().forEach(this::startLeftover);

        await("a report of the smaller group", () -> reportsConflict(N4) || reportsConflict(N5));
        assertFalse(holdsWithin(LONG, () -> ALL.stream().anyMatch(this::reportsConflict)));

        kill(ALL);
        start(N3);
        world.runFor(LONG); // It hears only the other group's leader.
        assertTrue(reportsConflict(N3));
        start(N2);

        await("a leader", () -> role(N2) == Role.LEADER || role(N3) == Role.LEADER);
        await("the end of the report", () -> !reportsConflict(N3));
        assertEquals(List.of(), halts);
    }
}
