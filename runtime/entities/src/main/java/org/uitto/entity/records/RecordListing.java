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
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;

/** Reads the ids of a view or a type page by page, and the records of each page. */
final class RecordListing<T> {
    private final RecordCall<T, ?> call;
    private final Duration timeout;
    private final Map<String, T> found = new LinkedHashMap<>();

    RecordListing(RecordCall<T, ?> call) {
        this.call = call;
        this.timeout = call.options.timeout();
    }

    /** Omits a record that has left the query's range since its row was read. */
    CompletionStage<Map<String, T>> list(View<T, ?> view, ViewQuery<?> query) {
        return addRows(query, Optional.empty()).thenApply(all -> {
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
                    return call.getAll(ids, found)
                            .thenCompose(
                                    all -> page.next().isEmpty() ? completedFuture(all) : addRows(query, page.next()));
                });
    }

    CompletionStage<Map<String, T>> all() {
        return addIds(Optional.empty()).thenApply(all -> Collections.unmodifiableMap(new TreeMap<>(all)));
    }

    private CompletionStage<Map<String, T>> addIds(Optional<String> after) {
        call.requirePending();
        return call.onExecutor(
                        ClusterSharding.get(call.system).entityIds(call.typeKey, after, Records.MAX_IDS, timeout))
                .thenCompose(page -> call.getAll(page.entityIds(), found)
                        .thenCompose(all -> page.next().isEmpty() ? completedFuture(all) : addIds(page.next())));
    }
}
