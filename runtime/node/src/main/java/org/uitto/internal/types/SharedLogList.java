package org.uitto.internal.types;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.BackoffOpts;
import org.apache.pekko.pattern.BackoffSupervisor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.internal.LogJournalActor;
import org.uitto.log.store.internal.SharedLogRecords;

/**
 * Persists the names of the shared logs that this node must read before it creates an entity type. Restarts after a
 * failure of the journal.
 */
final class SharedLogList extends LogJournalActor {
    /** Requests that the list have a log. */
    record Add(GroupId log) implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    /** Requests that the list lack a log. */
    record Remove(GroupId log, CompletableFuture<Void> done)
            implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    private final NodeId node;
    private final Consumer<Set<GroupId>> onStored;
    private final Set<GroupId> logs = new TreeSet<>();

    private SharedLogList(NodeId node, Consumer<Set<GroupId>> onStored) {
        this.node = node;
        this.onStored = onStored;
    }

    /** @param onStored receives the list after each recovery and each write */
    static Props props(NodeId node, Consumer<Set<GroupId>> onStored) {
        Props store = Props.create(SharedLogList.class, () -> new SharedLogList(node, onStored));
        return BackoffSupervisor.props(
                BackoffOpts.onStop(store, "store", Duration.ofSeconds(1), Duration.ofSeconds(30), 0));
    }

    @Override
    public String persistenceId() {
        return SharedLogRecords.listId(node);
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(String.class, event -> SharedLogRecords.apply(event, logs))
                .match(RecoveryCompleted.class, _ -> report())
                .build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        journalLog().error(cause, "Cannot read {}. This node creates no entity type until it can.", persistenceId());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Add.class, this::write)
                .match(Remove.class, this::remove)
                .build();
    }

    private void remove(Remove request) {
        persist(SharedLogRecords.eventFor(request.log(), false), _ -> {
            logs.remove(request.log());
            report();
            request.done().complete(null);
        });
    }

    private void write(Add request) {
        if (!logs.contains(request.log())) {
            persist(request.log().value(), _ -> {
                logs.add(request.log());
                report();
            });
        }
    }

    private void report() {
        onStored.accept(new TreeSet<>(logs));
    }
}
