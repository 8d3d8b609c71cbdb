package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.uitto.NodeStatus;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.StorageId;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;

class GroupHealthChecksTest {
    private static final GroupId GROUP = new GroupId("kv");

    private static NodeId node(int letter) {
        return new NodeId(Character.toString(letter));
    }

    /** Returns the status of the first of {@code voters}, one letter each, as their leader. Each value of {@code disks} gives other storages. */
    private static NodeStatus leader(String voters, int disks) {
        Configuration members = Configuration.of(
                voters.chars().mapToObj(GroupHealthChecksTest::node).toList());
        for (int voter : voters.chars().toArray()) {
            members = members.with(node(voter), new StorageId(1000L * disks + voter));
        }
        GroupStatus model =
                TopScreenTest.replica("kv", Role.LEADER, 1, 0, Optional.empty()).group();
        NodeId self = node(voters.charAt(0));
        GroupStatus status = new GroupStatus(
                GROUP,
                self,
                1,
                Role.LEADER,
                1,
                Optional.of(self),
                Optional.of(self),
                model.log(),
                model.disk(),
                members,
                1,
                List.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
        return new NodeStatus(
                List.of(new ReplicaStatus(
                        status,
                        1,
                        false,
                        1,
                        "",
                        FailedEntities.NONE,
                        Optional.empty(),
                        OldVersions.UNKNOWN,
                        List.of(),
                        ReleaseStatus.COMPATIBLE,
                        List.of())),
                List.of());
    }

    private static ClusterView view(NodeStatus... nodes) {
        TreeMap<String, NodeStatus> answers = new TreeMap<>();
        for (NodeStatus node : nodes) {
            answers.put("host:" + (answers.size() + 1), node);
        }
        return new ClusterView(answers, new TreeSet<>(), new TreeSet<>());
    }

    private static Optional<String> removal(String voters, String removed) {
        MembershipChange change = MembershipChange.NONE;
        for (int leaving : removed.chars().toArray()) {
            change = change.removing(node(leaving));
        }
        return new GroupHealthChecks(view(leader(voters, 1))).majorityRemoval(GROUP, change);
    }

    @Test
    void leadersWithoutACommonStorageAreTwoGroups() {
        assertEquals(
                List.of("Two groups are named kv, and both accept writes: a at host:1 leads one, b at host:2 the other."
                        + " See docs/operate/runbook.md."),
                view(leader("a", 2), leader("bac", 1)).problems());
    }

    /** Returns node a, which leads kv, and whose replica of the group "new" has no leader. */
    private static NodeStatus withNewGroup(LogPosition last) {
        ReplicaStatus kv = leader("a", 1).groups().getFirst();
        GroupStatus status = new GroupStatus(
                new GroupId("new"),
                node('a'),
                1,
                Role.NEWCOMER,
                0,
                Optional.empty(),
                Optional.empty(),
                new LogStatus(LogPosition.ZERO, last, 0, 0, Optional.empty(), 0, 0),
                kv.group().disk(),
                Configuration.of(Map.of(node('a'), Member.at("host:1"), node('b'), Member.at("host:2"))),
                0,
                List.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
        return new NodeStatus(List.of(kv, ReplicaStatus.of(status, 0)), List.of());
    }

    @Test
    void aNewGroupThatWaitsForAMemberIsNoProblem() {
        ClusterView view = view(withNewGroup(LogPosition.ZERO), leader("ba", 1));

        String note = "Group new is new, and starts when [b] run it too.";
        assertEquals(List.of(), view.problems());
        assertEquals(List.of(note), view.advice());
        assertEquals(Optional.of(note), view.notFoundMessage(new GroupId("new")));
    }

    @Test
    void aGroupWithDataOrAMemberWithoutGroupsIsAProblem() {
        String problem = "Group new has no leader among the responding nodes.";
        NodeStatus idle = new NodeStatus(List.of(), List.of());

        assertTrue(view(withNewGroup(new LogPosition(1, 5)), leader("ba", 1))
                .problems()
                .contains(problem));
        assertTrue(view(withNewGroup(LogPosition.ZERO), idle).problems().contains(problem));
    }

    @Test
    void aDeposedLeaderIsNoSecondGroup() {
        assertEquals(List.of(), view(leader("abc", 1), leader("dbc", 1)).problems());
    }

    @Test
    void warnsOfFewerVotersThanExpected() {
        assertEquals(Optional.empty(), new GroupHealthChecks(view(leader("abc", 1))).missingVoters(3));
        assertTrue(new GroupHealthChecks(view(leader("ab", 1)))
                .missingVoters(3)
                .orElseThrow()
                .startsWith(
                        "Warning: kv has only the voters [a, b], which tolerate no failure; 3 voters are expected."));
    }

    @Test
    void onlyTheRemovalOfAMajorityNeedsConfirmation() {
        assertTrue(removal("abc", "bc").orElseThrow().endsWith("run it again with --yes."));
        assertTrue(removal("abcde", "cde").isPresent());
        assertEquals(Optional.empty(), removal("abcde", "de"));
        assertEquals(Optional.empty(), removal("ab", "b"));
        assertEquals(Optional.empty(), removal("abc", "abc"), "the leader refuses this");
    }

    @Test
    void replacingAMajorityNeedsNoConfirmation() {
        MembershipChange change = MembershipChange.NONE
                .replacing(node('b'), node('d'), Member.at("host:4"))
                .replacing(node('c'), node('e'), Member.at("host:5"));

        assertEquals(Optional.empty(), new GroupHealthChecks(view(leader("abc", 1))).majorityRemoval(GROUP, change));
    }
}
