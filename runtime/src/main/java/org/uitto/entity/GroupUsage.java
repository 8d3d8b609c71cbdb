package org.uitto.entity;

import java.util.concurrent.atomic.AtomicIntegerArray;

/** The size and the load of this node's replica of one group. Written by the replica, and read by the {@link AutoSplitter}. */
final class GroupUsage {
    private final AtomicIntegerArray commandsBySlice = new AtomicIntegerArray(EntityTypeKey.SLICES);
    private volatile SliceRange range = SliceRange.ALL;
    private volatile int entityCount;

    void onCommand(int slice) {
        commandsBySlice.incrementAndGet(slice);
    }

    void onCommitted(Entities entities) {
        range = SplitHandler.rangeOf(entities);
        entityCount = entities.count();
    }

    SliceRange range() {
        return range;
    }

    int entityCount() {
        return entityCount;
    }

    /** Returns the number of commands for each slice since the previous call. */
    int[] takeCommands() {
        int[] counts = new int[EntityTypeKey.SLICES];
        for (int slice = 0; slice < counts.length; slice++) {
            counts[slice] = commandsBySlice.getAndSet(slice, 0);
        }
        return counts;
    }
}
