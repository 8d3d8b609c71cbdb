package org.uitto.entity;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The startup parameters of a group that hosts entities.
 *
 * @param range its slices; null for the first group of a type, whose log determines the number of groups
 * @param groups the number of groups that this node proposes if none is set yet
 * @param whenKnown receives the group's slices once they are committed
 */
record EntityHostParameters(@Nullable SliceRange range, int groups, Consumer<SliceRange> whenKnown) {
    /** All entities of a type in one group. */
    static final EntityHostParameters SINGLE_GROUP = new EntityHostParameters(null, 1, range -> {});
}
