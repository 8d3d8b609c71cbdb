package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.uitto.NodeStatus;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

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
                Optional.empty());
        return new NodeStatus(List.of(new ReplicaStatus(status, 1, false, 1, "")), List.of());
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
