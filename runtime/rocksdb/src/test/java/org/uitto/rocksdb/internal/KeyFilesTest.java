package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.rocksdb.internal.NotebookCluster.ALL;
import static org.uitto.rocksdb.internal.NotebookCluster.KEPT;
import static org.uitto.rocksdb.internal.NotebookCluster.LINE;
import static org.uitto.rocksdb.internal.NotebookCluster.TIMEOUT;
import static org.uitto.rocksdb.internal.NotebookCluster.filesWith;
import static org.uitto.rocksdb.internal.NotebookCluster.join;
import static org.uitto.rocksdb.internal.NotebookCluster.key;

import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.rocksdb.internal.NotebookCluster.Command;
import org.uitto.rocksdb.internal.NotebookCluster.Notes;
import org.uitto.rocksdb.internal.NotebookCluster.Read;

/** The data that idempotency keys leave in the files of real nodes. */
@Tag("thorough")
@Timeout(300)
class KeyFilesTest {
    private static final String SECRET = "1 Hidden Lane.";

    @TempDir
    private Path folder = Path.of("");

    /** Returns the notes of the victim. */
    record Export() implements Procedure<Notes> {
        @Override
        public Notes run(Transaction tx) {
            return tx.<Command, Notes>read(tx.entityRefFor(key(KEPT), "victim"), Read::new);
        }
    }

    private static Notes export(ActorSystem<?> system) {
        return Transactions.of(system)
                .withTimeout(TIMEOUT)
                .withIdempotencyKey("anna", "1", "export")
                .blocking()
                .call(new Export());
    }

    private void eraseAndRequireNoSecret(ActorSystem<?> system) {
        EntityErasure erasure = EntityErasure.of(system);
        join(erasure.erase(key(KEPT), "victim", TIMEOUT));
        assertTrue(join(erasure.awaitCompletion(key(KEPT), "victim", TIMEOUT)).isComplete());
        assertEquals(List.of(), filesWith(folder, SECRET));
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anErasureRemovesAStoredResultFromAllFiles(String store) {
        try (NotebookCluster cluster =
                new NotebookCluster(folder, LINE + "uitto.entities.store = " + store, "a", "b")) {
            ActorSystem<Void> first = cluster.startAll(ALL);
            NotebookCluster.add(first, KEPT, "victim", SECRET);
            assertEquals(List.of(SECRET), export(first).texts());
            cluster.awaitApplied("b", "a");
            cluster.awaitApplied("a", "b");
            List.of("a", "b").forEach(cluster::snapshot);
            ActorSystem<Void> system = cluster.startAll(ALL);

            eraseAndRequireNoSecret(system);

            ActorSystem<Void> restarted = cluster.startAll(ALL);
            assertThrows(ReplicationException.IdempotencyKeyReused.class, () -> export(restarted));
        }
    }

    @Test
    void anErasureRemovesAnExpiredResultFromTheDiskStore() {
        String settings = LINE + "uitto { entities.store = disk, idempotency.expire-after = 3 s }";
        try (NotebookCluster cluster = new NotebookCluster(folder, settings, "a")) {
            ActorSystem<Void> system = cluster.startAll(ALL);
            NotebookCluster.add(system, KEPT, "victim", SECRET);
            export(system);
            cluster.snapshot("a");
            long appliedIndex = appliedIndex(cluster);
            Waiting.waitAtMost(TIMEOUT)
                    .alias("the sweep removes the key and its link")
                    .until(() -> appliedIndex(cluster) >= appliedIndex + 2);

            eraseAndRequireNoSecret(system);
        }
    }

    private static long appliedIndex(NotebookCluster cluster) {
        return join(cluster.operations("a").status(NotebookCluster.LOG, cluster.address("a"), TIMEOUT))
                .appliedIndex();
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void aKeyDoesNotStoreItsCommand(int version) {
        String settings = LINE + "uitto.raft.initial-protocol-version = " + version;
        try (NotebookCluster cluster = new NotebookCluster(folder, settings, "a")) {
            ActorSystem<Void> system = cluster.startAll(List.of());
            ClusterSharding.get(system).init(Entity.of(Login.KEY, _ -> new Login()));
            var once =
                    ClusterSharding.get(system).entityRefFor(Login.KEY, "anna").withIdempotencyKey("1");

            for (int i = 0; i < 2; i++) {
                assertEquals(
                        "Changed once.", join(once.<String>ask(replyTo -> new SetPassword(SECRET, replyTo), TIMEOUT)));
            }
            cluster.snapshot("a");

            assertFalse(filesWith(folder, "Changed once.").isEmpty());
            assertEquals(List.of(), filesWith(folder, SECRET));
        }
    }

    record SetPassword(String password, ActorRef<String> replyTo) implements KryoSerializable {}

    /** Counts the changes, and stores no password. */
    private static final class Login extends ReplicatedBehavior<SetPassword, Integer, Integer> {
        static final EntityTypeKey<SetPassword> KEY = EntityTypeKey.create(SetPassword.class, "Login");

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected CommandHandler<SetPassword, Integer, Integer> commandHandler() {
            return (_, set) -> Effect().persist(1).thenReply(set.replyTo(), count -> count == 1 ? "Changed once." : "");
        }

        @Override
        protected EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }
}
