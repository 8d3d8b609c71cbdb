package org.uitto.replicated.internal.idempotency;

import java.util.List;
import java.util.function.Function;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.messaging.MessageSettings;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/**
 * A command with which the leader maintains the rows of keys. It is never serialized.
 *
 * @param entityId the entity whose rows it changes; empty if there is no single one
 * @param reads the stored rows that it reads
 * @param changes computes the changes from the speculative rows
 */
public record KeyTask(String entityId, List<RowKey> reads, Function<Rows, List<Change>> changes) {
    /** Returns a task that changes nothing. */
    static KeyTask reading(String entityId, List<RowKey> reads) {
        return new KeyTask(entityId, reads, _ -> List.of());
    }

    /** Returns the size up to which a task may collect changes of rows: half of a log entry. */
    public static long maxChangeBytes(StateMachineContext context) {
        return MessageSettings.of(context.system().settings().config()).maxMessageBytes();
    }
}
