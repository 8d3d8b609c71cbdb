package org.uitto.entity;

/**
 * The contiguous slices that one group of an entity type hosts.
 *
 * @param number the 0-based number of the group
 * @param groups the number of groups that the type was created with
 * @param endSlice the end of the range, exclusive
 */
record SliceRange(int number, int groups, int firstSlice, int endSlice) {
    /** The range of a type with a single group. */
    static final SliceRange ALL = new SliceRange(0, 1);

    /** Creates the range of an initial group. The sizes of these ranges differ by at most one. */
    SliceRange(int number, int groups) {
        this(number, groups, number * EntityTypeKey.SLICES / groups, (number + 1) * EntityTypeKey.SLICES / groups);
    }

    /** Returns the initial range that contains {@code slice}. */
    static SliceRange of(int slice, int groups) {
        return new SliceRange(((slice + 1) * groups - 1) / EntityTypeKey.SLICES, groups);
    }

    /** Returns whether the group has neither been split nor resulted from a split. */
    boolean isInitial() {
        return number < groups && equals(new SliceRange(number, groups));
    }

    SliceRange endingAt(int newEndSlice) {
        return new SliceRange(number, groups, firstSlice, newEndSlice);
    }

    boolean contains(int slice) {
        return slice >= firstSlice() && slice < endSlice();
    }

    String groupOf(EntityTypeKey<?> key) {
        return GroupLayout.nameOf(key, number);
    }

    @Override
    public String toString() {
        return "slices " + firstSlice() + " to " + (endSlice() - 1);
    }
}
