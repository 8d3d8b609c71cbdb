package org.uitto.entity.internal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.uitto.entity.internal.view.ExtendedViewRequest.NOT_DISTINCT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.scan.ListedRecord;
import org.uitto.entity.internal.scan.ScanMessage.CountRows;
import org.uitto.entity.internal.scan.ScanMessage.ListRecords;
import org.uitto.entity.internal.scan.ScanMessage.Listed;
import org.uitto.entity.internal.scan.ScanMessage.Opened;
import org.uitto.entity.internal.scan.ScanMessage.Selection;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.QueryPart;
import org.uitto.entity.internal.view.ViewCursor;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.internal.admin.Deadline;
import org.uitto.replicated.ReplicationException.ViewUnavailable;

/** The requests of one query to the groups of one layout. A split makes the query start again. Thread-safe. */
final class ViewAttempt {
    /** A group is asked for its expected share of a page and this many standard deviations, so that a second round is rare. */
    private static final int SPARE_DEVIATIONS = 3;

    /** Reading this many rows to skip them costs less than further rounds of counting. */
    private static final int MAX_DISCARDED_ROWS = 40;

    private static final Duration MAX_SEARCH_TIME = Duration.ofSeconds(1);
    private static final byte[] NO_POSITION = {};

    /**
     * The merged rows of all groups.
     *
     * @param rows those of {@code all} that are neither skipped nor before the cursor. They may exceed the limit
     * @param stoppedAt the position up to which {@code all} is complete; empty for the end of the range
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Found(List<ViewReply.Row> all, List<ViewReply.Row> rows, byte[] stoppedAt) {}

    /**
     * The rows of one group.
     *
     * @param isRepeatable whether a higher limit gives more rows of a page. Before Uitto 0.8, a replica stops at 48,000 bytes
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Share(List<ViewReply.Row> rows, byte[] stoppedAt, boolean isRepeatable) {}

    /** The result that a request asks for; see {@link ExtendedViewRequest}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Wanted(int limit, byte[] through, int maxCount, int distinctOffset) {
        static Wanted rows(int limit, int distinctOffset) {
            return new Wanted(limit, NO_POSITION, 0, distinctOffset);
        }

        static Wanted count(byte[] through, int maxCount) {
            return new Wanted(ViewRequest.COUNT, through, maxCount, NOT_DISTINCT);
        }
    }

    /** Creates a request for one group. */
    private interface Request<Reply> {
        EntityCommand<?> create(boolean skipsFailed, ActorRef<Reply> replyTo);
    }

    private final EntityNode node;
    private final HeldReader held;
    private final EntityTypeKey<?> key;
    private final String name;
    private final int version;
    private final GroupLayout layout;
    private final List<SliceRange> groups;
    private final ViewReader.Options options;
    private final Deadline deadline;
    private final Set<String> skipped = new ConcurrentSkipListSet<>();
    private final Set<SliceRange> groupsWithFailures = ConcurrentHashMap.newKeySet();

    ViewAttempt(
            EntityTypeRouter router,
            EntityTypeKey<?> key,
            String name,
            int version,
            GroupLayout layout,
            ViewReader.Options options,
            Deadline deadline) {
        this.node = router.node();
        this.held = new HeldReader(router, key);
        this.key = key;
        this.name = name;
        this.version = version;
        this.layout = layout;
        this.groups = layout.ranges();
        this.options = options;
        this.deadline = deadline;
    }

    /** Runs a query, and reports the failed entities that it has skipped. */
    <T> CompletionStage<T> run(Function<ViewAttempt, CompletionStage<T>> query) {
        Consumer<Set<String>> onSkipped = options.onSkipped();
        return onSkipped == null
                ? query.apply(this)
                : query.apply(this).thenApply(result -> {
                    if (!skipped.isEmpty()) {
                        onSkipped.accept(Collections.unmodifiableSet(skipped));
                    }
                    return result;
                });
    }

    CompletionStage<ViewReply> firstRow() {
        return ask(groups.getFirst(), ViewRange.ALL, Wanted.rows(1, NOT_DISTINCT));
    }

    CompletionStage<Long> count(ViewRange range) {
        return sumOf(group -> countAtOnce(group, range, partial -> countMany(group, range, partial)));
    }

