package org.uitto.replicated.internal.events;

import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.history.HistoryStore;
import org.uitto.history.RewritableHistory;
import org.uitto.history.RewritableHistory.PurgeMark;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.shared.SharedLog;

/**
 * The part of an {@link EventFeed} that handles erasures: it filters the pages for readers until the replica's disk is purged,
 * and performs the steps of a purge that concern the {@link EventHistory}.
 *
 * <p>A purge compacts the log early. A replica that retains no events otherwise therefore has a history too, into which each
 * purge moves the events that readers would still have found in the log.
 */
public final class HistoryPurge {
    /** Half the size up to which a rewrite joins pages, so at most their average size. */
    private static final int MIN_AVERAGE_PAGE_BYTES = 32 * 1024;

    private static final int MIN_PAGES = 64;

    /** Sets the erased entities. Precedes the {@link EventFeed.Applied} that covers them. */
    public record SetFilter(ErasedEventFilter filter) implements EventFeed.PurgeRequest {}

    /** Completes {@code done} when the history has the events up to {@code index}, even if retention is off. */
    public record Retain(long index, CompletableFuture<Void> done) implements EventFeed.PurgeRequest {}

    /** Removes the erased events from the journal. Fails unless the history is complete up to {@code index}. */
    public record Rewrite(long index, CompletableFuture<Void> done) implements EventFeed.PurgeRequest {}

    /** Requests the record of the latest purge. */
    public record GetMark(CompletableFuture<PurgeMark> found) implements EventFeed.PurgeRequest {}

    /** Stores the record of a completed purge. */
    public record SetMark(PurgeMark mark, CompletableFuture<Void> stored) implements EventFeed.PurgeRequest {}

    /** Reports that neither the log nor the history has events of the erasures up to {@code index}. */
    public record Purged(long index) implements EventFeed.PurgeRequest {}

    private final ActorSystem<?> system;
    private final ValueCodec codec;
    private final boolean isRetained;
    private final @Nullable SharedLog sharedLog;
    private ErasedEventFilter filter = ErasedEventFilter.NONE;
    private long purgedIndex;

    /** @param isRetained whether events are retained beyond the log */
    HistoryPurge(ActorSystem<?> system, ValueCodec codec, boolean isRetained, @Nullable SharedLog sharedLog) {
        this.sharedLog = sharedLog;
        this.system = system;
        this.codec = codec;
        this.isRetained = isRetained;
    }

    /** Returns {@code page} as readers may see it. */
    EventPage visible(EventPage page) {
        return filter.erasures().lastIndex() <= purgedIndex ? page : filter.apply(page, codec);
    }

    void handle(EventFeed.PurgeRequest request, EventHistory history, long appliedIndex) {
        switch (request) {
            case SetFilter update -> filter = update.filter();
            case Purged purged -> purgedIndex = purged.index();
            case Retain retain -> {
                history.applied(0, appliedIndex);
                history.await(new EventFeed.AwaitRetained(retain.index(), retain.done()));
            }
            case Rewrite rewrite -> rewrite(rewrite, history.main(), history.pending());
            case GetMark query -> history.main().request(new RewritableHistory.GetMark(query.found()), query.found());
            case SetMark update ->
                history.main().request(new RewritableHistory.SetMark(update.mark(), update.stored()), update.stored());
        }
    }

    /** Pages that are added later follow the erasures, so they need no filter. */
    private void rewrite(Rewrite request, StoredPages main, StoredPages pending) {
        if (!main.isOpen() || !pending.isIdle() || pending.lastIndex() > 0 || main.lastIndex() < request.index()) {
            request.done().completeExceptionally(new IllegalStateException("it is still being copied"));
            return;
        }
        CompletableFuture<Void> emptied = new CompletableFuture<>();
        pending.request(new HistoryStore.Purge(emptied), emptied);
        CompletableFuture<Void> rewritten = new CompletableFuture<>();
        ErasedEventFilter current = filter;
        ValueCodec ofRewrite = new ValueCodec(system);
        main.request(
                new RewritableHistory.Rewrite(
                        page -> current.apply(withoutRetiredParts(page, ofRewrite), ofRewrite), maxPages(), rewritten),
                rewritten);
        var _ = CompletableFuture.allOf(emptied, rewritten).whenComplete((_, failure) -> {
            if (failure == null) {
                request.done().complete(null);
            } else {
                request.done().completeExceptionally(failure);
            }
        });
    }

    private EventPage withoutRetiredParts(EventPage page, ValueCodec ofRewrite) {
        SharedLog log = sharedLog;
        return log == null ? page : RetainedPartPage.of(page, part -> !log.isRetired(part), ofRewrite);
    }

    /** Without retention, the history holds about as much as the log would. */
    private OptionalInt maxPages() {
        long logBytes = system.settings().config().getBytes("uitto.snapshot.retained-log-bytes");
        return isRetained
                ? OptionalInt.empty()
                : OptionalInt.of((int) Math.min(Integer.MAX_VALUE, MIN_PAGES + logBytes / MIN_AVERAGE_PAGE_BYTES));
    }
}
