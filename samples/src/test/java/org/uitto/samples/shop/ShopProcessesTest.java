package org.uitto.samples.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.journals.PostgresqlServer;

/** The shop on three processes, with its view in PostgreSQL. */
@Tag("long")
@Timeout(600)
class ShopProcessesTest {
    /**
     * The log is compacted during the test, so a restarted node installs a snapshot and projections read retained events. The lease
     * outlasts the pauses of a busy machine.
     */
    private static final String SETTINGS = """
            uitto.snapshot { after-log-bytes = 64 KiB, retained-log-bytes = 4 KiB }
            uitto.sharded-daemon-process.lease-timeout = 6 s""";

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void theViewIsExactAfterTheLeaderAndAProjectingNodeWereKilled() throws Exception {
        Optional<Path> programs = PostgresqlServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed. On Debian: apt-get install postgresql");
        try (PostgresqlServer server = PostgresqlServer.start(programs.get());
                ShopCluster shop = new ShopCluster(server, SETTINGS, LocalCluster.Options.QUICK_START);
                CartLoad load = new CartLoad(shop.client(), 200)) {
            shop.startAll();
            shop.awaitProjectingEverywhere();
            shop.kill(shop.leader());
            shop.startAll();
            shop.awaitProjectingEverywhere();
            shop.kill(shop.follower());

            Map<String, Long> quantities = load.finish();
            shop.awaitView(quantities);

            String node = shop.uri(shop.leader());
            assertServesCarts(node + "/carts/ann");
            quantities.putAll(Map.of("tea", 2L, "jam", 0L));
            shop.awaitView(quantities);
            assertTrue(request("GET", node + "/popular").endsWith("\"tea\":2,\"jam\":0}"));
        }
    }

    private void assertServesCarts(String cart) throws Exception {
        assertEquals("400 The cart is empty", request("POST", cart + "/checkout"));
        assertEquals("400 The quantity must be from 1 to 1000", request("POST", cart + "/items/tea?quantity=0"));
        assertEquals(
                "200 {\"items\":{\"tea\":2},\"checkedOut\":false}", request("POST", cart + "/items/tea?quantity=2"));
        request("POST", cart + "/items/jam?quantity=1");
        request("DELETE", cart + "/items/jam");
        request("POST", cart + "/checkout");
        assertEquals("200 {\"items\":{\"tea\":2},\"checkedOut\":true}", request("GET", cart));
    }

    private String request(String method, String uri) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(uri))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }
}
