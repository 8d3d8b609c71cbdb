package org.uitto.replicated.internal.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.history.HistoryNotice;
import org.uitto.history.HistoryNotice.Added;
import org.uitto.history.HistoryNotice.Opened;
import org.uitto.history.HistoryStore;
import org.uitto.history.HistoryStore.HistorySetup;
import org.uitto.replicated.internal.events.EventFeed.AwaitRetained;
import org.uitto.replicated.internal.events.EventFeed.HistoryTask;
import org.uitto.replicated.internal.events.EventFeed.Input;

/**
 * Copies committed events from the log to a {@link HistoryStore}, page by page, and delays log compaction until they
 * are copied. Events that were compacted while this replica was absent are fetched from other replicas. Runs entirely
 * inside {@link EventFeed}.
 */
final class EventHistory {
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

    /** A new member first knows only the members of its snapshot, which may have been replaced by nodes without events. */
    private static final int GAP_CONFIRMATIONS = 10;

    /**
     * The time for which events accumulate in the log before they are copied. Copying them one by one would take several times
     * the space, because each page includes its schemas.
     */
    private static final Duration COPY_DELAY = Duration.ofMinutes(1);

    /** Reads pages from the log. */
    interface Log {
        /**
         * Passes {@code reader} a page of applied entries that starts at {@code index}, or at the first entry that the
         * log still has.
         */
        void read(long index, Consumer<EventPage> reader);
    }

    private final ActorContext<Input> context;
    private final TimerScheduler<Input> timers;
    private final EventRetention retention;
    private final LongSupplier clock;
    private final Log log;
    private final ActorRef<HistoryNotice> notices;
    private final List<AwaitRetained> awaited = new ArrayList<>();
    private org.apache.pekko.actor.@Nullable ActorRef store;

    private long appliedIndex;

    /** The index up to which events are due for copying. */
    private long dueIndex;

    /** The index up to which all events are durable in the store. */
    private long retainedIndex;

    /** The last index of the last page in the store. There are no events between it and {@link #retainedIndex}. */
    private long pagesEndIndex;

    private boolean isBusy = true; // Until the store is open.
    private int generation; // Results that were requested before the store was reopened are discarded.

    /** Whether other replicas have the next events, and this replica's log does not. */
    private boolean isBehind;

    private int gapReportCount;

    EventHistory(
            ActorContext<Input> context,
            TimerScheduler<Input> timers,
            EventRetention retention,
            LongSupplier clock,
            Log log) {
        this.context = context;
        this.timers = timers;
        this.retention = retention;
        this.clock = clock;
        this.log = log;
        this.notices = context.messageAdapter(HistoryNotice.class, notice -> new HistoryTask(() -> onNotice(notice)));
        open();
    }

    private void open() {
        HistorySetup setup = new HistorySetup(retention.persistenceId(), retention.keep(), clock);
        org.apache.pekko.actor.ActorRef opened = Adapter.actorOf(context, HistoryStore.props(setup, notices));
        context.watchWith(Adapter.toTyped(opened), new HistoryTask(this::onStoreTerminated));
        store = opened;
        generation++;
    }

    private <T> Consumer<T> unlessReopened(Consumer<T> reader) {
        int requestedIn = generation;
        return result -> {
            if (requestedIn == generation) {
                reader.accept(result);
            }
        };
    }

    /** Compaction must not wait for a failed journal. Events that are lost here can be fetched from other replicas. */
    private void onStoreTerminated() {
        context.getLog()
                .error(
                        "Event retention for {} is interrupted because its journal failed. Retrying in {} s.",
                        retention.persistenceId(),
                        REOPEN_DELAY.toSeconds());
        store = null;
        isBusy = true;
        awaited.forEach(each -> each.done().complete(null));
        awaited.clear();
        timers.startSingleTimer("open", new HistoryTask(this::open), REOPEN_DELAY);
    }

    private void onNotice(HistoryNotice notice) {
        if (notice instanceof Opened opened) {
            pagesEndIndex = opened.lastIndex();
        } else if (notice instanceof Added added) {
            pagesEndIndex = added.lastIndex();
        }
        retainedIndex = pagesEndIndex;
        isBusy = false;
        release();
        copyNext();
    }

    /**
     * Records that more entries are applied.
     *
     * @param restoredIndex the index of the last snapshot that replaced the state; the events before it are fetched
     *     without delay
     */
    void applied(long restoredIndex, long lastIndex) {
        appliedIndex = lastIndex;
        if (restoredIndex > dueIndex) {
            onCopyDue();
        } else if (!timers.isTimerActive("gathered")) {
            boolean isFirst = dueIndex == 0; // The store may lack many events that other replicas have.
            timers.startSingleTimer("gathered", new HistoryTask(this::onCopyDue), isFirst ? Duration.ZERO : COPY_DELAY);
        }
    }

