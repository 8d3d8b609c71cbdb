package org.uitto.entity.internal.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.scan.ListedRecord;
import org.uitto.entity.internal.view.KeyCodec;
import org.uitto.entity.internal.view.ViewCursor;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.Consistency;

/** Reads a view from all groups of its entity type, and merges their rows. Thread-safe. */
public final class ViewReader<Value> {
    /**
     * The settings of a query that select no rows.
     *
     * @param onSkipped receives the failed entities; null if one of them fails the query
     */
    public record Options(Consistency level, @Nullable Consumer<Set<String>> onSkipped) {}

    private final EntityTypeRouter router;
    private final EntityTypeKey<?> key;
    private final String name;
    private final int version;
    private final @Nullable View<?, ?> view;
    private final ViewKeys keys;
    private final Function<StoredValue, Value> values;

    private ViewReader(
            EntityTypeRouter router,
            EntityTypeKey<?> key,
            String name,
            int version,
            @Nullable View<?, ?> view,
            Function<StoredValue, Value> values) {
        this.view = view;
        this.router = router;
        this.key = key;
        this.name = name;
        this.version = version;
        this.keys = ViewKeys.of(key.name(), name, version);
        this.values = values;
    }

    @SuppressWarnings("unchecked") // The nodes have stored the results of the same function.
    public static <Value> ViewReader<Value> of(EntityTypeRouter router, View<?, Value> view) {
        KryoCodec codec = KryoCodec.get(router.node().system());
        return new ViewReader<>(router, view.typeKey(), view.name(), view.version(), view, stored -> {
            try {
                return (Value) stored.value(codec, ReadMode.MESSAGE);
            } catch (KryoSerializationException e) {
                throw new IllegalStateException(
                        "This process cannot read a value of " + view + ": " + e.getMessage(), e);
            }
        });
    }

    /** Returns a reader of the highest version that a replica of the first group has. It needs none of the application's classes. */
    public static CompletionStage<ViewReader<StoredValue>> named(
            EntityTypeRouter router, EntityTypeKey<?> key, String name, Duration timeout) {
        return new ViewReader<>(router, key, name, ViewRequest.LATEST, null, Function.identity())
                .run(new Options(Consistency.local(), null), timeout, ViewAttempt::firstRow)
                .thenApply(reply -> new ViewReader<>(router, key, name, reply.version(), null, Function.identity()));
    }

    /** Returns the view of a reader from {@link #of}. */
    public View<?, ?> view() {
        if (view == null) {
            throw new IllegalArgumentException("This query has only the name of the view \"" + name
                    + "\". To list records, create it from the View.");
        }
        return view;
    }

    /** Reads the page after {@code cursor}, or else after {@code skipCount} rows. Throws if the cursor is invalid. */
    public CompletionStage<ViewPage<Value>> page(
            ViewRange range, Optional<String> cursor, int skipCount, int limit, Options options, Duration timeout) {
        Optional<ViewCursor> start = cursor.map(text -> ViewCursor.decode(range, keys, text));
        return run(
                options,
                timeout,
                attempt -> (start.isPresent()
                                ? attempt.page(start.get(), limit)
                                : attempt.page(range, skipCount, limit)
                                        .thenCompose(found -> attempt.checked(
                                                range,
                                                found.all().stream()
                                                        .map(ViewReply.Row::position)
                                                        .findFirst(),
                                                found)))
                        .thenApply(found -> pageOf(range, found, limit)));
    }

    private ViewPage<Value> pageOf(ViewRange range, ViewAttempt.Found found, int limit) {
        List<ViewReply.Row> rows = found.rows();
        return new ViewPage<>(
                rows.stream().limit(limit).map(row -> decode(range, row)).toList(),
                rows.size() > limit || found.stoppedAt().length > 0
                        ? Optional.of(ViewCursor.after(
                                        range,
                                        rows.get(limit - 1),
                                        found.all(),
                                        rows.subList(limit, rows.size()),
                                        found.stoppedAt())
                                .encode(keys))
                        : Optional.empty());
    }

    public CompletionStage<Long> count(ViewRange range, Options options, Duration timeout) {
        return run(
                options,
                timeout,
                attempt -> attempt.count(range.withDirection(false))
                        .thenCompose(count -> attempt.checked(range, Optional.empty(), count)));
    }

    public CompletionStage<List<@Nullable Object>> distinct(
            ViewRange range, int limit, Options options, Duration timeout) {
        return run(
                options,
                timeout,
                attempt -> attempt.distinct(range.withFurtherPart(), limit)
                        .thenCompose(found -> attempt.checked(range, Optional.empty(), found))
                        .thenApply(found -> {
                            List<@Nullable Object> parts = new ArrayList<>();
                            for (ViewReply.Row row :
                                    found.rows().stream().limit(limit).toList()) {
                                int end = row.position().length
                                        - (range.isDescending() ? 0 : 1); // Without ViewRange.AFTER_ALL.
                                parts.addAll(KeyCodec.decode(
                                        Arrays.copyOfRange(row.position(), range.prefix().length, end)));
                            }
                            return parts;
                        }));
    }

    /** Reads the records of the rows after {@code skipCount}, in their order; empty before protocol version 9. */
    public CompletionStage<Optional<Map<String, Object>>> records(
            ViewRange range, int skipCount, Options options, Duration timeout) {
        return run(options, timeout, attempt -> attempt.records(range, skipCount))
                .thenApply(found -> found.map(records -> ListedRecord.toMap(records, ListedRecord.orderOf(range))));
    }

    private <T> CompletionStage<T> run(
            Options options, Duration timeout, Function<ViewAttempt, CompletionStage<T>> query) {
        return RetryingQuery.run(
                router,
                timeout,
                (layout, deadline) ->
                        new ViewAttempt(router, key, name, version, layout, options, deadline).run(query));
    }

    private ViewRow<Value> decode(ViewRange range, ViewReply.Row row) {
        return row.decode(range, values.apply(row.value()));
    }
}
