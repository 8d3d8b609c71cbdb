package org.uitto.entity.internal.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.Split;

/**
 * The part of a group's state that concerns splits.
 *
 * @param splits all splits of the type; empty except in its first group
 * @param copy null unless a move has created this group
 * @param handover the entities that this group gave up at its last cut, as they were then; null once they are released
 */
public record SplitState(
        List<Split> splits,
        @Nullable EntityTable handover,
        @Nullable CopyState copy) {
    public static final SplitState NONE = new SplitState(List.of(), null, null);

    public SplitState withSplits(List<Split> next) {
        return new SplitState(next, handover, copy);
    }

    public SplitState withHandover(@Nullable EntityTable next) {
        return new SplitState(splits, next, copy);
    }

    public SplitState withCopy(CopyState next) {
        return new SplitState(splits, handover, next);
    }
}