    private void onCopyDue() {
        dueIndex = appliedIndex;
        copyNext();
    }

    /** Completes {@code request} once the log up to its index is no longer needed. */
    void await(AwaitRetained request) {
        awaited.add(request);
        release();
        copyNext();
    }

    private void release() {
        awaited.removeIf(each -> {
            boolean isRetained = store == null || isBehind || each.index() <= pagesEndIndex;
            return isRetained && each.done().complete(null);
        });
    }

    private void copyNext() {
        if (isBusy) {
            return;
        } else if (retainedIndex < (awaited.isEmpty() ? dueIndex : appliedIndex)) {
            isBusy = true;
            log.read(retainedIndex + 1, unlessReopened(this::onPage));
        } else if (!awaited.isEmpty()
                && pagesEndIndex < retainedIndex) { // An empty page records that this range has no gap.
            add(new EventPage(
                    pagesEndIndex + 1, retainedIndex, 0, EventPage.empty(1).events()));
        }
    }

    private void onPage(EventPage page) {
        boolean isMissing = page.firstIndex() > retainedIndex + 1;
        if (isMissing && retention.others().isPresent()) {
            Consumer<Optional<EventPage>> reader = unlessReopened(found -> onRemotePage(found, page));
            context.pipeToSelf(
                    retention.others().get().from(retainedIndex + 1),
                    (found, failure) -> new HistoryTask(() -> reader.accept(Optional.ofNullable(found))));
        } else {
            isBehind = false;
            storePage(page, isMissing);
        }
    }

    /**
     * A gap in the store is permanent, so this node retries: {@link #GAP_CONFIRMATIONS} times if the replicas that
     * reply lack the events too, and until its own log has to be compacted if none replies.
     */
    private void onRemotePage(Optional<EventPage> found, EventPage ownNext) {
        Optional<EventPage> older = found.filter(page -> page.firstIndex() < ownNext.firstIndex());
        boolean isGapUnconfirmed = found.isPresent() && older.isEmpty() && ++gapReportCount < GAP_CONFIRMATIONS;
        if (isGapUnconfirmed || (found.isEmpty() && awaited.isEmpty())) {
            isBusy = false;
            isBehind = false;
            timers.startSingleTimer("retry", new HistoryTask(this::copyNext), RETRY_DELAY);
            return;
        }
        gapReportCount = 0;
        // Later events come from the own log: it may continue with a history that this replica has yet to apply.
        EventPage next = older.map(page -> page.upTo(ownNext.firstIndex() - 1)).orElse(ownNext);
        boolean isMissing = next.firstIndex() > retainedIndex + 1;
        isBehind = !isMissing && next.lastIndex() > retainedIndex && next.lastIndex() + 1 < ownNext.firstIndex();
        release();
        if (older.isPresent() && !isMissing && next.events().isEmpty() && next.lastIndex() > retainedIndex) {
            add(next.from(pagesEndIndex + 1)); // The own log lacks this range, so readers would otherwise see a gap.
        } else {
            storePage(next, isMissing);
        }
    }

    private void storePage(EventPage page, boolean isMissing) {
        isBusy = false;
        if (isMissing) {
            context.getLog()
                    .warn(
                            "The events from index {} to {} of {} are lost: no reachable node has them",
                            retainedIndex + 1,
                            page.firstIndex() - 1,
                            retention.persistenceId());
        }
        if (!page.events().isEmpty()) {
            add(isMissing ? page : page.from(pagesEndIndex + 1));
        } else {
            retainedIndex = Math.max(retainedIndex, page.lastIndex());
            if (isMissing) {
                pagesEndIndex = retainedIndex;
            }
            copyNext();
        }
    }

    private void add(EventPage page) {
        isBusy = true;
        if (store != null) {
            store.tell(new HistoryStore.Add(page), org.apache.pekko.actor.ActorRef.noSender());
        }
    }

    /**
     * Passes {@code reader} the retained page at {@code index}, or empty if there is none. Does not call it while the
     * journal is unavailable, because the result is unknown then.
     */
    void find(long index, Consumer<Optional<EventPage>> reader) {
        if (store != null) {
            CompletableFuture<Optional<EventPage>> found = new CompletableFuture<>();
            store.tell(new HistoryStore.Find(index, found), org.apache.pekko.actor.ActorRef.noSender());
            context.pipeToSelf(
                    found.orTimeout(STORE_TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                    (page, failure) -> new HistoryTask(() -> {
                        if (failure == null) {
                            reader.accept(page);
                        }
                    }));
        }
    }
}
