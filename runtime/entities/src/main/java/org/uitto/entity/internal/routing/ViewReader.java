package org.uitto.entity.internal.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.GroupLayout;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.storage.SliceRange;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.internal.admin.Deadline;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException.ViewUnavailable;

/** Reads a view from all groups of its entity type, and merges their rows. Thread-safe. */
public final class ViewReader<Value> {
    /** The delay before a view that is being built is queried again. It doubles up to the maximum. */
    private static final Duration FIRST_RETRY_DELAY = Duration.ofMillis(25);

    private static final Duration MAX_RETRY_DELAY = Duration.ofMillis(400);

    /** A group is asked for its expected share of a page and this many standard deviations, so that a second round is rare. */
    private static final int SPARE_DEVIATIONS = 3;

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
    private final ViewKeys keys;
    private final Function<StoredValue, Value> values;

    private ViewReader(
            EntityTypeRouter router,
            EntityTypeKey<?> key,
            String name,
            int version,
            Function<StoredValue, Value> values) {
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
        return new ViewReader<>(router, view.typeKey(), view.name(), view.version(), stored -> {
            try {
                return (Value) stored.value(codec);
            } catch (KryoSerializationException e) {
                throw new IllegalStateException(
                        "This process cannot read a value of " + view + ": " + e.getMessage(), e);
            }
        });
    }

    /** Returns a reader of the highest version that a replica of the first group has. It needs none of the application's classes. */
    public static CompletionStage<ViewReader<StoredValue>> named(
            EntityTypeRouter router, EntityTypeKey<?> key, String name, Duration timeout) {
        return new ViewReader<>(router, key, name, ViewRequest.LATEST, Function.identity())
                .run(
                        new Options(Consistency.local(), null),
                        timeout,
                        attempt -> attempt.ask(attempt.groups.get(0), ViewRange.ALL, 1))
                .thenApply(reply -> new ViewReader<>(router, key, name, reply.version(), Function.identity()));
    }

    public ViewKeys keys() {
        return keys;
    }

    public CompletionStage<ViewPage<Value>> page(ViewRange range, int limit, Options options, Duration timeout) {
        return run(options, timeout, attempt -> attempt.page(range, limit, new ArrayList<>(), 1));
    }

    public CompletionStage<Long> count(ViewRange range, Options options, Duration timeout) {
        ViewRange ascending = new ViewRange(range.prefix(), range.from(), range.until(), false);
        return run(
                options,
                timeout,
                attempt -> attempt.inAllGroups(group -> attempt.count(group, ascending, 0))
                        .thenApply(counts ->
                                counts.stream().mapToLong(Long::longValue).sum()));
    }

