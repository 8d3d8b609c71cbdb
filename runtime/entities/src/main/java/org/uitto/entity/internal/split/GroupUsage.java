package org.uitto.entity.internal.split;

import java.util.concurrent.atomic.AtomicIntegerArray;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityTable;

/** The size and the load of this node's replica of one group. Written by the replica, and read by the {@link AutoSplitter}. */
public final class GroupUsage {
    private final AtomicIntegerArray commandsBySlice = new AtomicIntegerArray(EntityTypeKey.SLICES);
    private volatile SliceRange range = SliceRange.ALL;
    private volatile int entityCount;

    public void onCommand(int slice) {
        commandsBySlice.incrementAndGet(slice);
    }

    public void onCommitted(EntityTable entities) {
        range = entities.rangeOrAll();
        entityCount = entities.count();
    }

    public SliceRange range() {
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
