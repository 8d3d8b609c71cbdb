package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.NodeStatus;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus.Role;

/** The advice on whether a node that one group has removed may be stopped. */
class FormerMembersTest {
    private static final NodeId B = new NodeId("b");

    private static NodeStatus node(Role role, List<GroupId> silent, String... groups) {
        return new NodeStatus(
                Stream.of(groups)
                        .map(group -> TopScreenTest.replica(group, role, 1, 0, Optional.empty()))
                        .toList(),
                silent);
    }

    /** Returns what is printed once kv has removed b, given the replies of nodes a and b. */
    private static String advice(NodeStatus... replies) {
        TreeMap<String, NodeStatus> answers = new TreeMap<>();
        Stream.of(replies).forEach(reply -> answers.put("node:" + answers.size(), reply));
        ClusterView view = new ClusterView(answers, new TreeSet<>(), new TreeSet<>());
        return new FormerMembers(Set.of(new GroupId("kv")), view).advice(List.of(B));
    }

    private static String adviceWithBothIn(String... groups) {
        return advice(node(Role.LEADER, List.of(), groups), node(Role.FOLLOWER, List.of(), groups));
    }

    @Test
    void aNodeThatOtherGroupsNeedIsNotToBeStopped() {
        assertEquals(" [b] can be stopped permanently.", adviceWithBothIn("kv"));
        assertEquals(
                " b is still a member of chat: replace it there before you stop it permanently.",
                adviceWithBothIn("chat", "kv"));
        assertEquals(
                " b is still a member of a and 2 others: replace it there before you stop it permanently.",
                adviceWithBothIn("a", "chat", "kv", "queue"));
    }

    @Test
    void aNodeThatCouldNotBeAskedMayHaveTheOnlyCopyOfAGroup() {
        NodeStatus a = node(Role.LEADER, List.of(), "kv");
        NodeStatus withBlockedReplica = node(Role.FOLLOWER, List.of(new GroupId("counter")), "kv");

        for (String advice : List.of(advice(a), advice(a, withBlockedReplica))) {
            assertEquals(
                    " b could not be asked for its groups: make sure that it is not the only node of another group before"
                            + " you delete its data.",
                    advice);
        }
    }
}
