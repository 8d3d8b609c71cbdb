package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests that cover five values of 1 MB, on a node with  the shortest history. */
@Tag("thorough")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class LargeRequestsTest {
    private static final String VALUE = "eHh4".repeat(333_334);
    private static final String ALL = "'key':<k>,'range_end':<l>";
    private static final String RANGE = "{'request_range':{" + ALL + "}}";

    private EmbeddedEtcd etcd;
    private JsonClient client;

    @BeforeAll
    void start(@TempDir Path folder) {
        etcd = AuthTest.start(folder, Map.of("uitto-etcd.history.revisions", 1, "uitto-etcd.store-bytes", 5_500_000));
        client = JsonClient.of(etcd.endpoint());
    }

    @AfterAll
    void stop() {
        etcd.close();
    }

    @BeforeEach
    void fill() {
        client.ok("kv/deleterange", "{" + ALL + "}");
        for (int i = 0; i < 5; i++) {
            client.ok("kv/put", "{'key':<k" + i + ">,'value':'" + VALUE + "'}");
        }
    }

    private static long largeValuesIn(JsonNode response) {
        return response.findValuesAsText("value").stream().filter(VALUE::equals).count();
    }

    private int keyCount() {
        return client.ok("kv/range", "{" + ALL + ",'count_only':true}")
                .path("count")
                .asInt();
    }

    @Test
    void aDeleteReturnsAllPreviousValues() {
        JsonNode response = client.ok("kv/deleterange", "{" + ALL + ",'prev_kv':true}");

        assertEquals(5, response.path("deleted").asInt());
        assertEquals(5, largeValuesIn(response));
        assertEquals(0, keyCount());
        assertEquals(client.ok("kv/range", "{'key':<k>}").at("/header/revision"), response.at("/header/revision"));
    }

    @Test
    void eachOperationOfATransactionSeesTheEarlierOnes() {
        JsonNode results = client.ok(
                        "kv/txn",
                        "{'success':[" + RANGE + ",{'request_put':{'key':<k0>,'prev_kv':true}},"
                                + "{'request_txn':{'success':[{'request_delete_range':{'key':<k3>,'range_end':<l>,'prev_kv':true}}]}},"
                                + RANGE + "]}")
                .path("responses");

        assertEquals(5, largeValuesIn(results.path(0)));
        assertEquals(1, largeValuesIn(results.path(1)));
        assertEquals(2, largeValuesIn(results.path(2)));
        assertEquals(2, largeValuesIn(results.path(3)));
        assertEquals(3, keyCount());
    }

    @Test
    void aBranchWithoutWritesReadsTheLatestRevision() {
        JsonNode response = client.ok(
                "kv/txn",
                "{'compare':[{'key':<k4>,'target':'VERSION','version':0}],"
                        + "'success':[{'request_put':{'key':<k9>}}],'failure':[" + RANGE + "]}");

        assertFalse(response.path("succeeded").asBoolean());
        assertEquals(5, largeValuesIn(response));
    }

    @Test
    void aResponseOfGigabytesIsRefusedWithoutEffect() {
        String nested = "{'request_txn':{'success':" + Collections.nCopies(50, RANGE) + "}}";
        String reads = String.join(",", Collections.nCopies(50, nested));

        for (String ops : List.of(reads, reads + ",{'request_put':{'key':<k9>}}")) {
            String error = client.error("kv/txn", "{'success':[" + ops + "]}");
            assertTrue(error.contains("covers too much data"), error);
        }
        assertEquals(5, keyCount());
    }

    @Test
    void theAlarmIsListedWhileTheQuotaIsExceeded() {
        client.ok("kv/put", "{'key':<k5>,'value':'" + VALUE + "'}");

        assertEquals(EtcdError.NO_SPACE.message(), client.error("kv/put", "{'key':<k6>}"));
        assertEquals(List.of("NOSPACE"), client.ok("maintenance/alarm", "{}").findValuesAsText("alarm"));
        assertTrue(
                client.ok("maintenance/status", "{}").path("errors").toString().contains("alarm:NOSPACE"));

        client.ok("kv/deleterange", "{'key':<k5>}");

        assertFalse(client.ok("maintenance/alarm", "{}").has("alarms"));
    }

    @Test
    void transactionsNestUpToTheDepthThatNodesCanParse() {
        String open = "{'success':[{'request_txn':";
        String deepest =
                open.repeat(47) + "{'success':[" + RANGE + ",{'request_put':{'key':<k9>}}]}" + "}]}".repeat(47);

        assertEquals(5, largeValuesIn(client.ok("kv/txn", deepest)));
        assertEquals(EtcdError.TOO_MANY_OPS.message(), client.error("kv/txn", open + deepest + "}]}"));
    }
}
