package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.internal.run.ReplicatedRegisters;

/**
 * A group has moved, and all of its first members start again with empty disks. A second bootstrap breaks the Raft invariants, which are checked at
 * every step: its leader lacks committed entries.
 */
class SecondBootstrapTest extends MovingGroup {
    private void assertNoLogOn(List<NodeId> nodes) {
        assertFalse(holdsWithin(
                LONG,
                () -> nodes.stream()
                        .anyMatch(node -> status(node).group().lastLog().index() > 0)));
    }

    /** The settings name only the first members. The delays cover the time between two heartbeats to an absent member. */
    @ParameterizedTest
    @ValueSource(ints = {0, 4, 9})
    void aMemberThatLostItsDiskRejoinsAndDoesNotBootstrapWithFormerMembers(int downSeconds) {
        discoverBeforeBootstrap(List.of());
        startAndChange(TO_N3_N4_N5);
        wipe(ALL);
        put(6);
        start(N1);
        start(N2);
        world.runFor(Duration.ofSeconds(downSeconds));

        start(N3);

        assertNoLogOn(List.of(N1, N2));
        assertEquals(Role.FOLLOWER, role(N3));
        assertHas(6);
    }

    @Test
    void formerFirstMembersFindTheGroupOnTheOtherConfiguredNodes() {
        discoverBeforeBootstrap(spares());
        startAndChange(TO_N3_N4_N5.removing(N3));
        wipe(ALL);
        put(6);

        ALL.forEach(this::start);

        assertNoLogOn(ALL);
        assertHas(6);
    }

    @Test
    void anOutageOfTheExistingGroupPermitsNoBootstrapWithoutARestart() {
        discoverBeforeBootstrap(spares());
        startAndChange(TO_N3_N4_N5.removing(N3));
        wipe(ALL);
        kill(spares());
        abandonGroup();
        cluster.startWithForeignData(N4, ReplicatedRegisters::new, halt -> fail(halt));
        world.runFor(Duration.ofSeconds(1));
        ALL.forEach(this::start);
        assertNoLogOn(ALL);

        kill(List.of(N4));

        assertNoLogOn(ALL);
        kill(ALL);
        ALL.forEach(this::start);
        await("a leader of the new group", this::hasLeader);
    }

    private void discoverBeforeBootstrap(List<NodeId> contactPoints) {
        ALL.forEach(node -> cluster.settings().configure(node, ALL, contactPoints));
    }
}