    private CompletionStage<Long> countAtOnce(
            SliceRange group, ViewRange range, Function<ViewReply, CompletionStage<Long>> ifPartial) {
        return ask(group, range, Wanted.count(NO_POSITION, 0))
                .thenCompose(reply ->
                        reply.stoppedAt().length == 0 ? completedFuture((long) reply.count()) : ifPartial.apply(reply));
    }

    /**
     * Counts rows that are too many for one reply. A sum of replies mixes moments, but fills the disk store's cache, after
     * which one reply usually suffices. Merged prefixes have no cache.
     */
    private CompletionStage<Long> countMany(SliceRange group, ViewRange range, ViewReply partial) {
        Supplier<CompletionStage<Long>> inParts =
                () -> countIn(group, range.following(partial.stoppedAt()), NO_POSITION, partial.count());
        return held.ifSupported(
                        layout,
                        options.level(),
                        deadline,
                        () -> range.isMerged()
                                ? countHeld(group, range)
                                : inParts.get()
                                        .thenCompose(_ -> countAtOnce(group, range, _ -> countHeld(group, range))))
                .thenCompose(count -> count.isPresent() ? completedFuture(count.get()) : inParts.get());
    }

    private CompletionStage<Long> countHeld(SliceRange group, ViewRange range) {
        Selection rows = held.selection(group, name, version, range);
        return this.<Opened>ask(
                        group, (skipsFailed, replyTo) -> new CountRows<>(rows, skipsFailed, replyTo), _ -> List.of())
                .thenCompose(scan -> held.countOf(scan, deadline));
    }

    /** Reads the records of the rows after {@code skipCount}, in any order; empty before protocol version 9. */
    CompletionStage<Optional<List<ListedRecord>>> records(ViewRange range, int skipCount) {
        return held.ifSupported(
                layout,
                options.level(),
                deadline,
                () -> (skipCount == 0 ? recordsIn(range) : recordsAfter(range, skipCount))
                        .thenCompose(found -> checked(
                                range,
                                found.stream().map(ListedRecord::position).findFirst(),
                                found)));
    }

    private CompletionStage<List<ListedRecord>> recordsAfter(ViewRange range, int skipCount) {
        return page(range, skipCount - 1, 1)
                .thenCompose(lastSkipped -> lastSkipped.rows.isEmpty()
                        ? completedFuture(List.of())
                        : recordsIn(range.following(lastSkipped.rows.getFirst().position())));
    }

    private CompletionStage<List<ListedRecord>> recordsIn(ViewRange range) {
        return inAllGroups(group -> this.<Listed>ask(
                                group,
                                (skipsFailed, replyTo) -> new ListRecords<>(
                                        held.selection(group, name, version, range), skipsFailed, replyTo),
                                reply -> reply.first().values().skipped())
                        .thenCompose(reply -> held.recordsOf(reply, deadline)))
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }

    private CompletionStage<Long> countIn(SliceRange group, ViewRange range, byte[] through, long before) {
        return ask(group, range, Wanted.count(through, 0))
                .thenCompose(reply -> reply.stoppedAt().length == 0
                        ? completedFuture(before + reply.count())
                        : countIn(group, range.following(reply.stoppedAt()), through, before + reply.count()));
    }

    /**
     * Skips rows without transferring them. Each group counts up to its share of them, so the first position at which one stops is not too
     * far. The others then count up to that position, and the next round starts there.
     */
    CompletionStage<Found> page(ViewRange range, int skipCount, int limit) {
        if (skipCount <= Math.max(MAX_DISCARDED_ROWS, groups.size())) {
            return collect(range, Wanted.rows(skipCount + limit, NOT_DISTINCT), List::copyOf, 1)
                    .thenApply(found -> new Found(
                            found.all, found.rows.stream().skip(skipCount).toList(), found.stoppedAt));
        }
        int shared = skipCount - groups.size();
        return inAllGroups(group -> ask(group, range, Wanted.count(NO_POSITION, 1 + (int) (shared * partOf(group)))))
                .thenCompose(replies -> firstStop(range, replies.stream().map(ViewReply::stoppedAt))
                        .map(stop -> countThrough(stop, range, replies)
                                .thenCompose(count ->
                                        page(range.following(stop), (int) Math.max(0, skipCount - count), limit)))
                        .orElseGet(() -> completedFuture(new Found(List.of(), List.of(), NO_POSITION))));
    }

    CompletionStage<Found> page(ViewCursor cursor, int limit) {
        return collect(cursor.rest(), Wanted.rows(limit, NOT_DISTINCT), cursor::select, 1);
    }

