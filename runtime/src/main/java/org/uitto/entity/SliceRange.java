package org.uitto.entity;

/**
 * The contiguous slices that one group of an entity type hosts. The sizes of the groups' ranges differ by at most one.
 *
 * @param number the 0-based index of the group
 * @param groups the number of groups
 */
record SliceRange(int number, int groups) {
    /** The range of a type with a single group. */
    static final SliceRange ALL = new SliceRange(0, 1);

    /** Returns the range that contains {@code slice}. */
    static SliceRange of(int slice, int groups) {
        return new SliceRange(((slice + 1) * groups - 1) / EntityTypeKey.SLICES, groups);
    }

    int firstSlice() {
        return number * EntityTypeKey.SLICES / groups;
    }

    /** Returns the end of the range, exclusive. */
    int endSlice() {
        return (number + 1) * EntityTypeKey.SLICES / groups;
    }

    boolean contains(int slice) {
        return slice >= firstSlice() && slice < endSlice();
    }

    /**
     * Returns the group name. The first group's name does not depend on the number of groups, and no name can collide
     * with another type's.
     */
    String groupOf(EntityTypeKey<?> key) {
        return number == 0 ? key.group() : "entities" + (number + 1) + "-" + key.name();
    }

    @Override
    public String toString() {
        return "slices " + firstSlice() + " to " + (endSlice() - 1);
    }
}
