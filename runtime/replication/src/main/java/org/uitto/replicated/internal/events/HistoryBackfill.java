package org.uitto.replicated.internal.events;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.history.EventPage;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.events.EventFeed.HistoryTask;
import org.uitto.replicated.internal.events.EventFeed.Input;

/**
 * Extends the main store of an {@link EventHistory} until it contains all pending pages, and fetches the events that are missing in between from
 * other replicas. Runs entirely inside {@link EventFeed}.
 */
final class HistoryBackfill {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * The minimum time for which events must be unavailable before they count as lost. A new member first knows only the members of its snapshot,
     * which may have been replaced by nodes without events.
     */
    private static final Duration LOSS_CONFIRMATION = Duration.ofSeconds(10);

    private final ActorContext<Input> context;
    private final Platform platform;
    private final EventRetention retention;
    private final StoredPages main;
    private final StoredPages pending;
    private boolean isBusy;

    /** The time of the first request that found the next events unavailable. */
    private OptionalLong unavailableSinceNanos = OptionalLong.empty();

    HistoryBackfill(ActorContext<Input> context, EventRetention retention, StoredPages main, StoredPages pending) {
        this.context = context;
        this.platform = Platform.of(context.getSystem());
        this.retention = retention;
        this.main = main;
        this.pending = pending;
        if (retention.keep().isEmpty()) { // Where events expire, every new replica finds a gap.
            retention.others().ifPresent(EventPageSource::requireAllReplies);
        }
    }

    /** Returns whether the main store has all pending pages, so that new pages can go there directly. */
    boolean isComplete() {
        return !isBusy && pending.lastIndex() <= main.lastIndex();
    }

    /** Takes the next step, if there is one and none is in progress. */
    void resume() {
        if (isBusy || !main.isIdle() || pending.lastIndex() == 0) {
            return;
        } else if (pending.lastIndex() > main.lastIndex()) {
            isBusy = true;
            long index = main.lastIndex() + 1;
            pending.find(index, page -> page.ifPresentOrElse(next -> onPending(index, next), this::retry), this::retry);
        } else if (pending.isIdle()) {
            pending.clear();
        }
    }

    private void onPending(long index, EventPage next) {
        Optional<EventPageSource> others = retention.others().filter(EventPageSource::hasReplicas);
        long nowNanos = platform.nanoTime();
        if (next.firstIndex() <= index || !retention.isOn()) { // Without retention, gaps are normal; see HistoryPurge.
            store(index, next);
        } else if (others.isEmpty()) {
            onUnavailable(index, next, nowNanos);
        } else {
            context.pipeToSelf(
                    others.get().from(index),
                    (page, failure) -> new HistoryTask(
                            failure == null
                                    ? () -> onFetched(index, page, next, nowNanos)
                                    : () -> onNoReply(index, failure)));
        }
    }

    private void onNoReply(long index, Throwable failure) {
        unavailableSinceNanos = OptionalLong.empty();
        context.getLog()
                .warn(
                        "Cannot copy the events from index {} of {} yet: {}. Start the members that are down, or remove them"
                                + " from the group, which gives up the events that only they have.",
                        index,
                        retention.persistenceId(),
                        StageFailures.causeOf(failure).getMessage());
        retry();
    }

    private void onFetched(long index, EventPage fetched, EventPage nextPending, long requestedAtNanos) {
        if (fetched.lastIndex() < index) {
            retry(); // That replica is lagging.
        } else if (fetched.firstIndex() >= nextPending.firstIndex()) {
            onUnavailable(index, nextPending, requestedAtNanos);
        } else {
            // Later events come from the own log: it may continue with a history that this replica has yet to apply.
            EventPage older = RetainedPartPage.upTo(fetched, nextPending.firstIndex() - 1);
            if (older.firstIndex() <= index) {
                store(index, older);
            } else {
                onUnavailable(index, older, requestedAtNanos);
            }
        }
    }

    /** A gap in the main store is permanent, so it is accepted only after {@link #LOSS_CONFIRMATION}. */
    private void onUnavailable(long index, EventPage next, long requestedAtNanos) {
        long sinceNanos = unavailableSinceNanos.orElse(requestedAtNanos);
        unavailableSinceNanos = OptionalLong.of(sinceNanos);
        if (platform.nanoTime() - sinceNanos < LOSS_CONFIRMATION.toNanos()) {
            retry();
            return;
        }
        context.getLog()
                .warn(
                        "The events from index {} to {} of {} are lost: no reachable node has them",
                        index,
                        next.firstIndex() - 1,
                        retention.persistenceId());
        store(index, next);
    }

    private void store(long index, EventPage page) {
        isBusy = false;
        unavailableSinceNanos = OptionalLong.empty();
        if (main.isIdle() && main.lastIndex() + 1 == index) { // Otherwise the store was reopened meanwhile.
            main.add(page.from(Math.max(index, page.firstIndex())));
        }
        resume();
    }

    private void retry() {
        context.scheduleOnce(RETRY_DELAY, context.getSelf(), new HistoryTask(() -> {
            isBusy = false;
            resume();
        }));
    }
}
