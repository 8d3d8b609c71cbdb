package org.uitto.entity;

/**
 * One of the replicated actors that host the entities of a type, see {@link ClusterSharding#groups}.
 *
 * @param name for {@code Raft} and for the operator's commands
 * @param minSlice the first {@linkplain EntityTypeKey#slotOf slot} whose entities it hosts
 * @param maxSlice the last one
 */
public record EntityGroup(String name, int minSlice, int maxSlice) {
    static EntityGroup of(EntityTypeKey<?> key, SliceRange part) {
        return new EntityGroup(part.groupOf(key), part.firstSlot(), part.endSlot() - 1);
    }
}
