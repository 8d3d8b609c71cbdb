package org.uitto.entity;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a group of entities begins as.
 *
 * @param part what it holds; null for the first group of a type, whose log says in how many the type is
 * @param groups in how many this node wants the type to be, if nobody has said so yet
 * @param whenKnown is told what the group holds, once that is committed
 */
record HostSetup(@Nullable SliceRange part, int groups, Consumer<SliceRange> whenKnown) {
    /** All entities of a type in one group. */
    static final HostSetup ALONE = new HostSetup(null, 1, part -> {});
}
