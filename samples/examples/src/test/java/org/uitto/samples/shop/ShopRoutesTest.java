package org.uitto.samples.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.Http;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

@Tag("thorough")
class ShopRoutesTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void aRequestWithAnIdempotencyKeyTakesEffectOnce(@TempDir Path folder) throws Exception {
        ActorTestKit actors = ActorTestKit.create(
                "shop",
                ConfigFactory.load(
                        ConfigFactory.parseMap(Map.of("port", LoopbackPorts.one(), "folder", folder.toString()))
                                .withFallback(ConfigFactory.parseResources(ShopTest.class, "node.conf"))));
        try {
            Cart.init(actors.system());
            String cart = "http://127.0.0.1:"
                    + Http.get(actors.system())
                            .newServerAt("127.0.0.1", 0)
                            .bind(new ShopRoutes(actors.system(), new JdbcDataSource()).all())
                            .toCompletableFuture()
                            .get()
                            .localAddress()
                            .getPort()
                    + "/carts/ann";

            for (int i = 0; i < 2; i++) {
                assertEquals("400 The cart is empty", post(cart + "/checkout", "first"));
                assertEquals(
                        "200 {\"items\":{\"tea\":2},\"checkedOut\":false}",
                        post(cart + "/items/tea?quantity=2", "second"));
            }
            assertTrue(post(cart + "/items/tea?quantity=3", "second").startsWith("422 "));
            assertTrue(post(cart + "/checkout", "k".repeat(256)).startsWith("400 An idempotency key"));
            assertEquals("200 {\"items\":{\"tea\":2},\"checkedOut\":true}", post(cart + "/checkout", "third"));
        } finally {
            actors.shutdownTestKit();
        }
    }

    private String post(String uri, String key) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(uri))
                        .header("Idempotency-Key", key)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }
}
