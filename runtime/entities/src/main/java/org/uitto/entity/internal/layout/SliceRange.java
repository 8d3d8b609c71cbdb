package org.uitto.entity.internal.layout;

import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.machine.Slices;

/**
 * The contiguous slices that one group of an entity type hosts.
 *
 * @param number the 0-based number of the group
 * @param groups the number of groups that the type was created with
 * @param endSlice the end of the range, exclusive
 */
public record SliceRange(int number, int groups, int firstSlice, int endSlice) {
    /** The range of a type with a single group. */
    public static final SliceRange ALL = new SliceRange(0, 1);

    /** Creates the range of an initial group. The sizes of these ranges differ by at most one. */
    public SliceRange(int number, int groups) {
        this(number, groups, number * EntityTypeKey.SLICES / groups, (number + 1) * EntityTypeKey.SLICES / groups);
    }

    /** Returns the initial range that contains {@code slice}. */
    public static SliceRange of(int slice, int groups) {
        return new SliceRange(((slice + 1) * groups - 1) / EntityTypeKey.SLICES, groups);
    }

    /** Returns whether the group has neither been split nor resulted from a split. */
    public boolean isInitial() {
        return number < groups && equals(new SliceRange(number, groups));
    }

    /** Returns whether a move has taken all slices from the group. */
    public boolean isEmpty() {
        return firstSlice == endSlice;
    }

    /** Returns whether the group has all slices of its type. */
    public boolean isWhole() {
        return endSlice - firstSlice == EntityTypeKey.SLICES;
    }

    public SliceRange endingAt(int newEndSlice) {
        return new SliceRange(number, groups, firstSlice, newEndSlice);
    }

    public boolean contains(int slice) {
        return slice >= firstSlice() && slice < endSlice();
    }

    public Slices slices() {
        return new Slices(firstSlice, endSlice);
    }

    public String groupOf(EntityTypeKey<?> key) {
        return GroupLayout.nameOf(key, number);
    }

    public EntityGroup toGroup(EntityTypeKey<?> key) {
        return new EntityGroup(groupOf(key), firstSlice, endSlice - 1);
    }

    /** Returns the refusal of a request for slices that a split has taken from this range. */
    public SlicesMovedException moved(EntityTypeKey<?> key) {
        return new SlicesMovedException("group " + groupOf(key) + " hosts only " + this);
    }

    @Override
    public String toString() {
        return isEmpty()
                ? "the layout or the earlier events of its type, which has moved"
                : "slices " + firstSlice() + " to " + (endSlice() - 1);
    }
}
