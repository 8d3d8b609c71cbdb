package org.uitto.entity.internal.storage;

import org.jspecify.annotations.Nullable;
import org.uitto.kryo.RestingValue;
import org.uitto.store.internal.rows.Change;

/** Everything that the disk store has about one entity, so that a command needs one read. */
public final class StoredEntity extends Change {
    static final StoredEntity ABSENT = new StoredEntity(null, null, 0);

    public final @Nullable EntityRecord record;
    final @Nullable ImportOffset importOffset;

    /** The length of its state when that was last serialized. */
    final int stateBytes;

    private final int viewRowBytes;

    public StoredEntity(@Nullable EntityRecord record, @Nullable ImportOffset importOffset, int earlierStateBytes) {
        this.record = record;
        this.importOffset = importOffset;
        this.viewRowBytes = record == null ? 0 : record.viewRowBytes();
        this.stateBytes = record != null && record.isSerialized() && record.form() instanceof RestingValue state
                ? state.lengthBytes()
                : earlierStateBytes;
    }

    long heapBytes(String id) {
        return (long) OVERHEAD_BYTES + id.length() + stateBytes + viewRowBytes;
    }
}
