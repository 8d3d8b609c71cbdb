package org.uitto.entity.internal.storage;

import org.jspecify.annotations.Nullable;

/**
 * A link in the chain of the records that have changed between the committed {@link EntityTable} and a later version of it. Only a
 * replica has one. Its {@link Reader} consumes the links as their versions are committed, on the replica's thread.
 */
public final class RecordChange {
    /** The views and the read sets that follow one chain. */
    public interface Reader {
        void onCommitted(EntityTable table);

        boolean hasViews();
    }

    public final Reader reader;
    public final String entityId;

    /** Null for a deletion. */
    @Nullable
    public EntityRecord record;

    /** The record before the change; null if there was none, and once this link is consumed. */
    @Nullable
    public EntityRecord replaced;

    /** Null once this link is consumed. */
    @Nullable
    public RecordChange previous;

    /** The rows of the views after this change, if the reader has already computed them for a query; otherwise null. */
    @Nullable
    public Object viewRows;

    /** Creates the start of a chain. */
    public RecordChange(Reader reader) {
        this.reader = reader;
        this.entityId = "";
    }

    public RecordChange(
            RecordChange previous, String entityId, @Nullable EntityRecord replaced, @Nullable EntityRecord record) {
        this.reader = previous.reader;
        this.entityId = entityId;
        this.replaced = replaced;
        this.record = record;
        this.previous = previous;
    }

    /** Releases the records and the earlier links. */
    public void consume() {
        previous = null;
        record = null;
        replaced = null;
        viewRows = null;
    }
}
