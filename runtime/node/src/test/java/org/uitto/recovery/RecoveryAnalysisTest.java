package org.uitto.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.StorageId;
import org.uitto.log.internal.LogRewriter;
import org.uitto.recovery.RecoveryAnalysis.Reply;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;

/** Tests when a group can be recovered after losing its quorum, and from which node's data. */
class RecoveryAnalysisTest {
    private static final GroupId GROUP = new GroupId("one");
    private static final Configuration FIVE = Configuration.of(nodes("a", "b", "c", "d", "e"));

    private static Set<NodeId> nodes(String... names) {
        Set<NodeId> nodes = new TreeSet<>();
        List.of(names).forEach(name -> nodes.add(new NodeId(name)));
        return nodes;
    }

    private static Reply reply(String node, Role role, long lastIndex, Configuration members, String trouble) {
        LogPosition last = lastIndex == 0 ? LogPosition.ZERO : new LogPosition(1, lastIndex);
        return new Reply(
                node + ":1",
                new GroupStatus(
                        GROUP,
                        new NodeId(node),
                        1,
                        role,
                        1,
                        Optional.empty(),
                        Optional.empty(),
                        new LogStatus(LogPosition.ZERO, last, 0, lastIndex, Optional.empty(), 0, 0),
                        new DiskStatus(0, 0, 0),
                        members,
                        0,
                        List.of(),
                        Optional.empty(),
                        false,
                        Optional.of(trouble).filter(words -> !words.isEmpty()),
                        ProtocolVersion.FIRST,
                        false));
    }

    private static Reply reply(String node, Role role, long lastIndex) {
        return reply(node, role, lastIndex, FIVE, "");
    }

    private static RecoveryAnalysis analysis(Set<NodeId> lost, Reply... replies) {
        return new RecoveryAnalysis(GROUP, List.of(replies), lost);
    }

    @Test
    void recoversFromTheLongestLog() {
        RecoveryAnalysis analysis =
                analysis(nodes("c", "d", "e"), reply("a", Role.CANDIDATE, 7), reply("b", Role.PRE_CANDIDATE, 8));

        assertEquals(Optional.empty(), analysis.problem());
        assertEquals(
                List.of(new NodeId("b"), new NodeId("a")),
                analysis.survivors().stream().map(Reply::node).toList());
    }

    @Test
    void waitsForANodeThatIsStillLoading() {
        Reply reading = reply("b", Role.RECOVERING, 0);

        RecoveryAnalysis analysis = analysis(nodes("c", "d", "e"), reply("a", Role.CANDIDATE, 7), reading);
        assertTrue(analysis.isSettling());
        assertTrue(analysis.problem().orElseThrow().contains("still loading"));
        assertTrue(analysis(nodes("b", "c", "d", "e"), reading)
                .problem()
                .orElseThrow()
                .contains("Wait"));
    }

    @Test
    void doesNotIgnoreAHaltedNodeWithNewerData() {
        Reply halted = reply("b", Role.HALTED, 9, FIVE, "The journal has failed");
        Reply best = reply("a", Role.CANDIDATE, 7);

        assertTrue(analysis(nodes("c", "d", "e"), best, halted)
                .problem()
                .orElseThrow()
                .contains("The journal has failed"));
        assertTrue(analysis(nodes("b", "c", "d", "e"), best, halted)
                .problem()
                .orElseThrow()
                .contains("up to entry 9"));
        Reply older = reply("b", Role.HALTED, 6, FIVE, "The journal has failed");
        assertEquals(
                Optional.empty(),
                analysis(nodes("b", "c", "d", "e"), best, older).problem());
    }

    @Test
    void doesNotRecoverFromADivergedState() {
        Reply wrong = reply("a", Role.CANDIDATE, 7, FIVE, "Its state differs.");

        assertTrue(analysis(nodes("b", "c", "d", "e"), wrong)
                .problem()
                .orElseThrow()
                .contains("Its state differs."));
        RecoveryAnalysis analysis = analysis(nodes("c", "d", "e"), wrong, reply("b", Role.CANDIDATE, 7));
        assertEquals(Optional.empty(), analysis.problem());
        assertEquals(new NodeId("b"), analysis.survivors().getFirst().node());
    }

    @Test
    void nodesWithEmptyDisksDoNotFormAQuorum() {
        assertEquals(
                Optional.empty(),
                analysis(
                                nodes("b", "c", "d", "e"),
                                reply("a", Role.CANDIDATE, 7),
                                reply("b", Role.NEWCOMER, 0),
                                reply("c", Role.NEWCOMER, 0))
                        .problem());
    }

    @Test
    void resumesAnInterruptedRecovery() {
        SortedMap<NodeId, Member> both = new TreeMap<>();
        nodes("a", "b").forEach(node -> both.put(node, Member.at(node + ":1")));
        Configuration alone = LogRewriter.initialConfiguration(new NodeId("a"), StorageId.drawn(7), both);
        Reply begun = reply("a", Role.LEADER, 20_000, alone, "");

        RecoveryAnalysis analysis = analysis(nodes("c", "d", "e"), begun, reply("b", Role.HALTED, 9, FIVE, "Given up"));
        assertEquals(
                List.of(new NodeId("a"), new NodeId("b")),
                analysis.interruptedRecovery().stream().map(Reply::node).toList());
        assertEquals(
                List.of(),
                analysis(nodes(), begun, reply("b", Role.NEWCOMER, 0, alone, ""))
                        .interruptedRecovery());
    }

    @Test
    void aNodeOfAnotherGroupDoesNotCompleteAMajority() {
        String conflict = "another group of this name is running on node a";
        Reply third = reply("c", Role.CANDIDATE, 90);
        RecoveryAnalysis analysis = analysis(
                nodes("d", "e"),
                reply("a", Role.CANDIDATE, 7),
                reply("b", Role.CANDIDATE, 7),
                new Reply(third.contact(), third.status().withTrouble(conflict, true)));

        assertEquals(Optional.of("Node c reports that " + conflict), analysis.problem());
        assertFalse(analysis.hasQuorum());
    }

    @Test
    void ignoresTheConfigurationOfAHaltedNode() {
        Reply left = reply("x", Role.HALTED, 90, Configuration.of(nodes("x", "y", "z")), "Given up");

        assertEquals(
                Optional.empty(),
                analysis(nodes("b", "c", "d", "e"), left, reply("a", Role.CANDIDATE, 7))
                        .problem());
    }
}
