package org.uitto.internal.hosting;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.log.store.internal.LogJournalActor;

/** Deletes the events and snapshots of one persistence id, and stops. */
final class PersistentDataDeleter extends LogJournalActor {
    private final String persistenceId;
    private final int keptCount;
    private final CompletableFuture<Void> done;

    private PersistentDataDeleter(String persistenceId, int keptCount, CompletableFuture<Void> done) {
        this.persistenceId = persistenceId;
        this.keptCount = keptCount;
        this.done = done;
    }

    /** @param keptCount the number of events to keep, from the end */
    static Props props(String persistenceId, int keptCount, CompletableFuture<Void> done) {
        return Props.create(
                PersistentDataDeleter.class, () -> new PersistentDataDeleter(persistenceId, keptCount, done));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public String snapshotPluginId() {
        return getContext().getSystem().settings().config().getString(SnapshotStorage.STORE_SETTING);
    }

    @Override
    public Recovery recovery() {
        return Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(RecoveryCompleted.class, _ -> deleteSnapshots(SnapshotSelectionCriteria.latest()))
                .build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(
                        DeleteSnapshotsSuccess.class,
                        _ -> lastSequenceNr() > keptCount,
                        _ -> deleteMessages(lastSequenceNr() - keptCount))
                .match(DeleteSnapshotsSuccess.class, _ -> stop(null))
                .match(DeleteMessagesSuccess.class, _ -> stop(null))
                .match(DeleteSnapshotsFailure.class, failure -> stop(failure.cause()))
                .match(DeleteMessagesFailure.class, failure -> stop(failure.cause()))
                .build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        done.completeExceptionally(cause);
    }

    private void stop(@Nullable Throwable failure) {
        getContext().stop(getSelf());
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
    }
}
