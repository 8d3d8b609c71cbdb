package org.uitto.entity.records;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;

/**
 * Reads the records of a view or a type. A long result is read at once. If that fails, and for a short one, it reads
 * the ids page by page, and the records of each page.
 */
final class RecordListing<T> {
    /** From this many records on, the further requests that open a bulk read cost less than a read for each. */
    private static final int MIN_BULK_COUNT = 100;

    private final RecordCall<T, ?> call;
    private final Duration timeout;
    private final Map<String, T> found = new LinkedHashMap<>();

    RecordListing(RecordCall<T, ?> call) {
        this.call = call;
        this.timeout = call.options.timeout();
    }

    /** Omits a record that has left the query's range since its row was read. */
    CompletionStage<Map<String, T>> list(View<T, ?> view, ViewQuery<?> query) {
        return addRows(query, Optional.empty()).thenApply(_ -> {
            found.entrySet()
                    .removeIf(entry -> view.rowsOf(entry.getKey(), entry.getValue()).stream()
                            .noneMatch(row -> query.selects(row.key())));
            return Collections.unmodifiableMap(found);
        });
    }

    private CompletionStage<Map<String, T>> addRows(ViewQuery<?> query, Optional<String> cursor) {
        call.requirePending();
        return call.onExecutor(query.page(ViewQuery.MAX_PAGE_ROWS, cursor, timeout))
                .thenCompose(page -> {
                    List<String> ids = page.rows().stream()
                            .map(ViewRow::entityId)
                            .distinct()
                            .filter(id -> !found.containsKey(id))
                            .toList();
                    return inBulkOr(
                            cursor.isEmpty() ? ids.size() : 0,
                            Optional.of(query),
                            () -> call.getAll(ids, found)
                                    .thenCompose(all -> page.next().isEmpty()
                                            ? completedFuture(all)
                                            : addRows(query, page.next())));
                });
    }

    CompletionStage<Map<String, T>> all() {
        return addIds(Optional.empty()).thenApply(all -> Collections.unmodifiableMap(new TreeMap<>(all)));
    }

    private CompletionStage<Map<String, T>> addIds(Optional<String> after) {
        call.requirePending();
        return call.onExecutor(
                        ClusterSharding.get(call.system).entityIds(call.typeKey, after, Records.MAX_IDS, timeout))
                .thenCompose(page -> inBulkOr(
                        after.isEmpty() ? page.entityIds().size() : 0,
                        Optional.empty(),
                        () -> call.getAll(page.entityIds(), found)
                                .thenCompose(
                                        all -> page.next().isEmpty() ? completedFuture(all) : addIds(page.next()))));
    }

    /** @param firstCount the number of records on the first page; 0 for a later one */
    @SuppressWarnings("unchecked") // The states of this type are records.
    private CompletionStage<Map<String, T>> inBulkOr(
            int firstCount, Optional<ViewQuery<?>> query, Supplier<CompletionStage<Map<String, T>>> inPages) {
        if (firstCount < MIN_BULK_COUNT) {
            return inPages.get();
        }
        return completedFuture(ClusterSharding.get(call.system))
                .thenCompose(sharding -> call.onExecutor(sharding.readRecords(call.typeKey, query, timeout)))
                .thenApply(records -> {
                    found.putAll((Map<String, T>) records);
                    return found;
                })
                .exceptionallyCompose(_ -> inPages.get());
    }
}
