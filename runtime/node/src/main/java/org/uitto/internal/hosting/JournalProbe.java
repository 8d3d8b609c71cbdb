package org.uitto.internal.hosting;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.uitto.damage.DamagedEvents;
import org.uitto.log.LogMutation;
import org.uitto.log.internal.Tombstone;
import org.uitto.log.store.LogMutations;
import org.uitto.log.store.internal.LogJournalActor;
import org.uitto.log.store.internal.PartMarker;

/** Finds out whether the journal has events of a persistence id, and stops. */
final class JournalProbe extends LogJournalActor {
    enum Contents {
        NEVER_WRITTEN,
        DELETED,
        /** It has a {@link PartMarker}, and no entries. Only {@link #ofEntries} reports this. */
        PART,
        /** It has events, or cannot be read. */
        EVENTS
    }

    /** Bounds the cost of {@link #ofEntries}. A log without entries grows only by a few events at each start. */
    private static final int MAX_EVENTS = 1_000;

    private final String persistenceId;
    private final boolean needsEntries;
    private final CompletableFuture<Contents> result;
    private boolean hasEvents;
    private boolean isPart;
    private int eventCount;

    private JournalProbe(String persistenceId, boolean needsEntries, CompletableFuture<Contents> result) {
        this.persistenceId = persistenceId;
        this.needsEntries = needsEntries;
        this.result = result;
    }

    static Props props(String persistenceId, CompletableFuture<Contents> result) {
        return Props.create(JournalProbe.class, () -> new JournalProbe(persistenceId, false, result));
    }

    /** Like {@link #props}, but a log without entries, or with only a completed {@link Tombstone}, counts as deleted. */
    static Props ofEntries(String logId, CompletableFuture<Contents> result) {
        return Props.create(JournalProbe.class, () -> new JournalProbe(logId, true, result));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none(), Long.MAX_VALUE, needsEntries ? MAX_EVENTS : 1);
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(RecoveryCompleted.class, _ -> report())
                .matchAny(this::onEvent)
                .build();
    }

    private void onEvent(Object event) {
        if (needsEntries && event instanceof PartMarker) {
            isPart = true;
            return;
        }
        eventCount++;
        if (!needsEntries || eventCount == MAX_EVENTS || !(event instanceof LogMutations log)) {
            hasEvents = true;
            return;
        }
        for (LogMutation mutation : log.mutations()) {
            if (mutation instanceof LogMutation.EntriesAppended appended) {
                hasEvents = !appended.last().equals(Tombstone.DELETED);
            } else if (mutation instanceof LogMutation.PrefixCompacted
                    || mutation instanceof LogMutation.SnapshotInstalled) {
                hasEvents = true;
            }
        }
    }

    private void report() {
        result.complete(
                hasEvents
                        ? Contents.EVENTS
                        : isPart ? Contents.PART : lastSequenceNr() > 0 ? Contents.DELETED : Contents.NEVER_WRITTEN);
        getContext().stop(getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        if (DamagedEvents.in(cause).isPresent() || event.isDefined()) {
            result.complete(Contents.EVENTS);
        } else {
            result.completeExceptionally(cause);
        }
    }
}
