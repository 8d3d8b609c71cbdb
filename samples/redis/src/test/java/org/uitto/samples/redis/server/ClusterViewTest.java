package org.uitto.samples.redis.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.node.Contact;
import org.uitto.samples.redis.commands.CommandRunner;
import org.uitto.samples.redis.protocol.Reply;

class ClusterViewTest {
    private static final int SLOT = 12_182;

    private final ClusterView view = view("a", 1);

    private static ClusterView view(String own, int groups) {
        return new ClusterView(
                true,
                "test",
                own,
                Map.of(
                        "a",
                        new Contact("127.0.0.1", 1),
                        "b",
                        new Contact("127.0.0.1", 2),
                        "c",
                        new Contact("127.0.0.1", 3)),
                new Slots(groups));
    }

    /** Returns the view of node {@code own}, with one group for each of {@code leaders}. */
    private static ClusterView ledBy(String own, String... leaders) {
        ClusterView view = view(own, leaders.length);
        for (int group = 0; group < leaders.length; group++) {
            view.of(group).onLeader(1, Optional.of(leaders[group]));
        }
        return view;
    }

    @Test
    void aLeaderIsTheMasterOfItsGroupsSlots() {
        ClusterView several = ledBy("a", "b", "c", "b");

        assertEquals("""
                127.0.0.1:2@2 master - 0 0 2 connected 0-5461 10923-16383
                127.0.0.1:1@1 myself,slave 0 0 2 connected
                127.0.0.1:3@3 master - 0 0 1 connected 5462-10922
                """, several.lines().replaceAll("[0-9a-f]{40} ", ""));
        assertEquals(Optional.of(new Reply.Error("MOVED 6000 127.0.0.1:3")), several.moved(6000));
    }

    @Test
    void aReplicaReportsTheGroupsOfItsMaster() {
        assertEquals(List.of(0, 2), ledBy("b", "b", "c", "b").localGroups());
        assertEquals(List.of(1), ledBy("c", "b", "c", "b").localGroups());
        assertEquals(List.of(0, 2), ledBy("a", "b", "c", "b").localGroups());
    }

    @Test
    void keepsAFormerLeaderThatStillLeadsAnotherGroup() {
        ClusterView several = ledBy("a", "b", "b");

        several.of(0).onLeader(2, Optional.of("c"));

        assertTrue(several.lines().contains("127.0.0.1:2@2 master - 0 0 1 connected 8192-16383"), several::lines);
    }

    @Test
    void redirectsClientsToTheLeader() {
        assertEquals(Optional.empty(), view.moved(SLOT));

        view.of(0).onLeader(5, Optional.of("b"));
        assertEquals(Optional.of(new Reply.Error("MOVED 12182 127.0.0.1:2")), view.moved(SLOT));

        view.of(0).onLeader(6, Optional.of("a"));
        assertEquals(Optional.empty(), view.moved(SLOT));
        assertTrue(view.isMaster());
    }

    @Test
    void temporarilyOmitsAFormerLeader() {
        view.of(0).onLeader(5, Optional.of("b"));
        view.of(0).onLeader(6, Optional.of("c"));

        assertFalse(view.lines().contains("127.0.0.1:2@"), view::lines);
    }

    @Test
    void roleReportsMasterAndReplicas() {
        view.of(0).onLeader(5, Optional.of("a"));
        assertEquals(
                "master 9 127.0.0.1 2 9 127.0.0.1 3 9",
                CommandRunner.show(view.role(9)).replace('\n', ' '));

        view.of(0).onLeader(6, Optional.of("c"));
        assertEquals(
                "slave 127.0.0.1 3 connected 9",
                CommandRunner.show(view.role(9)).replace('\n', ' '));
    }

    @Test
    void ignoresALeadershipLossOfAnEarlierTerm() {
        view.of(0).onLeader(7, Optional.of("a"));

        view.of(0).onLeadershipLost(5);

        assertTrue(view.isMaster());
    }
}