    private CompletionStage<Long> countThrough(byte[] stop, ViewRange range, List<ViewReply> counts) {
        return sumOf(group -> {
            ViewReply known = counts.get(groups.indexOf(group));
            return known.count() == 0 || Arrays.equals(known.stoppedAt(), stop)
                    ? completedFuture((long) known.count())
                    : countIn(group, range, stop, 0);
        });
    }

    /** Any group may have all values, so each is asked for all. */
    CompletionStage<Found> distinct(ViewRange range, int limit) {
        return collect(range, Wanted.rows(limit, range.prefix().length), List::copyOf, limit);
    }

    /**
     * Returns {@code result} unless the query has a part of the wrong kind. A group with all slices has checked that itself.
     *
     * @param found the position of a row that the query has found
     */
    <T> CompletionStage<T> checked(ViewRange range, Optional<byte[]> found, T result) {
        if (groups.size() == 1) {
            return completedFuture(result);
        }
        return StageResults.all(QueryPart.allOf(range).stream()
                        .filter(part -> found.isEmpty() || !part.isConfirmedBy(range.unmerged(found.get())))
                        .map(this::check)
                        .toList())
                .thenApply(_ -> result);
    }

    private CompletionStage<QueryPart> check(QueryPart part) {
        ViewRange rows = QueryPart.rowsAfter(part.preceding());
        return firstPositions(rows)
                .thenCompose(first -> first.isEmpty() || first.stream().anyMatch(part::isConfirmedBy)
                        ? completedFuture(part)
                        : firstPositions(rows.withDirection(true)).thenApply(last -> {
                            part.requireFits(
                                    name,
                                    Stream.concat(first.stream(), last.stream()).toList());
                            return part;
                        }));
    }

    private CompletionStage<List<byte[]>> firstPositions(ViewRange range) {
        return page(range, 0, 1)
                .thenApply(found -> found.all.stream()
                        .map(row -> range.unmerged(row.position()))
                        .toList());
    }

    /**
     * Merges the rows up to the first position at which a group has stopped, and asks for more until there are enough.
     *
     * @param select returns the rows that count
     * @param factor multiplies the groups' shares. It doubles with each round, because one group may have all rows
     */
    private CompletionStage<Found> collect(
            ViewRange range, Wanted all, UnaryOperator<List<ViewReply.Row>> select, int factor) {
        return inAllGroups(group -> read(group, range, all, Math.min(all.limit, factor * shareOf(group, all.limit))))
                .thenCompose(shares -> merge(range, all, select, shares, factor));
    }

    private CompletionStage<Found> merge(
            ViewRange range, Wanted all, UnaryOperator<List<ViewReply.Row>> select, List<Share> shares, int factor) {
        Comparator<byte[]> order = range.order();
        Optional<byte[]> stop = firstStop(range, shares.stream().map(Share::stoppedAt));
        Predicate<ViewReply.Row> isComplete = row -> stop.isEmpty() || order.compare(row.position(), stop.get()) <= 0;
        List<ViewReply.Row> rows = new ArrayList<>();
        shares.stream()
                .flatMap(share -> share.rows.stream())
                .filter(isComplete)
                .sorted(Comparator.comparing(ViewReply.Row::position, order))
                .forEachOrdered(row -> addIfNew(row, rows));
        List<ViewReply.Row> selected = select.apply(rows);
        int missing = all.limit - selected.size();
        if (missing <= 0 || stop.isEmpty()) {
            return completedFuture(new Found(rows, selected, stop.orElse(NO_POSITION)));
        }
        int nextFactor = Math.min(all.limit, 2 * factor);
        return inAllGroups(group -> {
                    Share share = shares.get(groups.indexOf(group));
                    int spare = (int)
                            share.rows.stream().filter(isComplete.negate()).count();
                    return share.stoppedAt.length == 0 || spare >= missing
                            ? completedFuture(share)
                            : extend(
                                    share,
                                    group,
                                    range,
                                    all,
                                    Math.min(missing - spare, nextFactor * shareOf(group, missing)));
                })
                .thenCompose(extended -> merge(range, all, select, extended, nextFactor));
    }

