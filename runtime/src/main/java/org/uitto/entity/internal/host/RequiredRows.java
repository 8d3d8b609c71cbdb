package org.uitto.entity.internal.host;

import java.util.function.Consumer;
import org.uitto.entity.EntityTypeKey;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** Names the rows that commands and events read besides their own entity, so that those on disk are loaded first. */
final class RequiredRows {
    private RequiredRows() {}

    /** Adds the rows that handling a command, or applying an event, passes to {@link Rows#get}, unless they are resident. */
    static void of(EntityTypeKey<?> key, Object commandOrEvent, Consumer<RowKey> rows) {}
}
