package org.uitto.samples.journals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.RecoveryCompleted;

/**
 * Recovers from the journal named by {@code uitto.log.journal}, writes ten events, deletes them all, and reports each
 * step.
 */
final class DeletingWriter extends AbstractPersistentActor {
    static final String ID = "deleting-writer";

    private static final int EVENTS = 10;

    private final List<String> replayed = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private final CompletableFuture<List<String>> result;

    private DeletingWriter(CompletableFuture<List<String>> result) {
        this.result = result;
    }

    /** Runs a writer in {@code system}, and then terminates the system. */
    static List<String> run(ActorSystem system) {
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        system.actorOf(Props.create(DeletingWriter.class, () -> new DeletingWriter(result)));
        try {
            return result.orTimeout(3, TimeUnit.MINUTES).join();
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Override
    public String persistenceId() {
        return ID;
    }

    @Override
    public String journalPluginId() {
        return getContext().getSystem().settings().config().getString("uitto.log.journal");
    }

    @Override
    public String snapshotPluginId() {
        return "pekko.persistence.no-snapshot-store";
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(String.class, replayed::add)
                .match(RecoveryCompleted.class, _ -> write())
                .build();
    }

    private void write() {
        steps.add("recovered " + lastSequenceNr() + " " + replayed);
        persistAll(Collections.nCopies(EVENTS, "event"), _ -> {
            if (lastSequenceNr() % EVENTS == 0) {
                steps.add("written " + lastSequenceNr());
                deleteMessages(lastSequenceNr());
            }
        });
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(DeleteMessagesSuccess.class, deleted -> {
                    steps.add("deleted " + deleted.toSequenceNr());
                    result.complete(steps);
                })
                .match(DeleteMessagesFailure.class, failed -> result.completeExceptionally(failed.cause()))
                .build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        result.completeExceptionally(cause);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        result.completeExceptionally(cause);
    }
}
