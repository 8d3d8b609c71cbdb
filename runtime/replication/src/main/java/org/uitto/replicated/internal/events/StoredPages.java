package org.uitto.replicated.internal.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.Logging;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.history.HistoryNotice;
import org.uitto.history.HistoryStore;
import org.uitto.history.HistoryStore.HistorySetup;
import org.uitto.replicated.internal.events.EventFeed.HistoryTask;
import org.uitto.replicated.internal.events.EventFeed.Input;

/** A {@link HistoryStore} as seen from inside the {@link EventFeed}. Reopens the store after a failure. */
final class StoredPages {
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(5);
    private static final Duration FIND_TIMEOUT = Duration.ofSeconds(30);

    private final ActorContext<Input> context;
    private final HistorySetup setup;
    private final Runnable onChange;
    private final BiFunction<HistorySetup, Consumer<HistoryNotice>, Props> props;
    private final List<CompletableFuture<?>> results = new ArrayList<>();
    private @Nullable ActorRef store;
    private long lastIndex;
    private boolean isOpen;
    private boolean isBusy;

    /**
     * @param props creates the props of the store from its setup and the receiver of its notices
     * @param onChange runs when the store has opened, completed a write or failed
     */
    StoredPages(
            ActorContext<Input> context,
            HistorySetup setup,
            BiFunction<HistorySetup, Consumer<HistoryNotice>, Props> props,
            Runnable onChange) {
        this.props = props;
        this.context = context;
        this.setup = setup;
        this.onChange = onChange;
        open();
    }

    private void open() {
        var feed = context.getSelf();
        Consumer<HistoryNotice> notices = notice -> feed.tell(new HistoryTask(() -> onNotice(notice)));
        ActorRef opened = Adapter.actorOf(context, props.apply(setup, notices));
        context.watchWith(Adapter.toTyped(opened), new HistoryTask(this::onTerminated));
        store = opened;
        isBusy = true;
    }

    private void onNotice(HistoryNotice notice) {
        lastIndex = notice.lastIndex();
        isOpen = true;
        isBusy = false;
        onChange.run();
    }

    private void onTerminated() {
        // Pekko's logger, which a simulation turns off because it injects such failures.
        Logging.getLogger(context.getSystem().classicSystem(), StoredPages.class)
                .error(
                        "Event retention for {} is interrupted because its journal failed. Retrying in {} s.",
                        setup.persistenceId(),
                        REOPEN_DELAY.toSeconds());
        store = null;
        results.forEach(StoredPages::failUnavailable);
        results.clear();
        isOpen = false;
        isBusy = true;
        context.scheduleOnce(REOPEN_DELAY, context.getSelf(), new HistoryTask(this::open));
        onChange.run();
    }

    /** Returns the last index of the last durable page; 0 if there is none. */
    long lastIndex() {
        return lastIndex;
    }

    /** Returns whether {@link #lastIndex()} is known. */
    boolean isOpen() {
        return isOpen;
    }

    /** Returns whether the store is open and no write is in flight. */
    boolean isIdle() {
        return !isBusy;
    }

    /** Returns whether the store has failed and is not being reopened yet. */
    boolean hasFailed() {
        return store == null;
    }

    /** Appends {@code page}. The store must be {@linkplain #isIdle() idle}. */
    void add(EventPage page) {
        write(new HistoryStore.Add(page));
    }

    /** Deletes all pages. The store must be {@linkplain #isIdle() idle}. */
    void clear() {
        write(new HistoryStore.Clear());
    }

    /** Sends a request that completes {@code result}, which fails if the store does. */
    void request(Object request, CompletableFuture<?> result) {
        results.removeIf(CompletableFuture::isDone);
        if (store == null) {
            failUnavailable(result);
        } else {
            results.add(result);
            store.tell(request, ActorRef.noSender());
        }
    }

    private static void failUnavailable(CompletableFuture<?> result) {
        result.completeExceptionally(new IllegalStateException("the journal has failed; see the log"));
    }

    private void write(Object request) {
        if (isBusy || store == null) {
            throw new IllegalStateException("Cannot write to event history " + setup.persistenceId()
                    + ": it is not open, or another write is in progress");
        }
        isBusy = true;
        store.tell(request, ActorRef.noSender());
    }

    /**
     * Passes {@code reader} the page at {@code index} or the next one after it, or empty if there is none. Runs {@code onFailure} instead if the
     * journal is unavailable.
     */
    void find(long index, Consumer<Optional<EventPage>> reader, Runnable onFailure) {
        if (store == null) {
            onFailure.run();
            return;
        }
        CompletableFuture<Optional<EventPage>> found = new CompletableFuture<>();
        store.tell(new HistoryStore.Find(index, found), ActorRef.noSender());
        Cancellable timeout = context.getSystem()
                .scheduler()
                .scheduleOnce(
                        FIND_TIMEOUT,
                        () -> found.completeExceptionally(new TimeoutException()),
                        context.getExecutionContext());
        context.pipeToSelf(
                found.whenComplete((_, _) -> timeout.cancel()),
                (page, failure) -> new HistoryTask(failure == null ? () -> reader.accept(page) : onFailure));
    }
}