    private <T> CompletionStage<T> run(Options options, Duration timeout, Function<Attempt, CompletionStage<T>> query) {
        Deadline deadline = Deadline.in(router.node().system(), timeout);
        CompletableFuture<T> result = new CompletableFuture<>();
        new Runnable() {
            private Duration delay = FIRST_RETRY_DELAY;
            private @Nullable Throwable lastRefusal;

            @Override
            public void run() {
                router.ask(
                                deadline.remaining(),
                                (layout, remaining) -> new Attempt(layout, options, deadline).run(query))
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
                    delay = delay.compareTo(MAX_RETRY_DELAY) < 0 ? delay.multipliedBy(2) : delay;
                    router.node().schedule(pause, this);
                } else {
                    result.completeExceptionally(
                            cause instanceof TimeoutException && lastRefusal != null ? lastRefusal : cause);
                }
            }
        }.run();
        return result;
    }

    /** The requests of a query with one layout. A split makes it start again. */
    private final class Attempt {
        private final GroupLayout layout;
        private final List<SliceRange> groups;
        private final Options options;
        private final Set<String> skipped = new ConcurrentSkipListSet<>();
        private final Set<SliceRange> groupsWithFailures = ConcurrentHashMap.newKeySet();
        private final Deadline deadline;

        Attempt(GroupLayout layout, Options options, Deadline deadline) {
            this.layout = layout;
            this.groups = layout.ranges();
            this.options = options;
            this.deadline = deadline;
        }

        <T> CompletionStage<T> run(Function<Attempt, CompletionStage<T>> query) {
            Consumer<Set<String>> onSkipped = options.onSkipped;
            return onSkipped == null
                    ? query.apply(this)
                    : query.apply(this).thenApply(result -> {
                        if (!skipped.isEmpty()) {
                            onSkipped.accept(Collections.unmodifiableSet(skipped));
                        }
                        return result;
                    });
        }

        /** Skips failed entities only after no replica has been able to serve all. */
        CompletionStage<ViewReply> ask(SliceRange group, ViewRange range, int limit) {
            if (options.onSkipped == null) {
                return send(group, range, limit, false);
            } else if (groupsWithFailures.contains(group)) {
                return send(group, range, limit, true).thenApply(reply -> {
                    skipped.addAll(reply.skipped());
                    return reply;
                });
            }
            return send(group, range, limit, false).exceptionallyCompose(failure -> {
                if (!(StageFailures.causeOf(failure) instanceof ViewUnavailable view) || view.isBuilding()) {
                    return CompletableFuture.failedFuture(failure);
                }
                groupsWithFailures.add(group);
                return ask(group, range, limit);
            });
        }

        private CompletionStage<ViewReply> send(SliceRange group, ViewRange range, int limit, boolean skipsFailed) {
            return router.node()
                    .query(
                            group.groupOf(key),
                            EntityTypeRouter.consistencyIn(layout, group.number(), options.level),
                            replyTo -> {
                                var basic = new ViewRequest<>(
                                        name,
                                        version,
                                        group.endSlice(),
                                        range.lowest(),
                                        range.end(),
                                        range.isDescending(),
                                        limit,
                                        replyTo);
                                var extended = new ExtendedViewRequest<>(basic, skipsFailed);
                                return extended.hasOptions() ? extended : basic;
                            },
                            deadline.remaining());
        }

        <T> CompletionStage<List<T>> inAllGroups(Function<SliceRange, CompletionStage<T>> request) {
            return StageResults.all(groups.stream().map(request).toList());
        }

        CompletionStage<Long> count(SliceRange group, ViewRange range, long before) {
            return ask(group, range, ViewRequest.COUNT)
                    .thenCompose(reply -> reply.stoppedAt().length == 0
                            ? completedFuture(before + reply.count())
                            : count(group, range.following(reply.stoppedAt()), before + reply.count()));
        }

        /**
         * Adds the rows up to the first position at which a group has stopped, and continues there until the page is full.
         *
         * @param factor multiplies the groups' shares. It doubles with each round, because one group may have all rows
         */
        CompletionStage<ViewPage<Value>> page(ViewRange range, int limit, List<ViewReply.Row> rows, int factor) {
            int missing = limit - rows.size();
            Comparator<byte[]> order = range.order();
            return inAllGroups(group -> ask(group, range, Math.min(missing, factor * shareOf(group, missing))))
                    .thenCompose(replies -> {
                        Optional<byte[]> stop = replies.stream()
                                .map(ViewReply::stoppedAt)
                                .filter(position -> position.length > 0)
                                .min(order);
                        replies.stream()
                                .flatMap(reply -> reply.rows().stream())
                                .filter(row -> stop.isEmpty() || order.compare(row.position(), stop.get()) <= 0)
                                .sorted(Comparator.comparing(ViewReply.Row::position, order))
                                .forEach(rows::add);
                        if (rows.size() < limit && stop.isPresent()) {
                            return page(range.following(stop.get()), limit, rows, Math.min(limit, 2 * factor));
                        }
                        return completedFuture(new ViewPage<>(
                                rows.stream().limit(limit).map(this::decode).toList(),
                                rows.size() > limit || stop.isPresent()
                                        ? Optional.of(range.cursorOf(
                                                keys, rows.get(limit - 1).position()))
                                        : Optional.empty()));
                    });
        }

        private static int shareOf(SliceRange group, int rowCount) {
            double part = (double) (group.endSlice() - group.firstSlice()) / EntityTypeKey.SLICES;
            return (int) (rowCount * part + SPARE_DEVIATIONS * Math.sqrt(rowCount * part * (1 - part))) + 3;
        }

        private ViewRow<Value> decode(ViewReply.Row row) {
            return new ViewRow<>(row.entityId(), ViewKeys.keyOf(row.position()), values.apply(row.value()));
        }
    }
}
