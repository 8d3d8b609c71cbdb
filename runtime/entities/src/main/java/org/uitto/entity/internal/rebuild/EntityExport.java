package org.uitto.entity.internal.rebuild;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.rebuild.RebuildCommand.Chunk;
import org.uitto.entity.internal.rebuild.RebuildCommand.EventRange;
import org.uitto.entity.internal.rebuild.RebuildCommand.Rows;
import org.uitto.entity.internal.rebuild.RebuildCommand.States;
import org.uitto.entity.internal.routing.EntityIdPager;
import org.uitto.entity.internal.routing.EntityIdSource;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.kryo.StoredValue;

/**
 * Scans the ids, the states or the events of an entity type, without its classes. The client holds the position of a scan, which therefore
 * survives leader changes and splits. A stream fails if a group is unavailable. Thread-safe.
 */
public final class EntityExport {
    /** Keeps a list of ids within one message. */
    private static final long ID_LIST_CHARS = 30_000;

    private static final long CHARS_PER_ID = 30;

    private static final int ROW_REQUESTS_IN_FLIGHT = 4;

    /** The events of a group up to a log index, inclusive. */
    private record Log(String group, long lastIndex) {}

    private final EntityTypeRouter router;
    private final EntityTypeKey<?> key;
    private final RebuildClient client;

    public EntityExport(EntityTypeRouter router, EntityTypeKey<?> key) {
        this.router = router;
        this.key = key;
        this.client = new RebuildClient(router, key);
    }

    /** Fails if the nodes require an operator's certificate, and this system has none. */
    public CompletionStage<?> login() {
        return client.login();
    }

    public CompletionStage<Integer> count() {
        return router.count(client.timeout);
    }

    /** Streams the ids, as they are. An entity that exists throughout appears exactly once, and no other twice. */
    public Source<ExportPage, NotUsed> ids() {
        return EntityIdSource.of(
                        Optional.empty(),
                        (after, limit) -> router.ask(
                                client.timeout,
                                (layout, remaining) ->
                                        new EntityIdPager(router.node(), key, layout, remaining).page(after, limit)))
                .groupedWeighted(ID_LIST_CHARS, id -> CHARS_PER_ID + id.length())
                .map(ids -> new ExportPage(ids, 0, progressAt(ids.getLast())));
    }

    private double progressAt(String entityId) {
        return (double) key.sliceOf(entityId) / EntityTypeKey.SLICES;
    }

    /** Streams one JSON object for each of the {@link #ids} that still exists. */
    public Source<ExportPage, NotUsed> states() {
        return statesOf(ids().map(ExportPage::lines));
    }

    /** Streams one JSON object for each of {@code entityIds} that exists, in the order of their slices. */
    public Source<ExportPage, NotUsed> states(Collection<String> entityIds) {
        return statesOf(Source.single(entityIds.stream()
                .distinct()
                .sorted(Comparator.comparingInt(key::sliceOf))
                .toList()));
    }

    private Source<ExportPage, NotUsed> statesOf(Source<List<String>, NotUsed> lists) {
        // The disk store loads all entities of a request, so a request names at most twice as many as the last reply
        // had room for.
        AtomicInteger limit = new AtomicInteger(1);
        return lists.flatMapConcat(ids -> pages(0, ids.size() - 1, position -> {
            int from = position.intValue();
            List<String> some = List.copyOf(ids.subList(from, Math.min(ids.size(), from + limit.get())));
            return client.export(layout -> client.ownerOf(layout, key.sliceOf(some.getFirst())), new States(some))
                    .thenApply(page -> {
                        int count = (int) page.next();
                        limit.updateAndGet(last -> count == some.size() ? Math.max(last, 2 * count) : 2 * count);
                        return Pair.create(position + count, pageOf(page, progressAt(some.get(count - 1))));
                    });
        }));
    }

    /** Returns the line of one entity in {@link #states}; empty if it does not exist. */
    public CompletionStage<Optional<String>> state(String entityId) {
        return client.export(layout -> client.ownerOf(layout, key.sliceOf(entityId)), new States(List.of(entityId)))
                .thenApply(page -> page.text().lines().findFirst());
    }

    /** Returns a serialized value as the JSON of a row of {@link #rows}. */
    public CompletionStage<String> value(byte[] storedValue) {
        Rows row = new Rows(List.of(""), List.of(Key.of("").toBytes()), List.of(storedValue));
        return client.export(_ -> key.group(), row)
                .thenApply(page -> page.text().strip());
    }

    /** Streams one JSON object for each row of a view, which a node writes with the application's classes. The pages have no progress. */
    public Source<ExportPage, ?> rows(Source<ViewRow<StoredValue>, ?> rows) {
        return rows.map(row ->
                        new ViewRow<>(row.entityId(), row.key(), row.value().toBytes()))
                .groupedWeighted(
                        ID_LIST_CHARS,
                        row -> CHARS_PER_ID
                                + row.entityId().length()
                                + row.key().toBytes().length
                                + row.value().length)
                .map(some -> new Rows(
                        some.stream().map(ViewRow::entityId).toList(),
                        some.stream().map(row -> row.key().toBytes()).toList(),
                        some.stream().map(ViewRow::value).toList()))
                .mapAsync(ROW_REQUESTS_IN_FLIGHT, some -> client.export(_ -> key.group(), some))
                .map(page -> pageOf(page, 0));
    }

    /**
     * Streams one JSON object for each event that is committed at the start. A group has a higher number than the one that it was split from, so
     * each entity's events are in order. The groups' commit indexes are read in reverse, so that a parent's follows the cut if its child has events.
     */
    public Source<ExportPage, NotUsed> events() {
        return Source.lazyCompletionStage(() -> router.confirm(client.timeout))
                .mapConcat(layout -> layout.everOwned(0, EntityTypeKey.SLICES - 1).stream()
                        .sorted(Comparator.reverseOrder())
                        .map(number -> GroupLayout.nameOf(key, number))
                        .toList())
                .mapAsync(
                        1,
                        group -> router.node()
                                .eventPages(group)
                                .committedIndex()
                                .thenApply(index -> new Log(group, index)))
                .grouped(Integer.MAX_VALUE)
                .flatMapConcat(this::eventsInReverse);
    }

    private Source<ExportPage, NotUsed> eventsInReverse(List<Log> logs) {
        long[] entriesFrom = new long[logs.size() + 1];
        for (int i = logs.size() - 1; i >= 0; i--) {
            entriesFrom[i] = entriesFrom[i + 1] + logs.get(i).lastIndex();
        }
        return Source.range(logs.size() - 1, 0, -1).flatMapConcat(i -> {
            Log log = logs.get(i);
            return pages(
                    1,
                    log.lastIndex(),
                    index -> client.export(_ -> log.group(), new EventRange(index, log.lastIndex()))
                            .thenApply(page -> Pair.create(
                                    page.next(),
                                    pageOf(page, (entriesFrom[i + 1] + page.next() - 1.0) / entriesFrom[0]))));
        });
    }

    /** @param read returns the page at a position, and the position after it */
    private static Source<ExportPage, NotUsed> pages(
            long first, long last, Function<Long, CompletionStage<Pair<Long, ExportPage>>> read) {
        return Source.<Long, ExportPage>unfoldAsync(
                first,
                position -> position > last
                        ? completedFuture(Optional.empty())
                        : read.apply(position).thenApply(Optional::of));
    }

    private static ExportPage pageOf(Chunk page, double progress) {
        return new ExportPage(page.text().lines().toList(), page.omissionCount(), progress);
    }
}
