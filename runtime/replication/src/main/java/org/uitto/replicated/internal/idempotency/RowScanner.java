package org.uitto.replicated.internal.idempotency;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** Reads the rows of idempotency keys for a leader, in pages whose changes fit into a log entry. */
final class RowScanner {
    private static final Logger LOG = LoggerFactory.getLogger(RowScanner.class);
    private static final int MAX_PAGE_SIZE = 200;

    /** An upper bound for the change of a row, with the longest entity id and key. */
    private static final int MAX_CHANGE_BYTES = 4_096;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    final int pageSize;
    private final StateMachineContext context;
    private final Executor replica;

    RowScanner(StateMachineContext context, Executor replica) {
        this.context = context;
        this.replica = replica;
        this.pageSize = (int) Math.min(MAX_PAGE_SIZE, 1 + KeyTask.maxChangeBytes(context) / MAX_CHANGE_BYTES);
    }

    /** Reads the rows with {@code prefix} that follow {@code from} in each slice before {@code endSlice}. Both callbacks run on the replica's thread. */
    void scan(Rows rows, RowKey from, int endSlice, byte[] prefix, Runnable retry, Consumer<List<Row>> onPage) {
        rows.scan(from.kind(), from.slice(), endSlice, from.bytes(), KeyRows.endOf(prefix), pageSize)
                .whenComplete((page, failure) -> {
                    if (failure == null) {
                        replica.execute(() -> onPage.accept(page));
                    } else {
                        LOG.warn("Cannot read the idempotency keys of slice {}; retrying", from.slice(), failure);
                        after(RETRY_DELAY, retry);
                    }
                });
    }

    void after(Duration delay, Runnable task) {
        ReplicaScheduler.scheduleOnce(context.system(), delay, () -> replica.execute(task));
    }
}
