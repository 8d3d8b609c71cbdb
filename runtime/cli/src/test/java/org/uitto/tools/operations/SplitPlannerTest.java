package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityGroup;
import org.uitto.tools.operations.SplitPlanner.Step;

class SplitPlannerTest {
    private static final List<EntityGroup> ONE = List.of(new EntityGroup("first", 0, 1023));

    private static List<EntityGroup> after(List<EntityGroup> groups, List<Step> steps) {
        List<EntityGroup> result = new ArrayList<>(groups);
        for (Step step : steps) {
            int index = result.stream().map(EntityGroup::name).toList().indexOf(step.parent());
            EntityGroup parent = result.get(index);
            assertEquals(parent.maxSlice(), step.maxSlice());
            assertTrue(parent.minSlice() < step.minSlice() && step.minSlice() <= step.maxSlice(), step::toString);
            result.set(index, new EntityGroup(parent.name(), parent.minSlice(), step.minSlice() - 1));
            result.add(index + 1, new EntityGroup("from-" + step.minSlice(), step.minSlice(), step.maxSlice()));
        }
        return result;
    }

    private static void assertEqualRanges(int count, List<EntityGroup> groups) {
        IntSummaryStatistics sizes =
                groups.stream().mapToInt(SplitPlanner::sliceCount).summaryStatistics();
        assertEquals(count, sizes.getCount());
        assertTrue(sizes.getMax() - sizes.getMin() <= 1, groups::toString);
    }

    @Test
    void oneGroupBecomesEqualRanges() {
        for (int count : List.of(1, 2, 3, 9, 100, 1000, 1024)) {
            assertEqualRanges(count, after(ONE, SplitPlanner.into(ONE, count)));
        }
    }

    @Test
    void anInterruptedPlanResumesToEqualRanges() {
        for (int count = 2; count <= 20; count++) {
            List<Step> steps = SplitPlanner.into(ONE, count);
            for (int done = 0; done <= steps.size(); done++) {
                List<EntityGroup> partial = after(ONE, steps.subList(0, done));
                assertEqualRanges(count, after(partial, SplitPlanner.into(partial, count)));
            }
        }
    }

    @Test
    void theWidestGroupsAreSplitFirst() {
        List<EntityGroup> uneven = List.of(new EntityGroup("narrow", 0, 0), new EntityGroup("wide", 1, 1023));

        assertEquals(List.of(new Step("wide", 683, 1023), new Step("wide", 342, 682)), SplitPlanner.into(uneven, 4));
        assertEqualRanges(1024, after(uneven, SplitPlanner.into(uneven, 1024)));
    }
}
