package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/** Tests the routes that an etcd node serves like any other. They need Pekko HTTP, which {@code uitto-etcd} does not depend on. */
@Timeout(120)
class NodeRoutesTest {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String web = "127.0.0.1:" + LoopbackPorts.one();

    @Test
    void servesTheRoutesOfANode(@TempDir Path folder) throws Exception {
        Config settings = ConfigFactory.parseString("uitto-web.addresses.default = \"" + web + "\"");
        EmbeddedEtcd etcd =
                EmbeddedEtcd.start(settings.withFallback(EmbeddedEtcd.single(folder)), EmbeddedEtcd.LOOPBACK, 0);
        try (etcd) {
            await().pollInterval(Duration.ofMillis(50)).until(this::isReady);

            assertEquals("200 live\n", get("/live"));
            assertTrue(get("/cluster/").startsWith("200 "));
            assertTrue(get("/cluster/nodes").contains("http://" + web));
        }
    }

    private boolean isReady() throws Exception {
        try {
            return get("/ready").startsWith("200 ");
        } catch (ConnectException _) {
            return false;
        }
    }

    private String get(String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + web + path)).build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
