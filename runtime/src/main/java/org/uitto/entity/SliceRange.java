package org.uitto.entity;

/**
 * Which slots of a type one of its groups holds: some beside each other, as many as every other group or one more.
 *
 * @param number of the group, from 0
 * @param groups how many there are
 */
record SliceRange(int number, int groups) {
    /** The slots of a type that has one group. */
    static final SliceRange ALL = new SliceRange(0, 1);

    /** That of the group which holds {@code slot}. */
    static SliceRange of(int slot, int groups) {
        return new SliceRange(((slot + 1) * groups - 1) / EntityTypeKey.SLOTS, groups);
    }

    int firstSlot() {
        return number * EntityTypeKey.SLOTS / groups;
    }

    /** The first slot that is behind these. */
    int endSlot() {
        return (number + 1) * EntityTypeKey.SLOTS / groups;
    }

    boolean has(int slot) {
        return slot >= firstSlot() && slot < endSlot();
    }

    /** The name of the group. That of the first is the same however many there are, and no other type has one of these. */
    String groupOf(EntityTypeKey<?> key) {
        return number == 0 ? key.group() : "entities" + (number + 1) + "-" + key.name();
    }

    @Override
    public String toString() {
        return "slots " + firstSlot() + " to " + (endSlot() - 1);
    }
}
