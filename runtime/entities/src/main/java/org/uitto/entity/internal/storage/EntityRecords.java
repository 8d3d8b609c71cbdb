package org.uitto.entity.internal.storage;

import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.replicated.FailedEntities.Failure;
import scala.collection.immutable.TreeMap;

/** The part of an {@link EntityTable} that grows with the number of entities. Immutable. The methods are those of the table. */
sealed interface EntityRecords permits HeapRecords, DiskRecords {
    int count();

    int count(SliceRange part);

    @Nullable
    EntityRecord find(int slice, String id);

    EntityRecords with(int slice, String id, @Nullable EntityRecord before, @Nullable EntityRecord after);

    @Nullable
    ImportOffset importOf(int slice, String id);

    EntityRecords withImport(int slice, String id, @Nullable ImportOffset offset);

    TimerIndex timers();

    int failedCount();

    /** Returns the failures by entity id. The disk store has only some. */
    TreeMap<String, Failure> failures();

    EntityPage page(PageQuery query);

    EntityRecords only(EntityTypeKey<?> key, SliceRange part);

    /** Returns {@link #failures} after the record of an entity is replaced. */
    default TreeMap<String, Failure> failuresAfter(
            String id, @Nullable EntityRecord before, @Nullable EntityRecord after) {
        if (after instanceof FailedEntityRecord failed) {
            return failures().updated(id, failed.failure());
        }
        return before instanceof FailedEntityRecord ? failures().removed(id) : failures();
    }
}
