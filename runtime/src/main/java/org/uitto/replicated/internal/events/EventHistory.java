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
import org.uitto.replicated.internal.events.EventFeed.Awaited;
import org.uitto.replicated.internal.events.EventFeed.Input;
import org.uitto.replicated.internal.events.EventFeed.ToHistory;

/**
 * Copies committed events from the log to a {@link HistoryStore}, one page after the other, and lets no log be compacted before. What the log
 * has lost while this replica was not there it gets from the others. A part of {@link EventFeed}: all of it runs there.
 */
final class EventHistory {
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(30);

    /** The log has the events meanwhile. What is copied one by one takes several times the room: each page says how its classes looked. */
    private static final Duration GATHERING = Duration.ofMinutes(1);

    /** Where the log is read. */
    interface Log {
        /** Has {@code reader} see a page from {@code index} on, or the first that the log still has; at most what is applied. */
        void read(long index, Consumer<EventPage> reader);
    }

    private final ActorContext<Input> context;
    private final TimerScheduler<Input> timers;
    private final EventRetention keeping;
    private final LongSupplier clock;
    private final Log log;
    private final ActorRef<HistoryNotice> notices;
    private final List<Awaited> awaited = new ArrayList<>();
    private org.apache.pekko.actor.@Nullable ActorRef store;

    private long appliedIndex;

    /** Up to here events have gathered for long enough. */
    private long gatheredIndex;

    /** Up to here all events are durable in the store. */
    private long keptIndex;

    /** Up to here the last page in the store goes; there are no events between this and {@link #keptIndex}. */
    private long pagesEndIndex;

    private boolean isBusy = true; // Until the store is open.
    private int opening; // What was asked for before the store was opened again is of no use.

    /** Whether others have shown that they have what comes next, and this replica's log has not. */
    private boolean isBehind;

    EventHistory(
            ActorContext<Input> context,
            TimerScheduler<Input> timers,
            EventRetention keeping,
            LongSupplier clock,
            Log log) {
        this.context = context;
        this.timers = timers;
        this.keeping = keeping;
        this.clock = clock;
        this.log = log;
        this.notices = context.messageAdapter(HistoryNotice.class, notice -> new ToHistory(() -> onNotice(notice)));
        open();
    }

    private void open() {
        HistorySetup setup = new HistorySetup(keeping.persistenceId(), keeping.keep(), clock);
        org.apache.pekko.actor.ActorRef opened = Adapter.actorOf(context, HistoryStore.props(setup, notices));
        context.watchWith(Adapter.toTyped(opened), new ToHistory(this::onStoreEnded));
        store = opened;
        opening++;
    }

    private <T> Consumer<T> unlessReopened(Consumer<T> reader) {
        int asked = opening;
        return answer -> {
            if (asked == opening) {
                reader.accept(answer);
            }
        };
    }

    /** Compaction must not wait for a journal that fails: what is lost here the others have. */
    private void onStoreEnded() {
        context.getLog()
                .error(
                        "The events of {} are not kept for the moment: their journal has failed. It is tried again in {} s.",
                        keeping.persistenceId(),
                        PAUSE.toSeconds());
        store = null;
        isBusy = true;
        awaited.forEach(each -> each.done().complete(null));
        awaited.clear();
        timers.startSingleTimer("open", new ToHistory(this::open), PAUSE);
    }

    private void onNotice(HistoryNotice notice) {
        if (notice instanceof Opened opened) {
            pagesEndIndex = opened.lastIndex();
        } else if (notice instanceof Added added) {
            pagesEndIndex = added.lastIndex();
        }
        keptIndex = pagesEndIndex;
        isBusy = false;
        release();
        goOn();
    }

    /**
     * More may be kept.
     *
     * @param restoredIndex the index of the last snapshot that replaced the state; the events before it are fetched without delay
     */
    void applied(long restoredIndex, long lastIndex) {
        appliedIndex = lastIndex;
        if (restoredIndex > gatheredIndex) {
            onGathered();
        } else if (!timers.isTimerActive("gathered")) {
            boolean isFirst = gatheredIndex == 0; // It may lack much that others have.
            timers.startSingleTimer("gathered", new ToHistory(this::onGathered), isFirst ? Duration.ZERO : GATHERING);
        }
    }

