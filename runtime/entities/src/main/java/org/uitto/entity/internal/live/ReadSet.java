package org.uitto.entity.internal.live;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.internal.live.IntervalTree.Interval;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;

/**
 * The entities and ranges of one type that one run has read. It has only hashes of ids, because a collision merely
 * causes another run. Used by one thread at a time.
 */
public final class ReadSet {
    /** Stands for the declarations and revisions of the type's unique constraints. */
    static final long CONSTRAINTS = 0;

    /** A larger one stands for its whole type, which bounds its memory and its time on the replica's thread. */
    private static final int MAX_SIZE = 5_000;

    private static final long[] NO_IDS = {};

    /** Sorted and distinct after {@link #compact}. */
    long[] ids = NO_IDS;

    List<Interval<ReadSet>> ranges = new ArrayList<>(0);
    boolean isWholeType;

    /** Whether it depends on rows whose entities it does not know. */
    boolean needsReplacedRows;

    private int idCount;

    /** Null unless it is registered. */
    @Nullable
    ReadSets registry;

    Runnable onChanged = () -> {};

    /** Returns the 64-bit FNV-1a hash of an id. */
    static long hashOf(String entityId) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < entityId.length(); i++) {
            hash = (hash ^ entityId.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    /** Adds an entity, which need not exist. */
    public void addEntity(String id) {
        add(hashOf(id));
    }

    public void addConstraints() {
        add(CONSTRAINTS);
    }

    private void add(long id) {
        if (idCount == ids.length) {
            ids = Arrays.copyOf(ids, Math.max(8, 2 * idCount));
        }
        ids[idCount++] = id;
    }

    /**
     * Adds the rows that enter a range. Those that leave it are covered by {@link #addEntity} or {@link #addReplacedRows}.
     *
     * @param lastKey the key at which a limit has ended the query; null for none
     */
    public void addRange(View<?, ?> view, ViewRange range, @Nullable Key lastKey) {
        ViewKeys keys = ViewKeys.of(view);
        if (range.isMerged()) { // Its order is not that of its keys, so its limit is ignored.
            range.merged()
                    .forEach(prefix -> addRange(
                            keys, ViewKeys.concat(prefix, range.from()), ViewKeys.concat(prefix, range.until())));
        } else if (lastKey == null) {
            addRange(keys, range.lowest(), range.end());
        } else if (range.isDescending()) {
            addRange(keys, lastKey.toBytes(), range.end());
        } else {
            addRange(keys, range.lowest(), ViewKeys.concat(lastKey.toBytes(), (byte) 1)); // A 0 precedes each id.
        }
    }

    private void addRange(ViewKeys keys, byte[] from, byte[] until) {
        if (ranges.size() <= MAX_SIZE) {
            ranges.add(new Interval<>(keys.key(ViewKeys.Kind.ROW, from), keys.key(ViewKeys.Kind.ROW, until), this));
        }
    }

    /** Adds the rows that leave its ranges. */
    public void addReplacedRows() {
        needsReplacedRows = true;
    }

    public void addWholeType() {
        isWholeType = true;
    }

    /** Follows the last addition. */
    public void compact() {
        Arrays.sort(ids, 0, idCount);
        int count = 0;
        for (int i = 0; i < idCount; i++) {
            if (i == 0 || ids[i] != ids[i - 1]) {
                ids[count++] = ids[i];
            }
        }
        isWholeType |= count + ranges.size() > MAX_SIZE;
        ids = isWholeType ? NO_IDS : Arrays.copyOf(ids, count);
        idCount = ids.length;
        ranges = isWholeType ? List.of() : List.copyOf(ranges);
    }

    /** Returns whether it depends on an entity that now has these rows. */
    boolean isAffectedBy(long id, byte[][] rowKeys) {
        if (isWholeType || Arrays.binarySearch(ids, id) >= 0) {
            return true;
        }
        for (byte[] key : rowKeys) {
            for (Interval<ReadSet> range : ranges) {
                if (range.contains(key)) {
                    return true;
                }
            }
        }
        return false;
    }

    void unregister() {
        if (registry != null) {
            registry.remove(this);
        }
    }
}
