package org.uitto.balance.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** Checks properties of the plans for many random clusters. */
@Tag(Seeds.TAG)
class PlannerTest {
    private static final int CLUSTERS = Seeds.count(200, 3_000);

    /**
     * A cluster and its balancing goal.
     *
     * @param silent unresponsive nodes: fewer than half of the voters of each group
     */
    private record Scenario(
            SortedMap<GroupId, GroupPlacement> places, Set<NodeId> staying, Set<NodeId> silent, int replicas) {
        SortedMap<GroupId, GroupPlacement> planned() {
            return new Planner(places, staying, _ -> replicas, Map.of()).plan();
        }

        Scenario as(SortedMap<GroupId, GroupPlacement> planned) {
            return new Scenario(planned, staying, silent, replicas);
        }
    }

    private static Set<NodeId> nodes(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new NodeId(String.valueOf((char) ('a' + i))))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<NodeId> some(Random random, Collection<NodeId> nodes, int count) {
        List<NodeId> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        return new TreeSet<>(shuffled.subList(0, count));
    }

    /** @param silentCount the number of unresponsive nodes */
    private static Scenario randomScenario(int seed, int silentCount) {
        Random random = new Random(seed);
        Set<NodeId> nodes = nodes(3 + random.nextInt(7));
        Set<NodeId> silent = some(random, nodes, Math.min(silentCount, nodes.size() - 1));
        Set<NodeId> responding = new TreeSet<>(nodes);
        responding.removeAll(silent);
        Set<NodeId> staying = some(random, nodes, 3 + random.nextInt(nodes.size() - 2));
        int replicas = 1 + 2 * random.nextInt((staying.size() + 1) / 2);
        SortedMap<GroupId, GroupPlacement> places = new TreeMap<>();
        for (int i = random.nextInt(30); i >= 0; i--) {
            Set<NodeId> voters;
            do {
                voters = some(random, nodes, 1 + random.nextInt(Math.min(5, nodes.size())));
            } while (!hasQuorum(voters, responding));
            List<NodeId> able = voters.stream().filter(responding::contains).toList();
            places.put(
                    new GroupId("group-" + i),
                    new GroupPlacement(
                            new TreeSet<>(voters), Optional.of(able.get(random.nextInt(able.size()))), responding));
        }
        return new Scenario(places, staying, silent, replicas);
    }

    private static boolean hasQuorum(Set<NodeId> voters, Set<NodeId> responding) {
        return voters.stream().filter(responding::contains).count() > voters.size() / 2;
    }

    private static IntSummaryStatistics counts(Scenario scenario, ToIntFunction<NodeId> count) {
        return scenario.staying().stream().mapToInt(count).summaryStatistics();
    }

    private static GroupPlacement placeOf(SortedMap<GroupId, GroupPlacement> places, GroupId group) {
        return Objects.requireNonNull(places.get(group));
    }

    private static int count(SortedMap<GroupId, GroupPlacement> places, Predicate<GroupPlacement> wanted) {
        return (int) places.values().stream().filter(wanted).count();
    }

    private static int replicas(SortedMap<GroupId, GroupPlacement> places, NodeId node) {
        return count(places, place -> place.voters().contains(node));
    }

    @Test
    void eachNodeGetsItsShareOfReplicasAndOfLeaders() {
        for (int seed = 0; seed < CLUSTERS; seed++) {
            Scenario scenario = randomScenario(seed, 0);

            SortedMap<GroupId, GroupPlacement> planned = scenario.planned();

            String about = seed + ": " + scenario + " to " + planned;
            planned.forEach((_, place) -> {
                assertEquals(scenario.replicas(), place.voters().size(), about);
                assertTrue(scenario.staying().containsAll(place.voters()), about);
                assertTrue(place.voters().contains(place.leader().orElseThrow()), about);
            });
            IntSummaryStatistics loads = counts(scenario, node -> replicas(planned, node));
            assertTrue(loads.getMax() - loads.getMin() <= 1, about);
            IntSummaryStatistics leads = counts(scenario, node -> count(planned, place -> place.isLedBy(node)));
            assertTrue(leads.getMax() - leads.getMin() <= 1, about);
        }
    }

