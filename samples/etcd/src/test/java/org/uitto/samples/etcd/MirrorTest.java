package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.tools.server.LoopbackPorts;

/**
 * {@code etcdctl make-mirror} copies keys between etcd and this service, in both directions, and follows later changes.
 */
@Timeout(300)
class MirrorTest {
    /** More than the mirror's batch size. */
    private static final int KEYS = 1_100;

    @BeforeAll
    static void needsEtcd() {
        assumeTrue(
                DebianEtcd.has("etcd") && DebianEtcd.has("etcdctl"),
                "Needs the programs of Debian's packages etcd-server and etcd-client");
    }

    @Tag("thorough")
    @Test
    void copiesFromEtcdAndFollowsChanges(@TempDir Path folder) throws Exception {
        try (DebianEtcd etcd = DebianEtcd.start(Files.createDirectory(folder.resolve("etcd")), LoopbackPorts::one);
                EmbeddedEtcd ours = EmbeddedEtcd.start(folder.resolve("ours"))) {
            assertMirrored(etcd.endpoint(), ours.endpoint().toString(), folder.resolve("mirror.log"));
        }
    }

    @Tag("long")
    @Test
    void copiesToEtcdAndFollowsChanges(@TempDir Path folder) throws Exception {
        try (DebianEtcd etcd = DebianEtcd.start(Files.createDirectory(folder.resolve("etcd")), LoopbackPorts::one);
                EmbeddedEtcd ours = EmbeddedEtcd.start(folder.resolve("ours"))) {
            assertMirrored(ours.endpoint().toString(), etcd.endpoint(), folder.resolve("mirror.log"));
        }
    }

    private static void assertMirrored(String from, String to, Path log) throws Exception {
        try (Client source = Client.builder().endpoints(from).build();
                Client copy = Client.builder().endpoints(to).build()) {
            KV kv = source.getKVClient();
            for (int i = 0; i < KEYS; i += 100) { // Stays below etcd's limit of operations per transaction.
                kv.txn().Then(puts(i, i + 100)).commit().get();
            }
            Process mirror = mirror(from, to, log);
            try {
                awaitSame(source, copy, mirror, log);

                kv.put(bytes("key-0005"), bytes("changed")).get();
                kv.delete(bytes("key-0006")).get();
                kv.txn()
                        .Then(
                                Op.put(bytes("new"), bytes("1"), PutOption.DEFAULT),
                                Op.delete(bytes("key-0007"), DeleteOption.DEFAULT))
                        .commit()
                        .get();

                awaitSame(source, copy, mirror, log);
            } finally {
                mirror.destroyForcibly().onExit().join();
            }
        }
    }

    private static Op[] puts(int first, int end) {
        Op[] puts = new Op[end - first];
        for (int i = first; i < end; i++) {
            puts[i - first] = Op.put(bytes("key-%04d".formatted(i)), bytes("value " + i), PutOption.DEFAULT);
        }
        return puts;
    }

    private static Process mirror(String from, String to, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(List.of("etcdctl", "--endpoints=" + from, "make-mirror", to))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("ETCDCTL_API", "3");
        return builder.start();
    }

    private static void awaitSame(Client source, Client copy, Process mirror, Path log) throws Exception {
        Map<String, String> expected = all(source);
        await().until(() -> all(copy).equals(expected) || !mirror.isAlive());
        assertEquals(expected, all(copy), () -> "The mirror has exited: " + text(log));
    }

    private static String text(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static Map<String, String> all(Client client) throws Exception {
        ByteSequence everything = bytes("\0");
        Map<String, String> all = new TreeMap<>();
        client.getKVClient()
                .get(everything, GetOption.builder().withRange(everything).build())
                .get()
                .getKvs()
                .forEach(each ->
                        all.put(each.getKey().toString(), each.getValue().toString()));
        return all;
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
