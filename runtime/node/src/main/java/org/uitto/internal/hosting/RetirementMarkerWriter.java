package org.uitto.internal.hosting;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.log.store.internal.LogJournalActor;

/** Appends the retirement marker to a log, so that no replica starts with it, and stops. */
final class RetirementMarkerWriter extends LogJournalActor {
    private final String persistenceId;
    private final CompletableFuture<Void> done;

    private RetirementMarkerWriter(String persistenceId, CompletableFuture<Void> done) {
        this.persistenceId = persistenceId;
        this.done = done;
    }

    static Props props(String persistenceId, CompletableFuture<Void> done) {
        return Props.create(RetirementMarkerWriter.class, () -> new RetirementMarkerWriter(persistenceId, done));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Recovery recovery() {
        return Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(
                        RecoveryCompleted.class,
                        _ -> persist(RETIREMENT_MARKER, _ -> {
                            getContext().stop(getSelf());
                            done.complete(null);
                        }))
                .build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        done.completeExceptionally(cause);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        done.completeExceptionally(cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        getContext().stop(getSelf());
        done.completeExceptionally(cause);
    }
}
