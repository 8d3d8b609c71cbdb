package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ibm.etcd.api.AuthGrpc;
import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.LeaseGrpc;
import com.ibm.etcd.api.LockGrpc;
import com.ibm.etcd.api.MaintenanceGrpc;
import com.ibm.etcd.api.WatchGrpc;
import com.typesafe.config.ConfigFactory;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.options.PutOption;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every service enforces permissions. Ann may read and write the keys under {@code a/}, Will may only write them. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class AuthTest {
    private static final String DENIED = "etcdserver: permission denied";
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    private EmbeddedEtcd etcd;
    private JsonClient anonymous;
    private JsonClient root;
    private Map<String, JsonClient> users;

    static EmbeddedEtcd start(Path data, Map<String, ?> settings) {
        return EmbeddedEtcd.start(
                ConfigFactory.parseMap(settings)
                        .withFallback(ConfigFactory.parseString("uitto-etcd.auth.bcrypt-cost = 4"))
                        .withFallback(EmbeddedEtcd.single(data)),
                EmbeddedEtcd.LOOPBACK,
                0);
    }

    @BeforeAll
    void start(@TempDir Path folder) {
        etcd = start(folder, Map.of());
        anonymous = JsonClient.of(etcd.endpoint());
        root = anonymous.enableAuth();
        root.addUser("ann", "READWRITE", "a/", "a0");
        root.addUser("will", "WRITE", "a/", "a0");
        users = Map.of(
                "ann", anonymous.login("ann", "secret"), "will", anonymous.login("will", "secret"), "root", root);
        for (int lease = 1; lease <= 2; lease++) {
            root.ok("lease/grant", "{'ID':" + lease + ",'TTL':3600}");
        }
        root.ok("kv/put", "{'key':<b/leased>,'lease':2}");
    }

    @AfterAll
    void stop() {
        etcd.close();
    }

    @Test
    void onlyStatusMembersAndAlarmsAreOpenToAnonymousClients() {
        String request = "{'key':<k>,'leader':{'key':<k>},'create_request':{'key':<k>},'ID':1,'TTL':5}";
        List<String> open = Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(method -> JsonGateway.paths(method).getFirst())
                .filter(path -> !anonymous.error(path, request).endsWith("etcdserver: user name is empty"))
                .toList();

        assertEquals(
                List.of("cluster/member/list", "maintenance/alarm", "maintenance/status", "auth/authenticate"), open);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ann  | true  | kv/range             | {'key':<a/>,'range_end':<a0>}
            ann  | false | kv/range             | {'key':<a/>,'range_end':<a1>}
            ann  | false | kv/range             | {'key':<a/>,'range_end':'AA==','count_only':true,'serializable':true}
            will | false | kv/range             | {'key':<a/1>}
            will | true  | kv/put               | {'key':<a/1>}
            will | false | kv/put               | {'key':<a/1>,'prev_kv':true}
            ann  | false | kv/put               | {'key':<a0>}
            ann  | false | kv/put               | {'key':<a/1>,'lease':2}
            will | true  | kv/deleterange       | {'key':<a/1>}
            will | false | kv/deleterange       | {'key':<a/1>,'prev_kv':true}
            ann  | false | kv/deleterange       | {'key':<a/>,'range_end':<c>}
            ann  | true  | kv/txn               | {'compare':[{'key':<a/1>}],'success':[{'request_put':{'key':<a/1>}}]}
            ann  | false | kv/txn               | {'compare':[{'key':<b>}]}
            ann  | false | kv/txn               | {'failure':[{'request_range':{'key':<b>}}]}
            ann  | false | kv/txn               | {'success':[{'request_txn':{'success':[{'request_put':{'key':<b>}}]}}]}
            ann  | false | kv/txn               | {'success':[{'request_txn':{'compare':[{'key':<b>}]}}]}
            ann  | false | kv/txn               | {'success':[{'request_put':{'key':<a/1>,'lease':2}}]}
            will | false | kv/txn               | {'success':[{'request_put':{'key':<a/1>,'prev_kv':true}}]}
            ann  | false | kv/compaction        | {'revision':1}
            ann  | true  | watch                | {'create_request':{'key':<a/>,'range_end':<a0>}}
            ann  | false | watch                | {'create_request':{'key':<a/>,'range_end':'AA==','start_revision':1}}
            will | false | watch                | {'create_request':{'key':<a/1>}}
            ann  | true  | lease/grant          | {'TTL':60}
            ann  | true  | lease/keepalive      | {'ID':1}
            ann  | false | lease/keepalive      | {'ID':2}
            ann  | false | lease/revoke         | {'ID':2}
            ann  | true  | lease/timetolive     | {'ID':2}
            ann  | false | lease/timetolive     | {'ID':2,'keys':true}
            ann  | true  | lock/lock            | {'name':<a/lock>}
            ann  | false | lock/lock            | {'name':<b/lock>,'lease':1}
            will | false | lock/lock            | {'name':<a/other>,'lease':1}
            ann  | false | lock/unlock          | {'key':<b/leased>}
            ann  | true  | election/campaign    | {'name':<a/election>,'lease':1}
            ann  | false | election/campaign    | {'name':<b>,'lease':1}
            ann  | false | election/leader      | {'name':<b>}
            ann  | false | election/observe     | {'name':<b>}
            ann  | false | election/proclaim    | {'leader':{'key':<b/leased>,'rev':2}}
            ann  | false | election/resign      | {'leader':{'key':<b/leased>,'rev':2}}
            ann  | false | maintenance/snapshot | {}
            root | true  | maintenance/snapshot | {}
            ann  | true  | auth/user/get        | {'name':'ann'}
            ann  | false | auth/user/get        | {'name':'will'}
            ann  | true  | auth/role/get        | {'role':'ann'}
            ann  | false | auth/role/get        | {'role':'will'}
            ann  | false | auth/user/grant      | {'user':'ann','role':'root'}
            ann  | false | auth/disable         | {}
            """)
    void checksPermissions(String user, boolean isPermitted, String path, String request) {
        String error = Objects.requireNonNull(users.get(user)).error(path, request);

        assertEquals(isPermitted ? "" : DENIED, error.replaceFirst(".* desc = ", ""));
    }

    @Test
    void reportsTheStatus() {
        var status = root.ok("auth/status", "{}");

        assertTrue(
                status.path("enabled").asBoolean()
                        && status.path("authRevision").asLong() >= 13,
                status::toString);
    }

    @Test
    void aTokenEndsWithItsPasswordAndItsUser() {
        root.addUser("bob", "READWRITE", "bob", "");
        JsonClient before = anonymous.login("bob", "secret");

        root.ok("auth/user/changepw", "{'name':'bob','password':'new'}");
        JsonClient after = anonymous.login("bob", "new");

        assertEquals(INVALID_TOKEN, before.error("kv/put", "{'key':<bob>}"));
        assertEquals(INVALID_TOKEN, before.error("kv/range", "{'key':<bob>}"));
        after.ok("kv/put", "{'key':<bob>}");
        root.ok("auth/user/delete", "{'name':'bob'}");
        root.ok("auth/user/add", "{'name':'bob','password':'new'}");
        assertEquals(INVALID_TOKEN, after.error("kv/range", "{'key':<bob>}"));
    }

    @Test
    void streamsEndWhenTheirPermissionIsRevoked() {
        root.addUser("eve", "READ", "e/", "e0");
        JsonClient eve = anonymous.login("eve", "secret");
        root.ok("kv/put", "{'key':<e/1>}");
        try (Stream<String> watch = eve.stream("watch", "{'create_request':{'key':<e/1>}}");
                Stream<String> observation = eve.stream("election/observe", "{'name':<e>}")) {
            Iterator<String> events = watch.iterator();
            Iterator<String> leaders = observation.iterator();
            assertTrue(events.next().contains("\"created\":true"));
            assertTrue(leaders.next().contains("\"kv\""));

            root.ok("auth/user/revoke", "{'name':'eve','role':'eve'}");
            root.ok("kv/put", "{'key':<e/1>,'value':<hidden>}");

            assertTrue(events.next().contains(DENIED));
            assertTrue(leaders.next().contains(DENIED));
        }
    }

    @Test
    void jetcdAuthenticatesAndHoldsALock() throws Exception {
        ByteSequence key = ByteSequence.from("a/jetcd", UTF_8);
        try (Client client = Client.builder()
                .endpoints(etcd.endpoint())
                .user(ByteSequence.from("ann", UTF_8))
                .password(ByteSequence.from("secret", UTF_8))
                .build()) {
            long lease = client.getLeaseClient().grant(60).get().getID();
            client.getKVClient()
                    .put(key, key, PutOption.builder().withLeaseId(lease).build())
                    .get();
            client.getLockClient()
                    .unlock(client.getLockClient().lock(key, lease).get().getKey())
                    .get();

            assertEquals(1, client.getKVClient().get(key).get().getCount());
            client.getLeaseClient().revoke(lease).get();
            assertEquals(0, client.getKVClient().get(key).get().getCount());
        }
    }

    @Test
    void aSnapshotHasTheUsesOfTokensThatHaveNotExpired() {
        Store state = Store.EMPTY
                .withTokenUses(List.of(1L, -2L), 100, 50)
                .withTokenUses(List.of(-2L), 120, 50)
                .withTokenUses(List.of(3L), 150, 50);
        Serialization serialization = SerializationExtension.get(etcd.system());

        var serializer = serialization.findSerializerFor(state);
        Store read = (Store) serialization
                .deserialize(
                        serializer.toBinary(state), serializer.identifier(), Serializers.manifestFor(serializer, state))
                .get();

        assertEquals(Map.of(-2L, 120L, 3L, 150L), read.tokenUses());
        assertEquals(state, read);
    }

    @Tag("thorough")
    @Test
    void largePreviousValuesNeedReadPermission() {
        for (int i = 0; i < 5; i++) {
            root.ok("kv/put", "{'key':<a/large/" + i + ">,'value':<" + "x".repeat(1_000_000) + ">}");
        }
        String delete = "{'key':<a/large/>,'range_end':<a/large0>,'prev_kv':true}";

        assertEquals(DENIED, anonymous.login("will", "secret").error("kv/deleterange", delete));
        assertEquals(
                5,
                anonymous
                        .login("ann", "secret")
                        .ok("kv/deleterange", delete)
                        .path("prev_kvs")
                        .size());
    }
}
