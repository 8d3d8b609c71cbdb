package org.uitto.entity.internal.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.internal.columns.RowWriter;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.rebuild.RebuildClient;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.scan.ScanMessage.End;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.entity.internal.scan.ScanMessage.Open;
import org.uitto.entity.internal.scan.ScanMessage.Opened;
import org.uitto.entity.internal.scan.ScanMessage.Selection;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.Consistency;

/**
 * Streams the entities of some types from held states, without their classes. The types of one log are from one
 * moment, and so is each group of any other type. Needs protocol version 8. Thread-safe.
 */
public final class EntityScan {
    /** The proxy's search for a follower can take its whole timeout if several known nodes are down. */
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_RESUMES_WITHOUT_PROGRESS = 5;

    /** The place and the time of a held state. {@code group} is a Raft group. */
    public record Moment(String group, String node, Instant time) {}

    /**
     * Some lines of one entity type.
     *
     * @param omissionCount how many of them stand for an entity that cannot be read
     * @param progress the share of the whole scan that is done after it, from 0 to 1
     * @param shapes the columns of the rows since the last page that had some; see {@link RowWriter}
     */
    public record Page(
            String type, Moment moment, List<String> lines, int omissionCount, double progress, List<Column> shapes) {}

    private record Part(EntityTypeKey<?> key, Selection selection) {}

    /** A page, and the position after it. */
    private record Positioned(Page page, int slice, String afterId) {}

    private final Function<EntityTypeKey<?>, EntityTypeRouter> routers;
    private final List<EntityTypeKey<?>> keys;
    private final EntityNode node;
    private final RebuildClient client;

    public EntityScan(Function<EntityTypeKey<?>, EntityTypeRouter> routers, List<EntityTypeKey<?>> keys) {
        this.routers = routers;
        this.keys = List.copyOf(keys);
        EntityTypeRouter first = routers.apply(keys.getFirst());
        this.node = first.node();
        this.client = new RebuildClient(first, keys.getFirst());
    }

    /** Streams all entities. It fails if a state is released before its end. */
    public Source<Page, NotUsed> all(Format format) {
        return selected(format, "", ViewRange.ALL);
    }

    /** Like {@link #all}, for the entities that have a row in a range of a view. Each group is in the view's order. */
    public Source<Page, NotUsed> selected(Format format, String view, ViewRange range) {
        return Source.lazyCompletionStage(() -> plan(view, ViewRequest.LATEST, range))
                .mapMaterializedValue(_ -> NotUsed.getInstance())
                .flatMapConcat(logs ->
                        Source.from(logs).flatMapConcat(parts -> scan(parts, format, client.timeout, progressIn(logs))))
                .map(Positioned::page);
    }

    /**
     * Reads the records of the first type, or those with a row in a range of a view, in its order. Needs their class.
     *
     * @param view empty for all records, which are in the order of their ids
     */
    public CompletionStage<Map<String, Object>> records(String view, int version, ViewRange range, Duration timeout) {
        KryoCodec codec = KryoCodec.get(node.system());
        CompletionStage<List<ListedRecord>> all = Source.lazyCompletionStage(() -> plan(view, version, range))
                .mapConcat(logs -> logs)
                .flatMapConcat(parts -> lazily(() -> open(parts, Format.RECORDS)
                        .thenApply(opened -> new ChunkReader(
                                        node, opened, keys.getFirst().name(), ChunkReader.SHORT_SILENCE)
                                .pages(parts.size()))))
                .mapConcat(chunk -> ScanMessage.StatePage.of(chunk, codec).decode(keys.getFirst(), codec))
                .completionTimeout(timeout)
                .runWith(Sink.seq(), node.system());
        return CompletionStageConverter.direct(all)
                .thenApply(found ->
                        ListedRecord.toMap(found, view.isEmpty() ? ListedRecord.BY_ID : ListedRecord.orderOf(range)));
    }

    /** Returns the Raft groups that have the types, each of which has its own moment. */
    public CompletionStage<List<String>> logs() {
        return plan("", ViewRequest.LATEST, ViewRange.ALL)
                .thenApply(logs -> logs.stream()
                        .map(parts ->
                                node.raftGroupOf(parts.getFirst().selection().group()))
                        .toList());
    }

    /** Returns the parts of each Raft group. A count shows which log has a part. */
    private CompletionStage<List<List<Part>>> plan(String view, int version, ViewRange range) {
        return StageResults.all(keys.stream()
                        .map(key -> routers.apply(key)
                                .count(client.timeout)
                                .thenCompose(_ -> routers.apply(key).confirm(client.timeout)))
                        .toList())
                .thenApply(layouts -> {
                    Map<String, List<Part>> byLog = new LinkedHashMap<>();
                    for (int i = 0; i < keys.size(); i++) {
                        for (SliceRange slices : layouts.get(i).ranges()) {
                            String group = slices.groupOf(keys.get(i));
                            byLog.computeIfAbsent(node.raftGroupOf(group), _ -> new ArrayList<>())
                                    .add(new Part(
                                            keys.get(i),
                                            new Selection(
                                                    group,
                                                    slices.firstSlice(),
                                                    "",
                                                    slices.endSlice(),
                                                    view,
                                                    version,
                                                    range)));
                        }
                    }
                    return List.copyOf(byLog.values());
                });
    }

