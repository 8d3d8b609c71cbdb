package org.uitto.entity.internal.routing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.view.KeyCodec;
import org.uitto.entity.internal.view.ViewCursor;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.failure.internal.Backoff;
import org.uitto.internal.admin.Deadline;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.Omission;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.MessageListener;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException.ViewUnavailable;

/** Reads a view from all groups of its entity type, and merges their rows. Thread-safe. */
public final class ViewReader<Value> {
    /** The delay before a view that is being built is queried again. */
    private static final Backoff BACKOFF = Backoff.between(Duration.ofMillis(25), Duration.ofMillis(400));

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
                return (Value) stored.value(codec, (MessageListener<Omission>) codec::logOmission);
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
                                        .thenCompose(found -> attempt.checked(range, found.all(), found)))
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
                        .thenCompose(count -> attempt.checked(range, List.of(), count)));
    }

    public CompletionStage<List<@Nullable Object>> distinct(
            ViewRange range, int limit, Options options, Duration timeout) {
        return run(
                options,
                timeout,
                attempt -> attempt.distinct(range.withFurtherPart(), limit)
                        .thenCompose(found -> attempt.checked(range, List.of(), found))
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

    private <T> CompletionStage<T> run(
            Options options, Duration timeout, Function<ViewAttempt, CompletionStage<T>> query) {
        Deadline deadline = Deadline.in(router.node().system(), timeout);
        CompletableFuture<T> result = new CompletableFuture<>();
        new Runnable() {
            private Duration delay = BACKOFF.first();
            private @Nullable Throwable lastRefusal;

            @Override
            public void run() {
                router.ask(
                                deadline.remaining(),
                                (layout, _) -> new ViewAttempt(
                                                router.node(), key, name, version, layout, options, deadline)
                                        .run(query))
                        .whenComplete((value, failure) -> {
                            if (failure == null) {
                                result.complete(value);
                            } else {
                                onFailure(StageFailures.causeOf(failure));
                            }
                        });
            }

            private void onFailure(Throwable cause) {
                if (cause instanceof ViewUnavailable view
                        && view.isBuilding()
                        && deadline.remaining().compareTo(delay) > 0) {
                    Duration pause = delay;
                    lastRefusal = cause;
                    delay = BACKOFF.next(delay);
                    router.node().schedule(pause, this);
                } else {
                    result.completeExceptionally(
                            cause instanceof TimeoutException && lastRefusal != null ? lastRefusal : cause);
                }
            }
        }.run();
        return result;
    }

    private ViewRow<Value> decode(ViewRange range, ViewReply.Row row) {
        return row.decode(range, values.apply(row.value()));
    }
}