    /** Reads the rows of a page again from its start, so that they are from one state of the group. */
    private CompletionStage<Share> extend(Share share, SliceRange group, ViewRange range, Wanted all, int moreRows) {
        if (share.isRepeatable && share.rows.size() + moreRows <= ViewRequest.MAX_ROWS) {
            return read(group, range, all, share.rows.size() + moreRows);
        }
        return read(group, range.following(share.stoppedAt), all, moreRows)
                .thenApply(next -> new Share(
                        Stream.concat(share.rows.stream(), next.rows.stream()).toList(), next.stoppedAt, false));
    }

    private CompletionStage<Share> read(SliceRange group, ViewRange range, Wanted all, int limit) {
        return ask(group, range, Wanted.rows(limit, all.distinctOffset))
                .thenApply(reply -> new Share(
                        reply.rows(), reply.stoppedAt(), all.distinctOffset == NOT_DISTINCT && reply.count() >= limit));
    }

    /** Several groups may return the same distinct value. */
    private static void addIfNew(ViewReply.Row row, List<ViewReply.Row> rows) {
        if (rows.isEmpty() || !Arrays.equals(row.position(), rows.getLast().position())) {
            rows.add(row);
        }
    }

    private static Optional<byte[]> firstStop(ViewRange range, Stream<byte[]> stops) {
        return stops.filter(position -> position.length > 0).min(range.order());
    }

    private static double partOf(SliceRange group) {
        return (double) (group.endSlice() - group.firstSlice()) / EntityTypeKey.SLICES;
    }

    private static int shareOf(SliceRange group, int rowCount) {
        double part = partOf(group);
        return (int) (rowCount * part + SPARE_DEVIATIONS * Math.sqrt(rowCount * part * (1 - part))) + 3;
    }

    private <T> CompletionStage<List<T>> inAllGroups(Function<SliceRange, CompletionStage<T>> request) {
        return StageResults.all(groups.stream().map(request).toList());
    }

    private CompletionStage<Long> sumOf(Function<SliceRange, CompletionStage<Long>> count) {
        return inAllGroups(count)
                .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum());
    }

    private CompletionStage<ViewReply> ask(SliceRange group, ViewRange range, Wanted wanted) {
        Request<ViewReply> request = (skipsFailed, replyTo) -> {
            var basic = new ViewRequest<>(
                    name,
                    version,
                    group.endSlice(),
                    range.lowest(),
                    range.end(),
                    range.isDescending(),
                    wanted.limit,
                    replyTo);
            var extended = new ExtendedViewRequest<>(
                    basic,
                    skipsFailed,
                    range.merged(),
                    range.after(),
                    wanted.through,
                    wanted.maxCount,
                    wanted.distinctOffset);
            return extended.hasOptions() ? extended : basic;
        };
        return ask(group, request, ViewReply::skipped);
    }

    /** Skips failed entities only after no replica has been able to serve all. */
    private <Reply> CompletionStage<Reply> ask(
            SliceRange group, Request<Reply> request, Function<Reply, List<String>> skippedIn) {
        if (options.onSkipped() == null) {
            return send(group, request, false);
        }
        CompletionStage<Reply> reply =
                groupsWithFailures.contains(group) ? send(group, request, true) : preferComplete(group, request);
        return reply.thenApply(found -> {
            List<String> ids = skippedIn.apply(found);
            if (!ids.isEmpty()) {
                groupsWithFailures.add(group);
                skipped.addAll(ids);
            }
            return found;
        });
    }

    /** Searches for a replica without failed entities. Each address that does not reply prolongs that, so the query soon accepts a partial result too. */
    private <Reply> CompletionStage<Reply> preferComplete(SliceRange group, Request<Reply> request) {
        CompletableFuture<Reply> reply = send(group, request, false)
                .exceptionallyCompose(
                        failure -> StageFailures.causeOf(failure) instanceof ViewUnavailable view && !view.isBuilding()
                                ? send(group, request, true)
                                : CompletableFuture.failedFuture(failure))
                .toCompletableFuture();
        node.schedule(
                Collections.min(List.of(MAX_SEARCH_TIME, deadline.remaining().dividedBy(4))), () -> {
                    if (!reply.isDone()) {
                        send(group, request, true).thenAccept(reply::complete);
                    }
                });
        return reply;
    }

    private <Reply> CompletionStage<Reply> send(SliceRange group, Request<Reply> request, boolean skipsFailed) {
        return node.query(
                group.groupOf(key),
                EntityTypeRouter.consistencyIn(layout, group.number(), options.level()),
                replyTo -> request.create(skipsFailed, replyTo),
                deadline.remaining());
    }
}
