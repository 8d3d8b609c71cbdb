package org.uitto.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.BalancePlan.Share;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;

/** Tests the plan that results from the nodes' statuses, and the errors for mistyped goals. */
class BalancePlanBuilderTest {
    private static final BalanceGoal GOAL = BalanceGoal.ALL_GROUPS;
    private static final List<String> GROUPS = List.of("one", "two", "three");

    /** Three groups on a, b and c, all led by a. Node d runs them too, but is not a member yet. */
    private final SortedMap<String, List<GroupStatus>> statuses = new TreeMap<>();

    private final Set<GroupId> unresponsive = new TreeSet<>();

    BalancePlanBuilderTest() {
        List.of("a", "b", "c", "d").forEach(node -> statuses.put(contact(node), replicas(node, GROUPS)));
    }

    private static String contact(String node) {
        return node + ":1";
    }

    private static Configuration abc() {
        return Configuration.of(List.of("a", "b", "c").stream()
                .collect(Collectors.toMap(NodeId::new, node -> Member.at(contact(node)))));
    }

    private static List<GroupStatus> replicas(String node, List<String> groups) {
        return replicas(node, groups, abc());
    }

    private static List<GroupStatus> replicas(String node, List<String> groups, Configuration configuration) {
        return new ArrayList<>(groups.stream()
                .map(group -> new GroupStatus(
                        new GroupId(group),
                        new NodeId(node),
                        1,
                        node.equals("a") ? Role.LEADER : Role.FOLLOWER,
                        1,
                        Optional.empty(),
                        Optional.empty(),
                        new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0),
                        new DiskStatus(0, 0, 0),
                        node.equals("d") ? Configuration.UNKNOWN : configuration,
                        1,
                        List.of(),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        ProtocolVersion.FIRST,
                        false))
                .toList());
    }

    private BalancePlan plan(BalanceGoal goal) {
        return new BalancePlanBuilder(goal, statuses, unresponsive).plan(Set.of(), Map.of());
    }

    private static NodeId node(String name) {
        return new NodeId(name);
    }

    private void assertRefused(String words, Function<BalanceGoal, BalanceGoal> adjustment) {
        BalancePlan plan = plan(adjustment.apply(GOAL));
        assertTrue(plan.obstacle().orElse("").contains(words), () -> words + " in " + plan);
        assertEquals(List.of(), plan.moves());
    }

    @Test
    void aWaitingNodeGetsNoReplicasUntilItIsNamed() {
        BalancePlan plan = plan(GOAL);

        assertEquals(Set.of(node("a"), node("b"), node("c")), plan.shares().keySet());
        assertEquals(new Share(3, 3, 3, 1), plan.shares().get(node("a")));
        assertTrue(plan.moves().stream()
                .allMatch(move -> move.coming().isEmpty() && move.leaving().isEmpty()));
        assertEquals(2, plan.moves().size());
    }

    @Test
    void anAddedNodeGetsItsShare() {
        BalancePlan plan = plan(GOAL.with(node("d"), "d:1"));

        assertEquals(Optional.empty(), plan.obstacle());
        assertEquals(List.of(), plan.remarks());
        assertEquals(new Share(0, 0, 2, 0), plan.shares().get(node("d")));
        List<Move> copies =
                plan.moves().stream().filter(move -> !move.coming().isEmpty()).toList();
        assertEquals(2, copies.size());
        copies.forEach(move -> {
            assertEquals(Set.of("d:1"), Set.copyOf(move.coming().values()));
            assertEquals(1, move.leaving().size());
        });
    }

    @Test
    void aRemovedNodeIsReplacedInAllOrNamedGroups() {
        BalanceGoal goal = GOAL.with(node("d"), "d:1").without(node("a"));

        assertEquals(new Share(3, 3, 0, 0), plan(goal).shares().get(node("a")));
        BalancePlan ofOne = plan(goal.of(Set.of("two")));
        assertEquals(List.of("two"), ofOne.moves().stream().map(Move::group).toList());
        assertTrue(ofOne.moves().getFirst().leader().isPresent(), ofOne::toString);
    }

    @Test
    void rejectsAMistypedGoalWithAHint() {
        assertRefused(
                "d and e can't both be at d:1",
                goal -> goal.with(node("d"), "d:1").with(node("e"), "d:1"));
        assertRefused("The node at d:1 is d, not e", goal -> goal.with(node("e"), "d:1"));
        assertRefused("Node e does not respond at e:1", goal -> goal.with(node("e"), "e:1"));
        assertRefused(
                "a cannot be both added and removed",
                goal -> goal.with(node("a"), "a:1").without(node("a")));
        assertRefused("No group has a replica on x", goal -> goal.without(node("x")));
        assertRefused("The groups are [one, three, two]", goal -> goal.of(Set.of("tow")));
        assertRefused("the only remaining nodes would be [a, b]", goal -> goal.without(node("c")));
        assertRefused("Each group needs 5 replicas", goal -> goal.onNodes(5));
        assertThrows(IllegalArgumentException.class, () -> GOAL.onNodes(2));
        statuses.clear();
        assertRefused("No node that hosts a group replied", goal -> goal);
    }

    @Test
    void removingANodeAgainIsAccepted() {
        assertEquals(Optional.empty(), plan(GOAL.without(node("d"))).obstacle());
    }

    @Test
    void warnsOfANodeThatLacksSomeGroups() {
        statuses.put("d:1", replicas("d", List.of("one")));

        BalancePlan plan = plan(GOAL.with(node("d"), "d:1"));

        assertEquals(
                List.of(
                        "d does not run [three, two], and gets less than its share. If it has only just been started, try"
                                + " again in a moment."),
                plan.remarks());
    }

    @Test
    void warnsOfReplicasThatCannotBeMoved() {
        statuses.put("d:1", replicas("d", List.of("one")));
        statuses.remove("c:1");

        BalancePlan plan = plan(GOAL.with(node("d"), "d:1").without(node("b")));

        assertEquals(
                List.of(
                        "three keeps its replicas on [b]: too few other responding nodes run it. Start it there first.",
                        "two keeps its replicas on [b]: too few other responding nodes run it. Start it there first.",
                        "[c] do not respond: they get no replicas, and other nodes may take over theirs. Start them, or remove them.",
                        "d does not run [three, two], and gets less than its share. If it has only just been started, try"
                                + " again in a moment."),
                plan.remarks());
    }

    @Test
    void aRemovedNodeAlsoLosesItsLearnerReplicas() {
        SortedMap<NodeId, Member> learners = new TreeMap<>(Map.of(node("x"), Member.at("x:1")));
        statuses.put("a:1", replicas("a", GROUPS, abc().withLearners(learners)));

        List<Move> moves = plan(GOAL.without(node("x"))).moves();

        assertEquals(3, moves.size());
        moves.forEach(move -> assertEquals(Set.of(node("x")), move.leaving()));
    }

    @Test
    void warnsOfAGroupWithNoRespondingReplica() {
        unresponsive.add(new GroupId("one"));
        assertEquals(List.of(), plan(GOAL).remarks());

        unresponsive.add(new GroupId("four"));
        assertEquals(
                List.of("No replica of four replied, so its placement is unknown: it is left as it is. Try again in a"
                        + " moment."),
                plan(GOAL).remarks());
    }

    @Test
    void groupsKeepTheirReplicaCount() {
        List<String> nodes = List.of("a", "b", "c", "d", "e");
        Configuration five = Configuration.of(
                nodes.stream().collect(Collectors.toMap(NodeId::new, node -> Member.at(contact(node)))));
        nodes.forEach(node -> statuses.put(contact(node), replicas(node, GROUPS, five)));

        plan(GOAL).moves().forEach(move -> assertEquals(Set.of(), move.leaving()));
        assertRefused("Each group needs 5 replicas", goal -> goal.without(node("e")));
        assertTrue(plan(GOAL.onNodes(3)).moves().stream()
                .allMatch(move -> move.leaving().size() == 2));

        List<GroupStatus> mixed = replicas("a", List.of("one"), abc());
        mixed.addAll(replicas("a", List.of("two", "three"), five));
        statuses.put("a:1", mixed);
        assertRefused("Some groups are on 3 nodes and others on 5", goal -> goal);
        assertEquals(Optional.empty(), plan(GOAL.of(Set.of("one"))).obstacle());
    }

    @Test
    void takesNodeAddressesOnlyFromLeaders() {
        Configuration acd = Configuration.of(
                Map.of(node("a"), Member.at("a:1"), node("c"), Member.at("c:1"), node("d"), Member.at("new:1")));
        List<GroupStatus> ofA = replicas("a", List.of("one", "two"));
        ofA.addAll(replicas("a", List.of("three"), acd));
        statuses.put("a:1", ofA);
        Configuration old = Configuration.of(Map.of(node("d"), Member.at("old:1"), node("z"), Member.at("z:1")));
        statuses.put("z:1", replicas("z", GROUPS, old)); // It left before d moved.

        List<Move> moves = plan(GOAL.without(node("b"))).moves();

        assertEquals(
                List.of("new:1", "new:1"),
                moves.stream().flatMap(move -> move.coming().values().stream()).toList());
    }
}
