package org.uitto.entity.internal.storage;

import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.store.internal.KeyValueStore;

/** The views in a {@link DiskStore}, whose rows are written together with the entities. Called by the tasks of the working copy. */
public interface DiskViews {
    /** Resumes the views of a checkpoint that this node has too, and deletes the others. */
    void open();

    /** Spares the check of the rows that the parent of a split has checked or built in this process. */
    void inheritFrom(DiskStore parent);

    /** Notes an entity for the next {@link #write}. */
    void add(int slice, String entityId, @Nullable EntityRecord record);

    /** Writes the rows of the entities that were added, and the progress of each view. */
    void write(KeyValueStore.Batch batch);

    void onWritten();

    /** Adds all rows to the next purge, because an erased entity's former keys are unknown. */
    void purgeLater();

    void onClipped(SliceRange kept);

    /** Deletes the rows that belong to another group since a split. That group's erasures do not reach this one, so no checkpoint may have them. */
    void sweep();
}
