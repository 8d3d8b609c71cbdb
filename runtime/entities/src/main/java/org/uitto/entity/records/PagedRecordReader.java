package org.uitto.entity.records;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;

/**
 * Reads several records before protocol version 9, with the requests that a member of Uitto 0.8 understands. The result
 * may mix moments. A long one is read at once. If that fails, and for a short one, it reads the ids page by page, and the
 * records of each page.
 */
final class PagedRecordReader<T> {
    /** From this many records on, the further requests that open a bulk read cost less than a read for each. */
    private static final int MIN_BULK_COUNT = 100;

    /** A replica serves a batch of reads without a pause, and holds all its replies in memory. */
    private static final int MAX_PARALLEL_READS = 20;

    private final RecordCall<T, ?> call;
    private final Duration timeout;
    private final Map<String, T> found = new LinkedHashMap<>();

    PagedRecordReader(RecordCall<T, ?> call) {
        this.call = call;
        this.timeout = call.options.timeout();
    }

    /** Adds the records of {@code ids} to those that were found, and returns all. */
    CompletionStage<Map<String, T>> getAll(List<String> ids) {
        if (ids.isEmpty()) {
            return completedFuture(found);
        }
        call.requirePending();
        List<String> some = ids.subList(0, Math.min(ids.size(), MAX_PARALLEL_READS));
        return StageResults.all(some.stream().map(call::get).toList()).thenCompose(values -> {
            for (int i = 0; i < some.size(); i++) {
                String id = some.get(i);
                values.get(i).ifPresent(value -> found.put(id, value));
            }
            return getAll(ids.subList(some.size(), ids.size()));
        });
    }

    /** Omits a record that has left the query's range since its row was read. */
    CompletionStage<Map<String, T>> list(View<T, ?> view, ViewQuery<?> query) {
        return addRows(query, Optional.empty()).thenApply(_ -> {
            found.entrySet()
                    .removeIf(entry -> view.rowsOf(entry.getKey(), entry.getValue()).stream()
                            .noneMatch(row -> query.selects(row.key())));
            return found;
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
                            () -> getAll(ids)
                                    .thenCompose(all -> page.next().isEmpty()
                                            ? completedFuture(all)
                                            : addRows(query, page.next())));
                });
    }

    CompletionStage<Map<String, T>> all() {
        return addIds(Optional.empty()).thenApply(TreeMap::new);
    }

    private CompletionStage<Map<String, T>> addIds(Optional<String> after) {
        call.requirePending();
        return call.onExecutor(
                        ClusterSharding.get(call.system).entityIds(call.typeKey, after, Records.MAX_IDS, timeout))
                .thenCompose(page -> inBulkOr(
                        after.isEmpty() ? page.entityIds().size() : 0,
                        Optional.empty(),
                        () -> getAll(page.entityIds())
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
