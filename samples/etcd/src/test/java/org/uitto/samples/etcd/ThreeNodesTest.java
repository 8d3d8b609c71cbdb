package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/** Tokens and alarms are the same on all nodes. */
@Tag("thorough")
@Timeout(180)
class ThreeNodesTest {
    private final List<EmbeddedEtcd> nodes = new ArrayList<>();

    private void start(Path folder, String... settings) {
        Map<String, String> members = new TreeMap<>();
        List<Config> configs = new ArrayList<>();
        for (String own : settings) {
            String node = "n" + members.size();
            int port = LoopbackPorts.one();
            members.put(node, "127.0.0.1:" + port);
            configs.add(ConfigFactory.parseString(own + "\nuitto.node = " + node
                            + "\npekko.remote.artery { canonical.port = " + port + ", bind.port = " + port + " }")
                    .withFallback(EmbeddedEtcd.single(folder.resolve(node))));
        }
        configs.stream()
                .map(config -> config.withValue("uitto.members", ConfigValueFactory.fromMap(members)))
                .map(config -> CompletableFuture.supplyAsync(
                        () -> EmbeddedEtcd.start(config, EmbeddedEtcd.LOOPBACK, 0), task -> new Thread(task).start()))
                .toList()
                .forEach(started -> nodes.add(started.join()));
    }

    @AfterEach
    void stop() {
        nodes.forEach(EmbeddedEtcd::close);
    }

    /** The first node has a longer TTL, so that a pause of the test does not end the token there. */
    @Test
    void aTokenThatIsUsedOnOneNodeIsValidOnAnother(@TempDir Path folder) throws InterruptedException {
        start(folder, "uitto-etcd.auth.token-ttl = 30s", "uitto-etcd.auth.token-ttl = 2s", "");

        JsonClient unused = JsonClient.of(nodes.get(0).endpoint()).enableAuth();
        JsonClient used = unused.login("root", "secret");
        long expiryMillis = System.currentTimeMillis() + 2_000;
        used.ok("lease/grant", "{'ID':1,'TTL':600}");

        await().pollInterval(Duration.ofMillis(100)).until(() -> {
            used.ok("kv/range", "{'key':<k>}");
            return System.currentTimeMillis() > expiryMillis
                    && used.at(nodes.get(1).endpoint())
                            .error("lease/keepalive", "{'ID':1}")
                            .isEmpty();
        });

        assertEquals(
                "etcdserver: invalid auth token",
                unused.at(nodes.get(1).endpoint()).error("lease/keepalive", "{'ID':1}"));
    }

    @Test
    void everyNodeListsTheAlarmWhileOneIsAtItsMemoryLimit(@TempDir Path folder) throws InterruptedException {
        byte[] ballast = new byte[(int) (Runtime.getRuntime().maxMemory() / 50)];
        try {
            start(folder, "", "", "uitto.memory.limit = 1%");
            JsonClient client = JsonClient.of(nodes.getFirst().endpoint());
            System.gc(); // The limit applies to the live objects.

            await().pollInterval(Duration.ofMillis(100))
                    .until(() -> client.error("kv/put", "{'key':<k>}").equals(EtcdError.NO_SPACE.message()));

            for (EmbeddedEtcd node : nodes) {
                await().pollInterval(Duration.ofMillis(100))
                        .until(() -> client.at(node.endpoint())
                                .ok("maintenance/alarm", "{}")
                                .findValuesAsText("alarm")
                                .equals(List.of("NOSPACE")));
            }
        } finally {
            Reference.reachabilityFence(ballast);
        }
    }
}
