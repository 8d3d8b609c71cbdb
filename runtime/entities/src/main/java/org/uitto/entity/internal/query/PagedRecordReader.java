package org.uitto.entity.internal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.entity.records.RecordCommand;
import org.uitto.internal.admin.Deadline;
import org.uitto.replicated.Consistency;

/**
 * Reads several records before protocol version 9, with the requests that a member of Uitto 0.8 understands. The result
 * may mix moments. A long one is read at once. If that fails, and for a short one, it reads the ids page by page, and the
 * records of each page. Used once.
 */
public final class PagedRecordReader {
    /** From this many records on, the further requests that open a bulk read cost less than a read for each. */
    private static final int MIN_BULK_COUNT = 100;

    /** A replica serves a batch of reads without a pause, and holds all its replies in memory. */
    private static final int MAX_PARALLEL_READS = 20;

    private final ActorSystem<?> system;
    private final ClusterSharding sharding;
    private final EntityTypeKey<RecordCommand<Object>> key;
    private final Duration timeout;
    private final Deadline deadline;
    private final Map<String, Object> found = new LinkedHashMap<>();

    @SuppressWarnings("unchecked") // Any other type rejects the command.
    public PagedRecordReader(ActorSystem<?> system, EntityTypeKey<?> key, Duration timeout) {
        this.system = system;
        this.sharding = ClusterSharding.get(system);
        this.key = (EntityTypeKey<RecordCommand<Object>>) key;
        this.timeout = timeout;
        this.deadline = Deadline.in(system, timeout);
    }

    /** Adds the records of {@code ids} to those that were found, and returns all. */
    public CompletionStage<Map<String, Object>> getAll(List<String> ids) {
        if (ids.isEmpty()) {
            return completedFuture(found);
        } else if (deadline.isExpired()) {
            return failedFuture(new TimeoutException("The read of the records of " + key.name() + " has timed out"));
        }
        List<String> some = ids.subList(0, Math.min(ids.size(), MAX_PARALLEL_READS));
        return StageResults.all(some.stream().map(this::get).toList()).thenCompose(records -> {
            for (int i = 0; i < some.size(); i++) {
                String id = some.get(i);
                records.get(i).value().ifPresent(value -> found.put(id, value));
            }
            return getAll(ids.subList(some.size(), ids.size()));
        });
    }

    private CompletionStage<RecordCommand.Current<Object>> get(String id) {
        return CompletionStageConverter.of(
                system,
                sharding.entityRefFor(key, id)
                        .<RecordCommand.Current<Object>>read(
                                Consistency.linearizable(), RecordCommand.Get::new, timeout));
    }

    /** Omits a record that has left the query's range since its row was read. */
    @SuppressWarnings("unchecked") // It gets only the records of its type.
    public CompletionStage<Map<String, Object>> list(ViewQuery<?> query) {
        View<Object, ?> view = (View<Object, ?>) query.view();
        return addRows(query, Optional.empty()).thenApply(_ -> {
            found.entrySet()
                    .removeIf(entry -> view.rowsOf(entry.getKey(), entry.getValue()).stream()
                            .noneMatch(row -> query.selects(row.key())));
            return found;
        });
    }

    private CompletionStage<Map<String, Object>> addRows(ViewQuery<?> query, Optional<String> cursor) {
        return query.page(ViewQuery.MAX_PAGE_ROWS, cursor, timeout).thenCompose(page -> {
            List<String> ids = page.rows().stream()
                    .map(ViewRow::entityId)
                    .distinct()
                    .filter(id -> !found.containsKey(id))
                    .toList();
            return inBulkOr(
                    cursor.isEmpty() ? ids.size() : 0,
                    () -> scan(query.view().name(), query.view().version(), query.rangeInTransaction()),
                    () -> getAll(ids)
                            .thenCompose(
                                    all -> page.next().isEmpty() ? completedFuture(all) : addRows(query, page.next())));
        });
    }

    public CompletionStage<Map<String, Object>> all() {
        return addIds(Optional.empty()).thenApply(TreeMap::new);
    }

    private CompletionStage<Map<String, Object>> addIds(Optional<String> after) {
        return sharding.entityIds(key, after, ViewQuery.MAX_PAGE_ROWS, timeout)
                .thenCompose(page -> inBulkOr(
                        after.isEmpty() ? page.entityIds().size() : 0,
                        () -> scan("", ViewRequest.LATEST, ViewRange.ALL),
                        () -> getAll(page.entityIds())
                                .thenCompose(
                                        all -> page.next().isEmpty() ? completedFuture(all) : addIds(page.next()))));
    }

    private CompletionStage<Map<String, Object>> scan(String view, int version, ViewRange range) {
        return CompletionStageConverter.of(
                system, new EntityScan(sharding::groupsOf, List.of(key)).records(view, version, range, timeout));
    }

    /** @param firstCount the number of records on the first page; 0 for a later one */
    private CompletionStage<Map<String, Object>> inBulkOr(
            int firstCount,
            Supplier<CompletionStage<Map<String, Object>>> inBulk,
            Supplier<CompletionStage<Map<String, Object>>> inPages) {
        if (firstCount < MIN_BULK_COUNT) {
            return inPages.get();
        }
        return completedFuture(inBulk)
                .thenCompose(Supplier::get)
                .thenApply(records -> {
                    found.putAll(records);
                    return found;
                })
                .exceptionallyCompose(_ -> inPages.get());
    }
}
