package org.uitto.entity.internal.rebuild;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.RebuildReport;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.rebuild.RebuildCommand.Listing;
import org.uitto.entity.internal.rebuild.RebuildCommand.Reply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;

/** One pass over the entities of a type, a page of ids at a time, in the order of slices and ids. Its steps run one after the other. */
public final class RebuildRun {
    private static final int MAX_NAMED_REFUSALS = 1_000;

    private final RebuildClient client;
    private final EntityTypeKey<?> key;
    private final boolean writes;
    private final Consumer<RebuildReport> listener;
    private final CompletableFuture<RebuildReport> result = new CompletableFuture<>();
    private final Map<Status, Long> counts = new EnumMap<>(Status.class);
    private final Map<String, String> firstRefusals = new HashMap<>();
    private Optional<String> lastId = Optional.empty();
    private int endSlice = EntityTypeKey.SLICES;

    public RebuildRun(RebuildClient client, EntityTypeKey<?> key, boolean writes, Consumer<RebuildReport> listener) {
        this.client = client;
        this.key = key;
        this.writes = writes;
        this.listener = listener;
    }

    public CompletionStage<RebuildReport> one(String entityId) {
        process(completedFuture(
                new Listing(new EntityPage(List.of(entityId), Optional.empty()), EntityTypeKey.SLICES)));
        return result;
    }

    public CompletionStage<RebuildReport> all(Optional<String> after) {
        lastId = after;
        process(client.list(after.map(key::sliceOf).orElse(0), after));
        return result;
    }

    CompletionStage<RebuildReport> slices(SliceRange range) {
        endSlice = range.endSlice();
        process(client.list(range.firstSlice(), Optional.empty()));
        return result;
    }

    private void process(CompletionStage<Listing> next) {
        next.thenCompose(listing -> StageResults.byKey(listing.page().entityIds(), id -> client.rebuild(id, writes))
                        .thenAccept(replies -> onPage(listing, replies)))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(StageFailures.causeOf(failure));
                    }
                });
    }

    private void onPage(Listing listing, Map<String, Reply> replies) {
        Map<String, String> refusals = new LinkedHashMap<>();
        replies.forEach((id, reply) -> {
            lastId = Optional.of(id);
            counts.merge(reply.status(), 1L, Long::sum);
            if (reply.status() == Status.REFUSED) {
                refusals.put(id, reply.text());
                if (firstRefusals.size() < MAX_NAMED_REFUSALS) {
                    firstRefusals.put(id, reply.text());
                }
            }
        });
        int slice = listing.page().next().map(key::sliceOf).orElse(listing.endSlice());
        listener.accept(report(refusals, slice));
        if (slice >= endSlice) {
            result.complete(report(firstRefusals, slice));
        } else if (!result.isDone()) {
            process(client.list(slice, listing.page().next()));
        }
    }

    private RebuildReport report(Map<String, String> refusals, int slice) {
        return new RebuildReport(
                counts.getOrDefault(Status.CHANGED, 0L) + counts.getOrDefault(Status.REMOVED, 0L),
                counts.getOrDefault(Status.REMOVED, 0L),
                counts.getOrDefault(Status.UNCHANGED, 0L),
                counts.getOrDefault(Status.REFUSED, 0L),
                refusals,
                100 * slice / EntityTypeKey.SLICES,
                lastId);
    }
}
