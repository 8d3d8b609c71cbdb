package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.internal.testing.Etcdctl;
import org.uitto.tools.server.LoopbackPorts;

/** {@code etcdctl snapshot} saves this service's data, and etcd can be restored from it. */
@Timeout(300)
class SnapshotTest {
    /** Enough keys to need more than one branch page in the snapshot's B+ tree. */
    private static final int KEYS = 10_000;

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    /** Fills the store and returns the id of a lease in the format of {@code etcdctl}. */
    private static String fill(Client client) throws Exception {
        KV kv = client.getKVClient();
        for (int i = 0; i < KEYS; i += 100) {
            kv.txn()
                    .Then(IntStream.range(i, i + 100)
                            .mapToObj(each -> Op.put(bytes("key-" + each), bytes("1"), PutOption.DEFAULT))
                            .toArray(Op[]::new))
                    .commit()
                    .get();
        }
        kv.put(bytes("large"), bytes("x".repeat(100_000))).get();
        kv.put(bytes("key-1"), bytes("2")).get();
        kv.delete(bytes("key-2")).get();
        kv.compact(80).get();
        long lease = client.getLeaseClient().grant(3_600).get().getID();
        kv.put(
                        bytes("leased"),
                        bytes("1"),
                        PutOption.builder().withLeaseId(lease).build())
                .get();
        return Long.toHexString(lease);
    }

    @Tag("thorough")
    @Test
    void etcdRestoresAllRevisionsAndLeases(@TempDir Path folder) throws Exception {
        assumeTrue(
                DebianEtcd.has("etcd") && DebianEtcd.has("etcdctl"),
                "Needs the programs of Debian's packages etcd-server and etcd-client");
        try (EmbeddedEtcd ours = EmbeddedEtcd.start(folder.resolve("ours"));
                Client client = Client.builder().endpoints(ours.endpoint()).build()) {
            String lease = fill(client);
            Etcdctl own = new Etcdctl(ours.endpoint().toString(), folder);
            assertEquals("Snapshot saved at FOLDER/saved\nexit code 0", own.run("snapshot save $FOLDER/saved"));
            String restored = own.run("snapshot restore $FOLDER/saved --data-dir=$FOLDER/default");
            assertTrue(restored.endsWith("exit code 0"), restored);

            try (DebianEtcd etcd = DebianEtcd.start(folder, LoopbackPorts::one)) {
                Etcdctl theirs = new Etcdctl(etcd.endpoint(), folder);
                for (String query : List.of(
                        "get '' --from-key -w json",
                        "get '' --from-key --rev=80 -w json",
                        "get '' --from-key --rev=79",
                        "get key-1 --rev=102 -w json",
                        "get key-2 --rev=103 -w json",
                        "2: watch key-2 --rev=90",
                        "lease timetolive --keys " + lease)) {
                    assertEquals(own.run(query), theirs.run(query), query);
                }
            }
        }
    }
}
