package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The JSON gateway over raw HTTP connections, including pipelining and early disconnects. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class JsonGatewayTest {
    private EmbeddedEtcd etcd;

    @BeforeAll
    void start(@TempDir Path folder) {
        etcd = EmbeddedEtcd.start(folder);
    }

    @AfterAll
    void stop() {
        etcd.close();
    }

    private Socket ask(String path, String body) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), etcd.endpoint().getPort());
        String head = "POST %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n";
        socket.getOutputStream().write((head.formatted(path, body.length()) + body).getBytes(UTF_8));
        return socket;
    }

    private String answer(String path, String body) throws IOException {
        try (Socket socket = ask(path, body)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void answersPipelinedRequestsInOrder() throws IOException {
        String get = "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n";
        String health = "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n";
        String post = "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: 14\r\n\r\n{\"key\":\"YQ==\"}";
        String last = "GET /v3/lease/grant HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), etcd.endpoint().getPort())) {
            socket.getOutputStream().write((get + health + post + last).getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertTrue(
                    response.matches(
                            "(?s)HTTP/1.1 200 .*etcdserver.*HTTP/1.1 200 .*\\{\"health\":\"true\",\"reason\":\"\"}.*HTTP/1.1 200 .*header"
                                    + ".*HTTP/1.1 405 .*"),
                    response);
        }
    }

    private String get(String path) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), etcd.endpoint().getPort())) {
            String head = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void answersKubernetesProbes() throws IOException {
        String response = get("/health?exclude=NOSPACE");
        assertTrue(
                response.startsWith("HTTP/1.1 200 ") && response.endsWith("{\"health\":\"true\",\"reason\":\"\"}"),
                response);
    }

    @Test
    void hasMetricsUnderEtcdsNames() throws IOException {
        String response = get("/metrics");
        assertTrue(response.contains("\netcd_server_has_leader 1\n"), response);
        assertTrue(response.contains("\netcd_mvcc_db_total_size_in_bytes "), response);
    }

    private String exchange(String request) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), etcd.endpoint().getPort())) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void sendsNoChunksInHttp10() throws IOException {
        String head = "POST /v3/%s HTTP/1.0\r\nConnection: keep-alive\r\nContent-Length: 14\r\n\r\n";

        String unary = exchange(head.formatted("kv/range") + "{\"key\":\"YQ==\"}");
        String stream = exchange(head.formatted("lease/keepalive") + "{\"ID\":\"12345\"}");

        assertFalse((unary + stream).contains("chunked"), unary + stream);
        assertTrue(unary.matches("(?s)HTTP/1.0 200 .*\r\n\r\n\\{\"header.*}"), unary);
        assertTrue(stream.matches("(?s)HTTP/1.0 200 .*\r\n\r\n\\{\"result.*}\n"), stream);
    }

    @Test
    void refusesOversizedRequestsWithEtcdsErrors() throws IOException {
        String put = "{\"key\":\"YQ==\",\"value\":\"%s\"}";

        String large = answer("/v3/kv/put", put.formatted("AAAA".repeat(600_000)));
        assertTrue(large.matches("(?s)HTTP/1.1 400 .*etcdserver: request is too large.*"), large);
        for (int quads : new int[] {720_000, 3_000_000}) {
            String larger = answer("/v3/kv/put", put.formatted("AAAA".repeat(quads)));
            assertTrue(larger.matches("(?s)HTTP/1.1 429 .*received message larger than max .* vs. 2097152.*"), larger);
        }
    }

    @Test
    void refusesMalformedRequests() throws IOException {
        assertTrue(exchange("GET /health?%zz HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 400 "));
        assertTrue(exchange("nonsense\r\n\r\n").startsWith("HTTP/1.1 400 "));
    }

    @Test
    void servesTheV3betaPrefix() throws IOException {
        String response = answer("/v3beta/kv/range", "{\"key\":\"YQ==\"}");
        assertTrue(response.startsWith("HTTP/1.1 200 "), response);
    }

    @Test
    void acceptsSeveralWatchesInOneRequest() throws IOException {
        String create = "{\"create_request\":{\"key\":\"YQ==\"}}";
        String cancel = "{\"cancel_request\":{\"watch_id\":\"%d\"}}";
        String response = answer("/v3/watch", create + create + cancel.formatted(0) + cancel.formatted(1));
        assertTrue(response.matches("(?s).*\"created\":true.*\"watch_id\":\"1\",\"created\":true.*"), response);
    }

    @Test
    void rejectsRequestsWithAnOriginHeader() throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), etcd.endpoint().getPort())) {
            String get =
                    "GET /version HTTP/1.1\r\nHost: localhost\r\nOrigin: http://a.example\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(get.getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertTrue(response.startsWith("HTTP/1.1 403 "), response);
        }
    }

    @Test
    void removesADisconnectedClientFromTheLockQueue() throws IOException, InterruptedException {
        String lock = "{\"name\":\"ZG9vcg==\"}"; // door
        String waiting =
                "{\"key\":\"ZG9vci8=\",\"range_end\":\"ZG9vcjA=\",\"count_only\":true}"; // All keys with the prefix
        // door/.
        String held = answer("/v3/lock/lock", lock);
        assertTrue(held.contains("\"key\":\"ZG9vci"), held);

        Socket second = ask("/v3/lock/lock", lock);
        await().until(() -> answer("/v3/kv/range", waiting).contains("\"count\":\"2\""));
        second.close();

        await().until(() -> answer("/v3/kv/range", waiting).contains("\"count\":\"1\""));
    }
}
