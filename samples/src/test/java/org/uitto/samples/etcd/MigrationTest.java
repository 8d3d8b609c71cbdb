package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.internal.testing.Etcdctl;
import org.uitto.tools.server.LoopbackPorts;

/** Three nodes take over from a real etcd, and a real etcd takes over from them, with revisions, leases and users. */
@Timeout(500)
class MigrationTest {
    private static void run(Etcdctl etcdctl, String commands) throws IOException, InterruptedException {
        for (String command : commands.lines().toList()) {
            String output = etcdctl.run(command);
            assertTrue(output.endsWith("exit code 0"), command + ": " + output);
        }
    }

    private static List<String> view(Etcdctl etcdctl) throws IOException, InterruptedException {
        List<String> outputs = new ArrayList<>();
        for (String query : List.of(
                "--user=root:top get '' --from-key -w json",
                "--user=root:top get '' --from-key --rev=4 -w json",
                "--user=root:top get team/a --rev=3",
                "6: --user=ann:secret watch team/ --prefix --rev=5",
                "--user=ann:secret get other",
                "--user=root:top user get ann --detail",
                "get team/a")) {
            outputs.add(etcdctl.run(query));
        }
        return outputs;
    }

    @Tag("long")
    @Test
    void aClusterImportsASnapshotAndEtcdRestoresItsOwn(@TempDir Path folder) throws Exception {
        assumeTrue(
                DebianEtcd.has("etcd") && DebianEtcd.has("etcdctl"),
                "Needs the programs of Debian's packages etcd-server and etcd-client");
        List<String> expected;
        try (DebianEtcd etcd = DebianEtcd.start(Files.createDirectory(folder.resolve("old")), LoopbackPorts::one)) {
            Etcdctl old = new Etcdctl(etcd.endpoint(), folder);
            run(old, """
                    put team/a 1
                    put team/b 1
                    put team/a 2
                    del team/b
                    lease grant 3600
                    put team/leased 1 --lease=$LEASE
                    put other <<< %s
                    compact 4
                    user add root:top
                    user add ann:secret
                    role add team
                    role grant-permission team readwrite team/ --prefix
                    user grant-role ann team
                    auth enable
                    --user=root:top snapshot save $FOLDER/old.db""".replace("%s", "x".repeat(30_000)));
            expected = view(old);
        }

        try (EtcdProcesses nodes = EtcdProcesses.start(
                "--import-snapshot", folder.resolve("old.db").toString())) {
            Etcdctl own = new Etcdctl(nodes.endpoint("b").toString(), folder);
            assertEquals(expected, view(own));
            run(own, """
                    --user=root:top snapshot save $FOLDER/own.db
                    snapshot restore $FOLDER/own.db --data-dir=$FOLDER/default""");
            assertATokenOutlivesTheLeader(nodes);
        }

        try (DebianEtcd etcd = DebianEtcd.start(folder, LoopbackPorts::one)) {
            assertEquals(expected, view(new Etcdctl(etcd.endpoint(), folder)));
        }
    }

    private static void assertATokenOutlivesTheLeader(EtcdProcesses nodes) throws Exception {
        String leader = nodes.leader();
        String login =
                post(nodes.endpoint(leader), "", "auth/authenticate", "{\"name\":\"ann\",\"password\":\"secret\"}");
        String token = login.replaceFirst(".*\"token\":\"([^\"]+)\".*", "$1");
        String leased = "{\"key\":\"" + Base64.getEncoder().encodeToString("team/leased".getBytes(UTF_8)) + "\"}";
        nodes.kill(leader);

        List<URI> others = nodes.endpoints().stream()
                .filter(each -> !each.equals(nodes.endpoint(leader)))
                .toList();
        String found = post(others.get(0), token, "kv/range", leased);
        post(others.get(1), token, "lease/revoke", found.replaceFirst(".*\"lease\":(\"\\d+\").*", "{\"ID\":$1}"));

        assertTrue(found.contains("\"lease\""), found);
        assertFalse(post(others.get(0), token, "kv/range", leased).contains("kvs"));
    }

    /** Retries while there is no leader. */
    private static String post(URI node, String token, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(node.resolve("/v3/" + path))
                .header("Authorization", token)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = await().until(
                        () -> HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()),
                        reply -> reply.statusCode() != 503);
        assertEquals(200, response.statusCode(), response.body());
        return response.body();
    }
}