    private static BiFunction<Part, Integer, Double> progressIn(List<List<Part>> logs) {
        List<Part> all = logs.stream().flatMap(List::stream).toList();
        return (part, slice) -> {
            Selection own = part.selection();
            double share = (double) (slice - own.firstSlice()) / (own.endSlice() - own.firstSlice());
            return (all.indexOf(part) + share) / all.size();
        };
    }

    /**
     * Streams the entities of the first type in the order of their slices and ids. After a failure or a split it
     * continues at another moment. An entity that exists throughout appears exactly once, and no other twice.
     */
    public Source<Page, NotUsed> resuming() {
        return Source.lazySource(() -> {
                    Position position = new Position();
                    return Source.repeat(position)
                            .takeWhile(Position::isBeforeEnd)
                            .flatMapConcat(this::restOfGroup);
                })
                .mapMaterializedValue(_ -> NotUsed.getInstance());
    }

    /** The progress of a scan that resumes. Used by one stream. */
    private static final class Position {
        volatile int slice;
        volatile String afterId = "";
        final AtomicInteger failureCount = new AtomicInteger();

        boolean isBeforeEnd() {
            return slice < EntityTypeKey.SLICES;
        }

        Page advance(Positioned next) {
            slice = next.slice();
            afterId = next.afterId();
            failureCount.set(0);
            return next.page();
        }
    }

    /** Scans the rest of the group at a position, or a part of that. It fails only if no state can be held. */
    private Source<Page, ?> restOfGroup(Position position) {
        EntityTypeKey<?> key = keys.getFirst();
        return lazily(() -> !position.isBeforeEnd()
                ? completedFuture(Source.<Page>empty())
                : routers.apply(key).ask(client.timeout, (layout, _) -> {
                    SliceRange owner = layout.ranges().stream()
                            .filter(range -> range.contains(position.slice))
                            .findFirst()
                            .orElseThrow();
                    Selection rest = new Selection(
                            owner.groupOf(key),
                            position.slice,
                            position.afterId,
                            owner.endSlice(),
                            "",
                            ViewRequest.LATEST,
                            ViewRange.ALL);
                    List<Part> parts = List.of(new Part(key, rest));
                    return open(parts, Format.EXPORT)
                            .thenApply(opened -> pages(
                                            parts,
                                            opened,
                                            ChunkReader.SHORT_SILENCE,
                                            (_, slice) -> (double) slice / EntityTypeKey.SLICES)
                                    .map(position::advance)
                                    .onErrorComplete(_ ->
                                            position.failureCount.incrementAndGet() <= MAX_RESUMES_WITHOUT_PROGRESS));
                }));
    }

    private Source<Positioned, ?> scan(
            List<Part> parts, Format format, Duration maxSilence, BiFunction<Part, Integer, Double> progress) {
        return lazily(() -> open(parts, format).thenApply(opened -> pages(parts, opened, maxSilence, progress)));
    }

    /** Pekko's {@code lazyCompletionStageSource} would use the common pool. */
    private static <T, Mat> Source<T, ?> lazily(Supplier<CompletionStage<Source<T, Mat>>> source) {
        return Source.lazySource(() -> Source.completionStageSource(source.get()));
    }

    /** Holds the states on a follower, or else on the leader, where a lease read goes. */
    private CompletionStage<Opened> open(List<Part> parts, Format format) {
        return open(parts, format, true).exceptionallyCompose(_ -> open(parts, format, false));
    }

    private CompletionStage<Opened> open(List<Part> parts, Format format, boolean needsFollower) {
        List<Selection> selections = parts.stream().map(Part::selection).toList();
        return client.asOperator(token -> node.<Opened>query(
                selections.getFirst().group(),
                needsFollower ? Consistency.linearizable() : Consistency.lease(),
                replyTo -> new Open<>(selections, format, needsFollower, token, replyTo),
                needsFollower ? FOLLOWER_TIMEOUT : client.timeout));
    }

    private Source<Positioned, NotUsed> pages(
            List<Part> parts, Opened opened, Duration maxSilence, BiFunction<Part, Integer, Double> progress) {
        Moment moment = new Moment(
                node.raftGroupOf(parts.getFirst().selection().group()),
                opened.text(),
                Instant.ofEpochMilli(opened.timeMillis()));
        return new ChunkReader(node, opened, moment.group(), maxSilence)
                .pages(parts.size())
                .map(chunk -> {
                    Part part = parts.get(chunk.selection());
                    Selection selection = part.selection();
                    boolean isLast = chunk.end() == End.SELECTION;
                    int slice = isLast ? selection.endSlice() : part.key().sliceOf(chunk.text());
                    Page page = new Page(
                            part.key().name(),
                            moment,
                            linesOf(new String(chunk.bytes(), UTF_8)),
                            chunk.omissionCount(),
                            progress.apply(part, isLast || selection.view().isEmpty() ? slice : selection.firstSlice()),
                            chunk.shapes());
                    return new Positioned(page, slice, isLast ? "" : chunk.text());
                });
    }

    private static List<String> linesOf(String text) {
        List<String> lines = new ArrayList<>();
        for (int start = 0, end; (end = text.indexOf('\n', start)) >= 0; start = end + 1) {
            lines.add(text.substring(start, end));
        }
        return lines;
    }
}