    private void onGathered() {
        gatheredIndex = appliedIndex;
        goOn();
    }

    /** Completes {@code request} once the log is needed no more up to its index. */
    void await(Awaited request) {
        awaited.add(request);
        release();
        goOn();
    }

    private void release() {
        awaited.removeIf(each -> {
            boolean isKept = store == null || isBehind || each.index() <= pagesEndIndex;
            return isKept && each.done().complete(null);
        });
    }

    private void goOn() {
        if (isBusy) {
            return;
        } else if (keptIndex < (awaited.isEmpty() ? gatheredIndex : appliedIndex)) {
            isBusy = true;
            log.read(keptIndex + 1, unlessReopened(this::onPage));
        } else if (!awaited.isEmpty()
                && pagesEndIndex < keptIndex) { // Else nobody would know later that nothing is missing.
            add(new EventPage(
                    pagesEndIndex + 1, keptIndex, 0, EventPage.empty(1).events()));
        }
    }

    private void onPage(EventPage page) {
        boolean isMissing = page.firstIndex() > keptIndex + 1;
        if (isMissing && keeping.others().isPresent()) {
            Consumer<Optional<EventPage>> reader = unlessReopened(found -> onPageOfOthers(found, page));
            context.pipeToSelf(
                    keeping.others().get().from(keptIndex + 1),
                    (found, failure) -> new ToHistory(() -> reader.accept(Optional.ofNullable(found))));
        } else {
            isBehind = false;
            take(page, isMissing);
        }
    }

    /** A gap in the store is permanent, so this node asks again if no other replies: until its own log has to be compacted. */
    private void onPageOfOthers(Optional<EventPage> found, EventPage ownNext) {
        if (found.isEmpty() && awaited.isEmpty()) {
            isBusy = false;
            isBehind = false;
            timers.startSingleTimer("retry", new ToHistory(this::goOn), RETRY);
            return;
        }
        EventPage next =
                found.filter(page -> page.firstIndex() < ownNext.firstIndex()).orElse(ownNext);
        boolean isMissing = next.firstIndex() > keptIndex + 1;
        isBehind = !isMissing && next.lastIndex() > keptIndex && next.lastIndex() + 1 < ownNext.firstIndex();
        release();
        take(next, isMissing);
    }

    private void take(EventPage page, boolean isMissing) {
        isBusy = false;
        if (isMissing) {
            context.getLog()
                    .warn(
                            "The events from index {} to {} of {} are gone: no node that answers has them",
                            keptIndex + 1,
                            page.firstIndex() - 1,
                            keeping.persistenceId());
        }
        if (!page.events().isEmpty()) {
            add(isMissing ? page : page.from(pagesEndIndex + 1));
        } else {
            keptIndex = Math.max(keptIndex, page.lastIndex());
            if (isMissing) {
                pagesEndIndex = keptIndex;
            }
            goOn();
        }
    }

    private void add(EventPage page) {
        isBusy = true;
        if (store != null) {
            store.tell(new HistoryStore.Add(page), org.apache.pekko.actor.ActorRef.noSender());
        }
    }

    /**
     * Has {@code reader} see what is kept from {@code index} on; nothing if there is nothing. Not at all while the journal does not answer, for
     * then it can't be told.
     */
    void find(long index, Consumer<Optional<EventPage>> reader) {
        if (store != null) {
            CompletableFuture<Optional<EventPage>> found = new CompletableFuture<>();
            store.tell(new HistoryStore.Find(index, found), org.apache.pekko.actor.ActorRef.noSender());
            context.pipeToSelf(
                    found.orTimeout(ANSWERS_WITHIN.toSeconds(), TimeUnit.SECONDS),
                    (page, failure) -> new ToHistory(() -> {
                        if (failure == null) {
                            reader.accept(page);
                        }
                    }));
        }
    }
}
