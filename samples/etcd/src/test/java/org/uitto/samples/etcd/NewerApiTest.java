package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/** What software for etcd 3.5 and its operators use: probes, metrics, fragments and watches across compactions. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class NewerApiTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String metrics = "127.0.0.1:" + LoopbackPorts.one();
    private EmbeddedEtcd etcd;

    @BeforeAll
    void start(@TempDir Path folder) {
        Config settings = ConfigFactory.parseString("""
                uitto-etcd { max-txn-ops = 200, max-request-bytes = 10000, history.revisions = 8, metrics-addresses = ["%s"] }
                """.formatted(metrics));
        etcd = EmbeddedEtcd.start(settings.withFallback(EmbeddedEtcd.single(folder)), EmbeddedEtcd.LOOPBACK, 0);
    }

    @AfterAll
    void stop() {
        etcd.close();
    }

    private String get(String url) throws Exception {
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    /** Returns the first {@code count} messages of the response. */
    private List<JsonNode> post(String path, String body, int count) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(etcd.endpoint() + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .timeout(Duration.ofMinutes(1))
                .build();
        List<JsonNode> messages = new ArrayList<>();
        try (Stream<String> lines = http.send(request, BodyHandlers.ofLines()).body()) {
            for (String line : lines.limit(count).toList()) {
                messages.add(JSON.readTree(line));
            }
        }
        return messages;
    }

    private JsonNode post(String path, String body) throws Exception {
        return post(path, body, 1).getFirst();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static String keyValue(String key, String value) {
        return "{'key':'" + base64(key) + "','value':'" + base64(value) + "'}";
    }

    private long put(String key, String value) throws Exception {
        return post("kv/put", keyValue(key, value)).at("/header/revision").asLong();
    }

    private static String prefix(String name) {
        return "'key':'" + base64(name + "/") + "','range_end':'" + base64(name + "0") + "'";
    }

    /** Returns the first {@code count} responses after the one that confirms the watch. */
    private List<JsonNode> watch(String name, long revision, String options, int count) throws Exception {
        String request = "{'create_request':{" + prefix(name) + ",'start_revision':" + revision + options + "}}";
        return post("watch", request, count + 1).stream()
                .skip(1)
                .map(message -> message.path("result"))
                .toList();
    }

    @Test
    void answersProbes() throws Exception {
        String url = etcd.endpoint().toString();

        assertEquals("200 {\"etcdserver\":\"3.5.24\",\"etcdcluster\":\"3.5.0\"}", get(url + "/version"));
        assertEquals("200 ok\n", get(url + "/livez"));
        assertEquals("200 ok\n", get(url + "/readyz/linearizable_read"));
        assertEquals(
                "200 [+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n",
                get(url + "/readyz?verbose&exclude=data_corruption"));
        assertTrue(get(url + "/readyz/other").startsWith("404 "));
    }

    @Test
    void servesNoDataAtTheMetricsAddress() throws Exception {
        assertEquals("200 ok\n", get("http://" + metrics + "/readyz"));
        assertTrue(get("http://" + metrics + "/v3/kv/range").startsWith("404 "));
    }

    @Test
    void countsCallsAndWrites() throws Exception {
        put("counted", "1");
        post("lease/revoke", "{'ID':7}");

        String text = get("http://" + metrics + "/metrics");

        for (String line : List.of(
                "grpc_server_handled_total{grpc_code=\"NotFound\",grpc_method=\"LeaseRevoke\","
                        + "grpc_service=\"etcdserverpb.Lease\",grpc_type=\"unary\"} 1",
                "etcd_server_leader_changes_seen_total 1",
                "etcd_server_proposals_failed_total 0",
                "etcd_server_proposals_pending 0")) {
            assertTrue(text.contains("\n" + line + "\n"), line + " in " + text);
        }
        for (String name : List.of(
                "etcd_disk_wal_fsync_duration_seconds_count",
                "etcd_disk_backend_commit_duration_seconds_count",
                "etcd_network_client_grpc_received_bytes_total",
                "etcd_network_client_grpc_sent_bytes_total",
                "etcd_server_proposals_applied_total")) {
            assertTrue(text.matches("(?s).*\n" + name + " [1-9].*"), name + " in " + text);
        }
    }

    @Test
    void limitsTransactionsToTheConfiguredSize() throws Exception {
        assertTrue(transaction(200).path("succeeded").asBoolean());
        assertEquals(
                "etcdserver: too many operations in txn request",
                transaction(201).path("error").asText());
    }

    private JsonNode transaction(int puts) throws Exception {
        return post(
                "kv/txn",
                IntStream.range(0, puts)
                        .mapToObj(i -> "{'request_put':" + keyValue("txn/" + i, "") + "}")
                        .collect(Collectors.joining(",", "{'success':[", "]}")));
    }

    @Test
    void splitsALargeRevisionOnlyOnRequest() throws Exception {
        for (int i = 0; i < 5; i++) {
            put("large/" + i, "x".repeat(4_000));
        }
        long deletion = post("kv/deleterange", "{" + prefix("large") + "}")
                .at("/header/revision")
                .asLong();

        List<JsonNode> fragments = watch("large", deletion, ",'prev_kv':true,'fragment':true", 3);
        JsonNode whole = watch("large", deletion, ",'prev_kv':true", 1).getFirst();

        assertEquals(
                List.of("2 true", "2 true", "1 false"),
                fragments.stream()
                        .map(each -> each.path("events").size() + " "
                                + each.path("fragment").asBoolean())
                        .toList());
        assertEquals(5, whole.path("events").size());
    }

    @Test
    void resumesAQuietWatchAfterAutomaticCompactionOnly() throws Exception {
        long seen = put("quiet/a", "1");
        for (int i = 0; i < 20; i++) {
            put("busy/a", "1");
        }
        long next = put("quiet/b", "2");

        JsonNode resumed = watch("quiet", seen + 1, "", 1).getFirst();

        assertFalse(resumed.path("canceled").asBoolean(), resumed::toString);
        assertEquals(next, resumed.at("/events/0/kv/mod_revision").asLong());
        assertTrue(watch("busy", seen + 1, "", 1).getFirst().path("canceled").asBoolean());

        post("kv/compaction", "{'revision':" + (next - 1) + "}");
        assertEquals(
                next - 1,
                watch("quiet", seen + 1, "", 1)
                        .getFirst()
                        .path("compact_revision")
                        .asLong());
    }
}
