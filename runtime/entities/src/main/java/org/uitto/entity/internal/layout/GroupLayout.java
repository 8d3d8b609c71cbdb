package org.uitto.entity.internal.layout;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;

/**
 * The groups of an entity type and their slices. Groups are numbered from 0: first the initial ones, then one for each
 * split. Only the last split can be pending.
 *
 * @param initialGroups the number of groups that the type was created with; 0 if it is not set yet
 * @param splits all splits so far, including cancelled ones
 */
public record GroupLayout(int initialGroups, List<Split> splits) implements KryoSerializable {
    /** Bounds the size of a layout, which cancelled splits increase too. */
    public static final int MAX_SPLITS = 4 * EntityTypeKey.SLICES;

    public GroupLayout {
        splits = List.copyOf(splits);
    }

    public static GroupLayout of(int initialGroups) {
        return new GroupLayout(initialGroups, List.of());
    }

    /** Returns the name of a group. The first one's does not depend on the number of groups, and none collides with another type's. */
    public static String nameOf(EntityTypeKey<?> key, int number) {
        return SliceOwners.groupOf(key.name(), number);
    }

    /** Returns the groups that own slices, in slice order. */
    public List<EntityGroup> groups(EntityTypeKey<?> key) {
        return ranges().stream().map(range -> range.toGroup(key)).toList();
    }

    /** Returns the slices of the groups that own some, in slice order. */
    public List<SliceRange> ranges() {
        return routedRanges()
                .filter(range -> !range.isEmpty())
                .sorted(Comparator.comparingInt(SliceRange::firstSlice))
                .toList();
    }

    /** Returns the empty ranges of the groups that moves have left. */
    public List<SliceRange> vacated() {
        return routedRanges().filter(SliceRange::isEmpty).toList();
    }

    private Stream<SliceRange> routedRanges() {
        return IntStream.range(0, nextNumber())
                .filter(number -> number < initialGroups
                        || splits.get(number - initialGroups).isRouted())
                .mapToObj(this::rangeOf);
    }

    /** Returns the move that is in progress. */
    public Optional<Split> pendingMove() {
        return pending().filter(Split::isMove);
    }

    /** Returns the slices that a group owns now. */
    public SliceRange rangeOf(int number) {
        SliceRange range = originalRangeOf(number);
        for (Split split : splits) {
            if (split.parent() == number && split.isRouted()) {
                range = range.endingAt(split.firstSlice());
            }
        }
        return range;
    }

    /** Returns the slices that a group starts with. */
    public SliceRange originalRangeOf(int number) {
        if (number < initialGroups) {
            return new SliceRange(number, initialGroups);
        }
        Split split = splits.get(number - initialGroups);
        return new SliceRange(number, initialGroups, split.firstSlice(), split.endSlice());
    }

    /** Returns the number of the group that owns {@code slice}. */
    public int ownerOf(int slice) {
        for (int i = splits.size() - 1; i >= 0; i--) {
            Split split = splits.get(i);
            if (split.isRouted() && slice >= split.firstSlice() && slice < split.endSlice()) {
                return split.number();
            }
        }
        return SliceRange.of(slice, initialGroups).number();
    }

    /**
     * Returns the numbers of the groups that own or have owned a slice in the inclusive range, in ascending order. A
     * split only appends to this list.
     */
    public List<Integer> everOwned(int minSlice, int maxSlice) {
        return IntStream.range(0, nextNumber())
                .filter(number -> number < initialGroups
                        || splits.get(number - initialGroups).isEffective())
                .filter(number -> {
                    SliceRange range = originalRangeOf(number);
                    return range.firstSlice() <= maxSlice && range.endSlice() > minSlice;
                })
                .boxed()
                .toList();
    }

    /** Returns the split that is in progress. */
    public Optional<Split> pending() {
        return splits.isEmpty()
                ? Optional.empty()
                : Optional.of(splits.getLast()).filter(Split::isPending);
    }

    /** Returns the splits that have moved slices in this layout but not in {@code next}, which then comes from a restore. */
    public List<Split> undoneIn(GroupLayout next) {
        return splits.stream()
                .filter(Split::isEffective)
                .filter(split -> {
                    int index = split.number() - initialGroups;
                    return index >= next.splits.size()
                            || !next.splits.get(index).isEffective()
                            || next.splits.get(index).firstSlice() != split.firstSlice();
                })
                .toList();
    }

    /** Returns the number that the next new group gets. */
    public int nextNumber() {
        return initialGroups + splits.size();
    }

    /** Returns one more than the highest number of a group that owns slices. */
    public int ownerNumberBound() {
        for (int i = splits.size() - 1; i >= 0; i--) {
            if (splits.get(i).isRouted()) {
                return splits.get(i).number() + 1;
            }
        }
        return initialGroups;
    }

    /** Returns whether {@code next} is a valid new split, or the pending one in its next phase. */
    public boolean accepts(Split next) {
        Optional<Split> pending = pending();
        if (pending.isPresent()) {
            return pending.get().isFollowedBy(next);
        } else if (initialGroups == 0 || next.firstSlice() < 0 || next.firstSlice() >= EntityTypeKey.SLICES) {
            return false;
        }
        SliceRange parent = rangeOf(ownerOf(next.firstSlice()));
        return next.phase() == Split.Phase.PLANNED
                && splits.size() < MAX_SPLITS
                && next.number() == nextNumber()
                && next.parent() == parent.number()
                && (next.isMove()
                        ? next.firstSlice() == 0 && parent.isWhole()
                        : next.firstSlice() > parent.firstSlice())
                && next.endSlice() == parent.endSlice()
                && !next.members().isEmpty();
    }

    /** Returns a copy with a split that it {@linkplain #accepts accepts}. */
    public GroupLayout with(Split next) {
        List<Split> changed = new ArrayList<>(splits.subList(0, next.number() - initialGroups));
        changed.add(next);
        return new GroupLayout(initialGroups, changed);
    }

    /** Returns whether this layout is a later one than {@code other} of the same type. */
    public boolean isAfter(GroupLayout other) {
        int last = splits.size() - 1;
        return splits.size() == other.splits.size()
                ? last >= 0
                        && splits.get(last)
                                        .phase()
                                        .compareTo(other.splits.get(last).phase())
                                > 0
                : splits.size() > other.splits.size();
    }
}
