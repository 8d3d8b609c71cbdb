package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.samples.etcd.Requests.all;
import static org.uitto.samples.etcd.Requests.delete;
import static org.uitto.samples.etcd.Requests.put;

import com.google.common.hash.Hashing;
import com.ibm.etcd.api.RequestOp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.samples.etcd.RevisionedStore.Command;
import org.uitto.samples.etcd.RevisionedStore.Event;
import org.uitto.samples.etcd.auth.AuthChange;
import org.uitto.samples.etcd.database.ImportBatch;
import org.uitto.samples.etcd.database.InvalidSnapshotException;
import org.uitto.samples.etcd.database.SnapshotFile;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.tools.commandline.SettingsRefused;

/** The import of snapshots that this server has exported. {@code MigrationTest} imports those of a real etcd. */
@Timeout(300)
class SnapshotImportTest {
    private static final Limits AMPLE = new Limits(1_000_000, 1L << 30, 1L << 30, 1);

    private final ReplicatedBehaviorTestKit<Command, Event, Store> store =
            ReplicatedBehaviorTestKit.of(new RevisionedStore(AMPLE, _ -> {}));

    /** Returns a store with a compaction, a lease, a user, and revisions that are larger than a batch. */
    private Store source() {
        Store state = store.handle(Store.EMPTY, new RevisionedStore.Grant(7, 600, ReplicatedBehaviorTestKit.replyTo()))
                .state();
        for (int revision = 2; revision <= 6; revision++) {
            String prefix = "k" + revision % 3 + "/";
            state = write(
                    state,
                    IntStream.range(0, 100)
                            .mapToObj(i -> put(prefix + i, "x".repeat(4_000)))
                            .toArray(RequestOp[]::new));
        }
        state = write(state, delete("k1/", "k10"), put("leased", "1", 7)).compacted(5);
        return state.with(AuthChange.of(AuthChange.Kind.ADD_USER_WITHOUT_PASSWORD, "ann", "")
                .applyTo(state.auth()));
    }

    private Store write(Store state, RequestOp... ops) {
        return store.handle(state, new RevisionedStore.Write(all(ops), ReplicatedBehaviorTestKit.replyTo()))
                .state();
    }

    static byte[] export(Store state) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        EtcdDatabaseExporter.of(state).writeTo(file::writeBytes);
        file.writeBytes(Hashing.sha256().hashBytes(file.toByteArray()).asBytes());
        return file.toByteArray();
    }

    private static SnapshotFile open(byte[] file) throws IOException {
        return new SnapshotFile(
                (position, target) -> System.arraycopy(file, (int) position, target, 0, target.length),
                file.length,
                1 << 20);
    }

    private static List<ImportBatch> batches(Store state) throws IOException {
        List<ImportBatch> batches = new ArrayList<>();
        open(export(state)).forEachBatch(batches::add);
        return batches;
    }

    private ReplicatedBehaviorTestKit.Outcome<Event, Store> add(Store state, ImportBatch batch) {
        return store.handle(state, new RevisionedStore.Import(batch, ReplicatedBehaviorTestKit.replyTo()));
    }

    @Test
    void repeatedBatchesRebuildEveryRevision() throws IOException {
        Store source = source();
        List<ImportBatch> batches = batches(source);
        Store state = Store.EMPTY;

        for (ImportBatch batch : batches) {
            state = add(add(add(state, batch).state(), batch).state(), batches.getFirst())
                    .state();
        }

        assertEquals(5, state.compactedRevision());
        assertEquals(
                source.from(0).stream().map(Revision::keys).toList(),
                state.from(0).stream().map(Revision::keys).toList());
        assertEquals(
                source.from(6).stream().map(Revision::changes).toList(),
                state.from(6).stream().map(Revision::changes).toList());
        assertEquals(source.leasesById(), state.leasesById());
        assertEquals(source.latest().storedBytes(), state.latest().storedBytes());
        assertTrue(state.auth().user("ann").isCertificateOnly());
        assertFalse(state.imported().isInProgress());
    }

    @Test
    void anImportAndOtherWritesExcludeEachOther() throws IOException {
        ImportBatch first = batches(source()).getFirst();
        Store importing = add(Store.EMPTY, first).state();
        var notEmpty = new RevisionedStore.Refused(EtcdError.STORE_NOT_EMPTY);

        assertEquals(notEmpty, add(write(Store.EMPTY, put("k", "v")), first).reply());
        assertEquals(notEmpty, add(importing, batches(Store.EMPTY).get(1)).reply());
        assertEquals(
                new RevisionedStore.Refused(EtcdError.IMPORT_IN_PROGRESS),
                store.handle(
                                importing,
                                new RevisionedStore.Write(all(put("k", "v")), ReplicatedBehaviorTestKit.replyTo()))
                        .reply());
    }

    @Test
    void refusesACorruptTruncatedOrOversizedSnapshot() {
        byte[] intact = export(source());
        byte[] corrupt = intact.clone();
        corrupt[50_000] ^= 1;

        assertRefused("hash does not match", corrupt, AMPLE);
        assertRefused("etcdctl snapshot save", Arrays.copyOf(intact, intact.length - 32), AMPLE);
        assertRefused("not an etcd database", new byte[8224], AMPLE);
        assertRefused("uitto-etcd.store-bytes", intact, new Limits(100, 100_000, 100_000, 1));
    }

    private static void assertRefused(String reason, byte[] file, Limits limits) {
        String message = String.valueOf(
                assertThrows(InvalidSnapshotException.class, () -> SnapshotImporter.load(open(file), limits))
                        .getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void refusesToOpenEtcdsDataFolder(@TempDir Path folder) throws IOException {
        Files.createDirectories(folder.resolve("member/snap"));

        SettingsRefused refusal = assertThrows(SettingsRefused.class, () -> EmbeddedEtcd.start(folder));

        assertTrue(String.valueOf(refusal.getMessage()).contains("--import-snapshot"), refusal::toString);
        assertArrayEquals(new String[] {"member"}, folder.toFile().list());
    }

    @Tag("thorough")
    @Test
    void importsOnceAndKeepsUsersAndTokensInASnapshot(@TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("saved.db"), export(source()));
        Map<String, String> importing = Map.of("uitto-etcd.import-snapshot", file.toString());
        JsonClient root;
        try (EmbeddedEtcd etcd = AuthTest.start(folder.resolve("data"), importing)) {
            root = JsonClient.of(etcd.endpoint()).enableAuth();
            root.ok("lease/revoke", "{'ID':7}");
            assertEquals(
                    SnapshotOutcome.Result.TAKEN,
                    Raft.get(etcd.system())
                            .operations()
                            .takeSnapshot(RevisionedStore.NAME, "127.0.0.1:1", Duration.ofSeconds(60))
                            .toCompletableFuture()
                            .get()
                            .result());
        }

        try (EmbeddedEtcd etcd = AuthTest.start(folder.resolve("data"), importing)) {
            var all = root.at(etcd.endpoint()).ok("kv/range", "{'key':<k>,'range_end':<m>,'count_only':true}");
            assertEquals(
                    List.of(200, 8),
                    List.of(
                            all.path("count").asInt(),
                            all.at("/header/revision").asInt()));
            assertEquals(
                    "etcdserver: user name is empty",
                    JsonClient.of(etcd.endpoint()).error("kv/range", "{'key':<k>}"));
        }
        Files.write(file, export(Store.EMPTY));
        assertThrows(SettingsRefused.class, () -> AuthTest.start(folder.resolve("data"), importing));
    }
}
