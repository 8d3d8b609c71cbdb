package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.rocksdb.internal.NotebookCluster.ALL;
import static org.uitto.rocksdb.internal.NotebookCluster.LINE;
import static org.uitto.rocksdb.internal.NotebookCluster.PLAIN;
import static org.uitto.rocksdb.internal.NotebookCluster.TIMEOUT;
import static org.uitto.rocksdb.internal.NotebookCluster.join;
import static org.uitto.rocksdb.internal.NotebookCluster.key;
import static org.uitto.rocksdb.internal.NotebookCluster.read;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.internal.schedule.ScheduleClock;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.Waiting;

/** Scheduled calls through snapshots, an erasure, a backup and a restore, on real nodes. */
@Tag("thorough")
class ScheduledCallsBackupTest {
    private static final Duration DAY = Duration.ofDays(1);

    record Note(String id, String text) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.tell(tx.entityRefFor(key(PLAIN), id), new NotebookCluster.Copy(text));
            return true;
        }
    }

    record NoteLater(String id, String text, int days) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.schedule(id + " " + text, tx.now().plus(DAY.multipliedBy(days)), new Note(id, text));
            return new Note(id, "planned").run(tx);
        }
    }

    private static void advance(ActorSystem<?> system, Duration time) {
        ScheduleClock.of(system).advance(time);
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> join(Raft.get(system).operations().messages().status(NotebookCluster.LOG, TIMEOUT))
                                .inboxCount()
                        == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aRestoredClusterRunsThePendingCallsOnce(String store, @TempDir Path folder) throws IOException {
        String settings = LINE + "uitto.entities.store = " + store + "\n";
        Path backup = folder.resolve("backup");
        try (NotebookCluster original = new NotebookCluster(folder.resolve("original"), settings, "a")) {
            ActorSystem<Void> system = original.startAll(ALL);
            join(Transactions.of(system).call(new NoteLater("anna", "done", 1)));
            join(Transactions.of(system).call(new NoteLater("anna", "in the snapshot", 2)));
            join(Transactions.of(system).call(new NoteLater("victim", "erased", 2)));
            original.snapshot("a");

            system = original.startAll(ALL);
            assertEquals(List.of("planned"), read(system, PLAIN, "victim"));
            join(EntityErasure.of(system).erase(key(PLAIN), "victim", TIMEOUT));
            join(EntityErasure.of(system).awaitCompletion(key(PLAIN), "victim", TIMEOUT));
            join(Transactions.of(system).call(new NoteLater("bert", "in the log", 2)));
            advance(system, DAY);
            join(original.operations("a")
                    .backups()
                    .make(new Backups.Wanted(List.of(), backup, Optional.empty(), TIMEOUT)));
        }

        try (NotebookCluster restored = new NotebookCluster(folder.resolve("restored"), settings, "x")) {
            Restore.to(restored.config("x", ""), BackupChain.endingWith(backup));
            ActorSystem<Void> system = restored.startAll(ALL);
            assertEquals(List.of("planned", "planned", "done"), read(system, PLAIN, "anna"));

            advance(system, DAY.multipliedBy(3));
            assertEquals(List.of("planned", "planned", "done", "in the snapshot"), read(system, PLAIN, "anna"));
            assertEquals(List.of("planned", "in the log"), read(system, PLAIN, "bert"));
            assertEquals(List.of(), read(system, PLAIN, "victim"));
        }
    }
}
