package org.uitto.balance.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** Checks the spread over zones on random clusters. */
class ZonePlannerTest {
    @Test
    void noZoneHoldsAMajorityWhereThatIsPossibleAndASecondPlanMovesNothing() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            int size = random.nextBoolean() ? 3 : 5;
            Map<NodeId, String> zones = new TreeMap<>();
            IntStream.range(0, size + random.nextInt(5))
                    .forEach(i -> zones.put(new NodeId("n" + i), "z" + random.nextInt(4)));
            List<NodeId> nodes = new ArrayList<>(zones.keySet());
            SortedMap<GroupId, GroupPlacement> current = new TreeMap<>();
            for (int i = 0; i < 8; i++) {
                Collections.shuffle(nodes, random);
                current.put(
                        new GroupId("g" + i),
                        new GroupPlacement(
                                new TreeSet<>(nodes.subList(0, 1 + random.nextInt(nodes.size()))),
                                Optional.of(nodes.getFirst()),
                                zones.keySet()));
            }

            SortedMap<GroupId, GroupPlacement> planned = new Planner(current, zones.keySet(), _ -> size, zones).plan();

            boolean isPossible =
                    counts(nodes, zones).map(count -> Math.min(count, size / 2)).sum() >= size;
            for (GroupPlacement placement : planned.values()) {
                assertEquals(size, placement.voters().size());
                assertEquals(
                        isPossible,
                        counts(placement.voters(), zones).allMatch(count -> count <= size / 2),
                        "Seed " + seed);
            }
            assertEquals(planned, new Planner(planned, zones.keySet(), _ -> size, zones).plan(), "Seed " + seed);
        }
    }

    private static LongStream counts(Collection<NodeId> nodes, Map<NodeId, String> zones) {
        return nodes.stream().collect(Collectors.groupingBy(zones::get, Collectors.counting())).values().stream()
                .mapToLong(count -> count);
    }
}
