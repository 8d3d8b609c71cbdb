package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.options.WatchOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.LoopbackPorts;

/** The etcd service embedded in a test's process. samples/etcd/manual.md quotes the first test. */
@Timeout(120)
class EmbeddedEtcdTest {
    private static final ByteSequence KEY = ByteSequence.from("colour", UTF_8);

    @Test
    void keepsItsDataAcrossARestart(@TempDir Path folder) throws Exception {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(folder);
                Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            client.getKVClient().put(KEY, ByteSequence.from("blue", UTF_8)).get();
        }

        try (EmbeddedEtcd again = EmbeddedEtcd.start(folder);
                Client client = Client.builder().endpoints(again.endpoint()).build()) {
            var found = client.getKVClient().get(KEY).get();

            assertEquals("blue", found.getKvs().getFirst().getValue().toString());
            assertEquals(2, found.getHeader().getRevision());
        }
    }

    /** Clients resume a watch after UNAVAILABLE, and give it up after CANCELLED. */
    @Tag("thorough")
    @Test
    void aWatchEndsAsUnavailableWhenTheNodeStops(@TempDir Path folder) throws Exception {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        CompletableFuture<Object> created = new CompletableFuture<>();
        EmbeddedEtcd etcd = EmbeddedEtcd.start(folder);
        try (Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            try (etcd) {
                client.getWatchClient()
                        .watch(
                                KEY,
                                WatchOption.builder().withCreateNotify(true).build(),
                                created::complete,
                                failure::complete);
                created.get();
            }

            assertEquals(ErrorCode.UNAVAILABLE, ((EtcdException) failure.get()).getErrorCode());
        }
    }

    @Test
    @Tag("thorough")
    void terminatesWhenItsDiskIsGone(@TempDir Path folder) throws Exception {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(folder);
                Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            ByteSequence much = ByteSequence.from(new byte[1024 * 1024]);
            Files.move(folder.resolve("journal"), folder.resolve("elsewhere"));
            Files.createFile(folder.resolve("journal")); // Prevents the directory from being recreated.

            CompletableFuture<Done> ended = etcd.system().getWhenTerminated().toCompletableFuture();
            while (!ended.isDone()) { // Writes until the open segment is full.
                CompletableFuture.anyOf(ended, client.getKVClient().put(KEY, much))
                        .exceptionally(_ -> null)
                        .get();
            }

            assertTrue(etcd.node().haltReason().isPresent());
        }
    }

    @Tag("thorough")
    @Test
    void refusesTheDataOfAnotherCluster(@TempDir Path folder) {
        var others = ConfigFactory.parseString("uitto.cluster = other").withFallback(EmbeddedEtcd.single(folder));
        EmbeddedEtcd.start(others, EmbeddedEtcd.LOOPBACK, 0).close();

        SettingsRefused refused = assertThrows(SettingsRefused.class, () -> EmbeddedEtcd.start(folder));

        assertTrue(String.valueOf(refused.getMessage()).contains("other/default"), refused::getMessage);
    }

    @ParameterizedTest
    @CsvSource({
        "uitto-etcd.store-bytes, 2047 MiB",
        "uitto-etcd.store-bytes, 0",
        "uitto-etcd.history.revisions, 0",
        "uitto-etcd.history.bytes, 3 GiB",
        "uitto-etcd.progress-interval, 0 s",
        "uitto-etcd.max-request-bytes, 0",
        "uitto-etcd.tls.cert-file, missing.crt",
        "uitto-etcd.tls.trusted-ca-file, missing.crt",
        "uitto-etcd.addresses.default, \"127.0.0.1:65536\"",
        "uitto-etcd.addresses.other, 2379"
    })
    void rejectsInvalidSettingsBeforeItTouchesTheData(String path, String value, @TempDir Path folder) {
        var settings = EmbeddedEtcd.single(folder).withValue(path, ConfigValueFactory.fromAnyRef(value));

        SettingsRefused refused = assertThrows(
                SettingsRefused.class, () -> EmbeddedEtcd.start(settings, EmbeddedEtcd.LOOPBACK, LoopbackPorts.one()));

        assertTrue(String.valueOf(refused.getMessage()).contains(path), refused::getMessage);
        assertTrue(Files.notExists(folder.resolve("journal")));
    }

    @Test
    void reportsAMissingAddressSetting(@TempDir Path folder) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(), "none", EmbeddedEtcd.single(folder).resolve());
        try {
            SettingsRefused refused = assertThrows(SettingsRefused.class, () -> EmbeddedEtcd.serve(system));

            assertTrue(String.valueOf(refused.getMessage()).contains("uitto-etcd.addresses"), refused::getMessage);
        } finally {
            ActorSystems.stop(system);
        }
    }

    @Tag("thorough")
    @Test
    void advertisesTheConfiguredAddress(@TempDir Path folder) throws Exception {
        var settings = EmbeddedEtcd.single(folder)
                .withValue("uitto-etcd.addresses.default", ConfigValueFactory.fromAnyRef("etcd.example:2379"));

        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(settings, EmbeddedEtcd.LOOPBACK, LoopbackPorts.one());
                Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
            var members = client.getClusterClient().listMember().get().getMembers();

            assertEquals(
                    List.of(URI.create("http://etcd.example:2379")),
                    members.getFirst().getClientURIs());
        }
    }

    @Test
    void refusesAPortInUseBeforeItTouchesTheData(@TempDir Path folder) throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = other.getLocalPort();

            SettingsRefused refused = assertThrows(
                    SettingsRefused.class,
                    () -> EmbeddedEtcd.start(EmbeddedEtcd.single(folder), EmbeddedEtcd.LOOPBACK, port));

            assertTrue(
                    String.valueOf(refused.getMessage()).startsWith("Can't listen at 127.0.0.1:" + port + ": "),
                    refused::getMessage);
            assertTrue(Files.notExists(folder.resolve("journal")));
        }
    }
}
