package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Props;
import org.apache.pekko.pattern.BackoffOpts;
import org.apache.pekko.pattern.BackoffSupervisor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.log.store.internal.LogJournalActor;

/**
 * Persists the last text that it receives in this node's journal, under an id that earlier releases ignore. What a node remembers of the backups thus
 * lasts as long as its data. Restarts after a failure of the journal.
 */
final class BackupMemoryStore extends LogJournalActor {
    private final String node;
    private final AtomicReference<Optional<String>> loaded;
    private String stored = "";

    private BackupMemoryStore(String node, AtomicReference<Optional<String>> loaded) {
        this.node = node;
        this.loaded = loaded;
    }

    /** @param loaded receives the stored text, which is empty at first */
    static Props props(String node, AtomicReference<Optional<String>> loaded) {
        Props store = Props.create(BackupMemoryStore.class, () -> new BackupMemoryStore(node, loaded));
        return BackoffSupervisor.props(
                BackoffOpts.onStop(store, "store", Duration.ofSeconds(1), Duration.ofSeconds(30), 0));
    }

    @Override
    public String persistenceId() {
        return "uitto/cluster/backups/" + node;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(String.class, text -> stored = text)
                .match(RecoveryCompleted.class, _ -> loaded.set(Optional.of(stored)))
                .build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(String.class, text -> persist(text, _ -> deleteMessages(lastSequenceNr() - 1)))
                .matchAny(_ -> {})
                .build();
    }
}
