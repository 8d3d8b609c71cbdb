package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.uitto.entity.EntityGroup;

/** Chooses the slices at which entity groups are split. */
final class SplitPlanner {
    /** One split: {@code parent} gives the inclusive range of slices to a new group. */
    record Step(String parent, int minSlice, int maxSlice) {}

    private SplitPlanner() {}

    static int sliceCount(EntityGroup group) {
        return group.maxSlice() - group.minSlice() + 1;
    }

    /**
     * Returns the splits that divide {@code groups} into {@code count} groups with ranges as equal as possible. Each takes
     * the uppermost remaining part of its parent, so that no entity moves twice.
     *
     * @param count at least the number of groups, and at most the number of their slices
     */
    static List<Step> into(List<EntityGroup> groups, int count) {
        int[] parts = new int[groups.size()];
        Arrays.fill(parts, 1);
        for (int total = groups.size(); total < count; total++) {
            int widest = 0;
            for (int i = 1; i < parts.length; i++) {
                if (sliceCount(groups.get(i)) * parts[widest] > sliceCount(groups.get(widest)) * parts[i]) {
                    widest = i;
                }
            }
            parts[widest]++;
        }
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < parts.length; i++) {
            EntityGroup group = groups.get(i);
            int maxSlice = group.maxSlice();
            for (int left = parts[i]; left > 1; left--) {
                int minSlice = maxSlice + 1 - (maxSlice + 1 - group.minSlice()) / left;
                steps.add(new Step(group.name(), minSlice, maxSlice));
                maxSlice = minSlice - 1;
            }
        }
        return steps;
    }
}