    @Test
    void aBalancedClusterIsLeftUnchanged() {
        for (int seed = 0; seed < CLUSTERS; seed++) {
            Scenario scenario = randomScenario(seed, seed % 3);
            SortedMap<GroupId, GroupPlacement> planned = scenario.planned();

            assertEquals(planned, scenario.as(planned).planned(), seed + ": " + scenario);
        }
    }

    /** A node that gains replicas loses none, so there are no unnecessary copies. */
    @Test
    void copiesNoMoreReplicasThanNecessary() {
        for (int seed = 0; seed < CLUSTERS; seed++) {
            Scenario scenario = randomScenario(seed, 0);
            SortedMap<GroupId, GroupPlacement> before =
                    new Planner(scenario.places(), scenario.staying(), _ -> scenario.replicas(), Map.of()).plan();
            Set<NodeId> more = new TreeSet<>(nodes(12));
            SortedMap<GroupId, GroupPlacement> reachable = new TreeMap<>();
            before.forEach(
                    (group, place) -> reachable.put(group, new GroupPlacement(place.voters(), place.leader(), more)));

            SortedMap<GroupId, GroupPlacement> after =
                    new Planner(reachable, more, _ -> scenario.replicas(), Map.of()).plan();

            int copies = 0;
            int lacking = 0;
            for (GroupId group : after.keySet()) {
                Set<NodeId> coming = new HashSet<>(placeOf(after, group).voters());
                coming.removeAll(placeOf(before, group).voters());
                copies += coming.size();
            }
            for (NodeId node : more) {
                lacking += Math.max(0, replicas(after, node) - replicas(before, node));
            }
            assertEquals(lacking, copies, seed + ": " + scenario);
        }
    }

    @Test
    void keepsQuorumsAndAssignsNothingToUnresponsiveNodes() {
        for (int seed = 0; seed < CLUSTERS; seed++) {
            Scenario scenario = randomScenario(seed, 1 + seed % 3);

            SortedMap<GroupId, GroupPlacement> planned = scenario.planned();

            String about = seed + ": " + scenario + " to " + planned;
            planned.forEach((group, place) -> {
                GroupPlacement before = placeOf(scenario.places(), group);
                assertTrue(hasQuorum(place.voters(), before.hosts()), about);
                Set<NodeId> coming = new HashSet<>(place.voters());
                coming.removeAll(before.voters());
                assertTrue(before.hosts().containsAll(coming), about);
                assertTrue(before.hosts().contains(place.leader().orElseThrow()), about);
            });
        }
    }

    @Test
    void aLeaderlessGroupIsLeftUnchanged() {
        GroupId group = new GroupId("lost");
        GroupPlacement lost = new GroupPlacement(new TreeSet<>(nodes(5)), Optional.empty(), nodes(2));
        SortedMap<GroupId, GroupPlacement> places = new TreeMap<>();
        places.put(group, lost);

        assertEquals(places, new Planner(places, nodes(5), _ -> 3, Map.of()).plan());
    }

    @Test
    void aRemovedNodeKeepsReplicasThatHaveNoOtherHost() {
        NodeId[] abc = nodes(3).toArray(NodeId[]::new);
        SortedMap<GroupId, GroupPlacement> places = new TreeMap<>();
        places.put(new GroupId("rare"), new GroupPlacement(new TreeSet<>(nodes(3)), Optional.of(abc[0]), nodes(3)));
        places.put(new GroupId("usual"), new GroupPlacement(new TreeSet<>(nodes(3)), Optional.of(abc[1]), nodes(4)));
        Set<NodeId> staying = nodes(4);
        staying.remove(abc[2]);

        SortedMap<GroupId, GroupPlacement> planned = new Planner(places, staying, _ -> 3, Map.of()).plan();

        assertEquals(
                new TreeSet<>(Arrays.asList(abc)),
                placeOf(planned, new GroupId("rare")).voters());
        assertEquals(staying, placeOf(planned, new GroupId("usual")).voters());
    }
}
