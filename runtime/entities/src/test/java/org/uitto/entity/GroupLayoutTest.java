package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.layout.Split.Phase;

class GroupLayoutTest {
    private static final Map<String, String> MEMBERS = Map.of("a", "127.0.0.1:1");

    private static Split planned(GroupLayout layout, int slice) {
        SliceRange parent = layout.rangeOf(layout.ownerOf(slice));
        return new Split(layout.nextNumber(), parent.number(), slice, parent.endSlice(), Phase.PLANNED, MEMBERS);
    }

    @Test
    void eachSliceHasOneOwnerInEveryPhaseOfRandomSplits() {
        SplittableRandom random = new SplittableRandom(1);
        GroupLayout layout = GroupLayout.of(3);
        while (layout.splits().size() < 25) {
            Split split = planned(layout, random.nextInt(EntityTypeKey.SLICES));
            List<Phase> phases = random.nextInt(4) == 0
                    ? List.of(Phase.PLANNED, Phase.CANCELLED)
                    : List.of(Phase.PLANNED, Phase.CUTTING, Phase.CUT, Phase.RELEASING, Phase.DONE);
            for (Phase phase : layout.accepts(split) ? phases : List.<Phase>of()) {
                assertTrue(layout.accepts(split.in(phase)));
                GroupLayout next = layout.with(split.in(phase));
                assertFollows(layout, next);
                layout = next;
            }
        }
    }

    private static void assertFollows(GroupLayout before, GroupLayout after) {
        assertTrue(after.isAfter(before));
        assertFalse(before.isAfter(after));
        List<Integer> earlier = before.everOwned(100, 700);
        assertEquals(earlier, after.everOwned(100, 700).subList(0, earlier.size()));
        int slice = 0;
        for (SliceRange range : after.ranges()) {
            assertEquals(slice, range.firstSlice());
            for (; slice < range.endSlice(); slice++) {
                assertEquals(range.number(), after.ownerOf(slice));
            }
        }
        assertEquals(EntityTypeKey.SLICES, slice);
    }

    @Test
    void refusesEmptyHalvesConcurrentSplitsAndLateSteps() {
        GroupLayout initial = GroupLayout.of(2);
        Split split = planned(initial, 100);
        GroupLayout cutting = initial.with(split).with(split.in(Phase.CUTTING));
        GroupLayout cancelled = initial.with(split).with(split.in(Phase.CANCELLED));

        assertFalse(initial.accepts(planned(initial, 512)));
        assertFalse(initial.accepts(split.in(Phase.CUTTING)));
        assertFalse(cutting.accepts(planned(cutting, 900)));
        assertFalse(cutting.accepts(split.in(Phase.CANCELLED)));
        assertFalse(cutting.accepts(split.in(Phase.RELEASING)));
        assertFalse(cancelled.accepts(split.in(Phase.CUTTING)));
        assertFalse(cancelled.accepts(split));
    }
}
