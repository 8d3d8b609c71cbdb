package org.uitto.journal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Has the embedded journal remove the bytes of deleted events from its files. That copies all live events, so the
 * requests of all groups share one scrub, and each scrub is followed by a pause. Thread-safe.
 */
@InternalApi
public final class JournalScrubber implements Extension {
    private static final Id ID = new Id();

    /** The pause after a scrub is this many times as long as the scrub. */
    private static final int PAUSE_FACTOR = 3;

    private final ActorSystem system;

    /** Completes when the latest scrub and its pause have ended. */
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

    /** The scrub that has been requested and has not started. */
    private @Nullable CompletableFuture<Void> next;

    private JournalScrubber(ActorSystem system) {
        this.system = system;
    }

    /** Returns the scrubber of {@code system}. */
    public static JournalScrubber of(ActorSystem system) {
        return ID.get(system);
    }

    /**
     * Removes the bytes of the events that are deleted by now. Does nothing for a journal other than Uitto's.
     *
     * @param plugin the id of the journal plugin; the same in all calls
     */
    public synchronized CompletionStage<Void> scrub(String plugin) {
        if (!system.settings().config().getString(plugin + ".class").equals(SegmentJournal.class.getName())) {
            return CompletableFuture.completedFuture(null);
        } else if (next != null) {
            return next;
        }

        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> paused = new CompletableFuture<>();
        CompletableFuture<Void> previous = idle;
        next = done;
        idle = paused;
        var _ = previous.thenRun(() -> start(plugin, done, paused));
        return done;
    }

    private synchronized void start(String plugin, CompletableFuture<Void> done, CompletableFuture<Void> paused) {
        next = null;
        long startNanos = System.nanoTime();
        var unusedPause = done.whenComplete((_, _) -> system.scheduler()
                .scheduleOnce(
                        Duration.ofNanos(PAUSE_FACTOR * (System.nanoTime() - startNanos)),
                        () -> paused.complete(null),
                        system.dispatcher()));
        var unusedStart = JournalAccess.of(system, plugin)
                .thenCompose(journal -> journal.run(store -> {
                    store.scrub(done);
                    return Optional.empty();
                }))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    }
                });
    }

    private static final class Id extends AbstractExtensionId<JournalScrubber> {
        @Override
        public JournalScrubber createExtension(ExtendedActorSystem system) {
            return new JournalScrubber(system);
        }
    }
}
