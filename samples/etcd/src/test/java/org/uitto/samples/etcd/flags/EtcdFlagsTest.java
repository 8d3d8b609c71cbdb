package org.uitto.samples.etcd.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.tools.commandline.SettingsRefused;

class EtcdFlagsTest {
    private static final Config DEFAULTS = ConfigFactory.parseString(
                    "uitto { node = default, members.default = \"127.0.0.1:1\" }")
            .withFallback(ConfigFactory.defaultReference());

    private final List<String> warnings = new ArrayList<>();

    private static EtcdFlags flags(String line, Map<String, String> environment) {
        return new EtcdFlags(List.of(line.split(" ", -1)), environment);
    }

    @Test
    void translatesFlagsAndVariablesToOptions() {
        EtcdFlags flags = flags(
                "--data-dir d -listen-client-urls=https://10.0.0.4:2379,https://127.0.0.1:2379 --client-cert-auth --web-address h:1",
                Map.of("ETCD_CERT_FILE", "n.crt", "ETCD_DATA_DIR", "overridden", "ETCD_KEY_FILE", ""));

        assertEquals(
                Set.of("--data=d", "--host=10.0.0.4", "--port=2379", "--cert-file=n.crt", "--web-address", "h:1"),
                Set.copyOf(flags.arguments(false)));
    }

    @Test
    void translatesFlagsToSettings() {
        Config settings = flags(
                        "--name=n1 --listen-client-urls=http://127.0.0.1:2379,http://[::1]:2379 --advertise-client-urls=http://etcd:2379"
                                + " --auto-compaction-mode=revision --auto-compaction-retention=500 --auth-token-ttl=60"
                                + " --experimental-watch-progress-notify-interval=1m5s --election-timeout=2000 --listen-metrics-urls=http://127.0.0.1:2381",
                        Map.of("ETCD_QUOTA_BACKEND_BYTES", "1000000", "ETCD_ENABLE_V2", "false"))
                .applyTo(DEFAULTS, true, warnings::add);

        Config own = settings.getConfig("uitto-etcd");
        assertEquals(Set.of("n1"), settings.getObject("uitto.members").keySet());
        assertEquals(List.of("[::1]:2379"), own.getStringList("more-listen-addresses"));
        assertEquals(List.of("127.0.0.1:2381"), own.getStringList("metrics-addresses"));
        assertEquals("etcd:2379", own.getString("advertised-address"));
        assertEquals(500, own.getLong("history.revisions"));
        assertEquals(1_000_000, own.getBytes("store-bytes"));
        assertEquals(Duration.ofMinutes(1), own.getDuration("auth.token-ttl"));
        assertEquals(Duration.ofSeconds(65), own.getDuration("progress-interval"));
        assertEquals(Duration.ofSeconds(4), settings.getDuration("uitto.raft.election-timeout.max"));
        assertEquals(List.of(), warnings);
    }

    @Test
    void warnsOfWhatHasNoEffect() {
        flags(
                        "--snapshot-count=10000 --initial-cluster=a=http://h:2380",
                        Map.of("ETCD_CLIENT_CERT_AUHT", "true", "ETCD_SERVICE_HOST", "h", "ETCD_PORT_2379_TCP", "h"))
                .applyTo(DEFAULTS, true, warnings::add);

        assertEquals(
                List.of(
                        "these settings of etcd have no effect on this server: --snapshot-count.",
                        "these environment variables are unknown and ignored: ETCD_CLIENT_CERT_AUHT."),
                warnings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | ETCD_INITIAL_CLUSTER           | a=http://a:2380,b=http://b:2380 | several members
            true  | ETCD_INITIAL_CLUSTER_STATE     | existing                        | members
            true  | ETCD_LISTEN_CLIENT_URLS        | https://127.0.0.1:2379          | no certificate
            true  | ETCD_LISTEN_CLIENT_URLS        | unix://socket:0                 | list of URLs
            true  | ETCD_CLIENT_CERT_AUTH          | yes                             | true or false
            true  | ETCD_CLIENT_CRL_FILE           | revoked.crl                     | not supported
            true  | ETCD_AUTO_TLS                  | true                            | --cert-file
            true  | ETCD_AUTH_TOKEN                | jwt,pub-key=k                   | simple
            true  | ETCD_AUTO_COMPACTION_RETENTION | 1                               | revision
            true  | ETCD_QUOTA_BACKEND_BYTES       | 8G                              | whole number
            true  | ETCD_ROOT_PASSWORD             | secret                          | auth enable
            false | ETCD_PEER_CERT_FILE            | peer.crt                        | --config
            false | ETCD_DATA_DIR                  | d                               | single node
            false | ETCD_NAME                      | other                           | configured node
            """)
    void refusesWhatItCannotDo(boolean isSingle, String variable, String value, String remedy) {
        EtcdFlags flags = new EtcdFlags(List.of(), Map.of(variable, value));
        flags.arguments(!isSingle);

        String message = String.valueOf(
                assertThrows(SettingsRefused.class, () -> flags.applyTo(DEFAULTS, isSingle, warnings::add))
                        .getMessage());

        assertTrue(message.startsWith(variable + " ") && message.contains(remedy), message);
    }
}
