package org.uitto.internal.hosting;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.uitto.damage.DamagedEvents;
import org.uitto.log.store.internal.LogJournalActor;

/** Finds out whether the journal has events of a persistence id, and stops. */
final class JournalProbe extends LogJournalActor {
    enum Contents {
        NEVER_WRITTEN,
        DELETED,
        /** It has events, or cannot be read. */
        EVENTS
    }

    private final String persistenceId;
    private final CompletableFuture<Contents> result;
    private boolean hasEvents;

    private JournalProbe(String persistenceId, CompletableFuture<Contents> result) {
        this.persistenceId = persistenceId;
        this.result = result;
    }

    static Props props(String persistenceId, CompletableFuture<Contents> result) {
        return Props.create(JournalProbe.class, () -> new JournalProbe(persistenceId, result));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none(), Long.MAX_VALUE, 1);
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(RecoveryCompleted.class, completed -> report())
                .matchAny(event -> hasEvents = true)
                .build();
    }

    private void report() {
        result.complete(hasEvents ? Contents.EVENTS : lastSequenceNr() > 0 ? Contents.DELETED : Contents.NEVER_WRITTEN);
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
