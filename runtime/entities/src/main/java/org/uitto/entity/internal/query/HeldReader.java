package org.uitto.entity.internal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.scan.ChunkReader;
import org.uitto.entity.internal.scan.ListedRecord;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.Listed;
import org.uitto.entity.internal.scan.ScanMessage.Opened;
import org.uitto.entity.internal.scan.ScanMessage.Selection;
import org.uitto.entity.internal.scan.ScanMessage.StatePage;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.internal.admin.Deadline;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.Consistency;

/** The caller's side of a {@link ScanMessage.HeldRead}, which sees one moment of a group. Thread-safe. */
public final class HeldReader {
    private final EntityTypeRouter router;
    private final EntityNode node;
    private final EntityTypeKey<?> key;

    public HeldReader(EntityTypeRouter router, EntityTypeKey<?> key) {
        this.router = router;
        this.node = router.node();
        this.key = key;
    }

    /** Reads the records that exist, in the order of the distinct {@code ids}; empty before protocol version 9. */
    public CompletionStage<Optional<Map<String, Object>>> getAll(List<String> ids, Duration timeout) {
        Map<String, Integer> places = new HashMap<>();
        ids.forEach(id -> places.put(id, places.size()));
        return read(
                timeout,
                Comparator.comparing(record -> Objects.requireNonNull(places.get(record.id()))),
                (group, deadline) -> {
                    List<String> own = ids.stream()
                            .filter(id -> group.contains(key.sliceOf(id)))
                            .toList();
                    return own.isEmpty()
                            ? completedFuture(List.of())
                            : list(
                                    group,
                                    deadline,
                                    replyTo -> new ScanMessage.GetRecords<>(group.endSlice(), own, replyTo));
                });
    }

    /** Reads all records, in the order of their ids; empty before protocol version 9. */
    public CompletionStage<Optional<Map<String, Object>>> all(Duration timeout) {
        return read(
                timeout,
                ListedRecord.BY_ID,
                (group, deadline) -> list(
                        group,
                        deadline,
                        replyTo -> new ScanMessage.ListRecords<>(
                                selection(group, "", ViewRequest.LATEST, ViewRange.ALL), false, replyTo)));
    }

    Selection selection(SliceRange group, String view, int version, ViewRange range) {
        return new Selection(group.groupOf(key), group.firstSlice(), "", group.endSlice(), view, version, range);
    }

    private CompletionStage<Optional<Map<String, Object>>> read(
            Duration timeout,
            Comparator<ListedRecord> order,
            BiFunction<SliceRange, Deadline, CompletionStage<List<ListedRecord>>> ofGroup) {
        return RetryingQuery.run(
                router,
                timeout,
                (layout, deadline) -> ifSupported(
                        layout,
                        Consistency.linearizable(),
                        deadline,
                        () -> StageResults.all(layout.ranges().stream()
                                        .map(group -> ofGroup.apply(group, deadline))
                                        .toList())
                                .thenApply(all -> ListedRecord.toMap(
                                        all.stream().flatMap(List::stream).toList(), order))));
    }

    private CompletionStage<List<ListedRecord>> list(
            SliceRange group, Deadline deadline, Function<ActorRef<Listed>, EntityCommand<?>> request) {
        return node.query(group.groupOf(key), Consistency.linearizable(), request, deadline.remaining())
                .thenCompose(reply -> recordsOf(reply, deadline));
    }

    /** Returns the records of a reply and of its further pages. */
    CompletionStage<List<ListedRecord>> recordsOf(Listed reply, Deadline deadline) {
        KryoCodec codec = KryoCodec.get(node.system());
        if (reply.rest().isEmpty()) {
            return completedFuture(reply.first().decode(key, codec));
        }
        return CompletionStageConverter.of(
                        node.system(),
                        pages(reply.rest().get(), deadline)
                                .mapConcat(chunk -> StatePage.of(chunk, codec).decode(key, codec))
                                .runWith(Sink.seq(), node.system()))
                .thenApply(rest -> {
                    List<ListedRecord> all = new ArrayList<>(reply.first().decode(key, codec));
                    all.addAll(rest);
                    return all;
                });
    }

    /** Returns the result of a {@link ScanMessage.CountRows}. */
    CompletionStage<Long> countOf(Opened scan, Deadline deadline) {
        return CompletionStageConverter.of(
                node.system(),
                pages(scan, deadline)
                        .runFold(
                                0L,
                                (sum, chunk) ->
                                        sum + ByteBuffer.wrap(chunk.bytes()).getInt(),
                                node.system()));
    }

    private Source<Chunk, NotUsed> pages(Opened scan, Deadline deadline) {
        return readerOf(scan).pages(1).completionTimeout(deadline.remaining());
    }

    private ChunkReader readerOf(Opened scan) {
        return new ChunkReader(node, scan, key.name(), ChunkReader.SHORT_SILENCE);
    }

    /** Finds out whether all groups have protocol version 9, which the router then remembers. */
    public CompletionStage<Boolean> hasNinthVersion(Duration timeout) {
        return RetryingQuery.run(
                        router,
                        timeout,
                        (layout, deadline) ->
                                ifSupported(layout, Consistency.linearizable(), deadline, () -> completedFuture(true)))
                .thenApply(Optional::isPresent);
    }

    /** Runs a read if all groups have protocol version 9. Until that is known, it asks them with a request of version 8. */
    <T> CompletionStage<Optional<T>> ifSupported(
            GroupLayout layout, Consistency level, Deadline deadline, Supplier<CompletionStage<T>> read) {
        if (router.hasNinthVersion()) {
            return read.get().thenApply(Optional::of);
        }
        return StageResults.all(layout.ranges().stream()
                        .map(group -> hasNinthVersion(
                                group, EntityTypeRouter.consistencyIn(layout, group.number(), level), deadline))
                        .toList())
                .thenCompose(replies -> {
                    if (replies.contains(false)) {
                        return completedFuture(Optional.empty());
                    }
                    router.onNinthVersion();
                    return read.get().thenApply(Optional::of);
                });
    }

    private CompletionStage<Boolean> hasNinthVersion(SliceRange group, Consistency level, Deadline deadline) {
        return node.<Opened>query(
                        group.groupOf(key),
                        level,
                        replyTo -> new ScanMessage.Open<>(List.of(), ScanMessage.Format.RECORDS, false, "", replyTo),
                        deadline.remaining())
                .thenApply(reply -> {
                    if (reply.status() == Status.FOUND) {
                        readerOf(reply).close();
                    }
                    return reply.status() == Status.CHANGED;
                });
    }
}
