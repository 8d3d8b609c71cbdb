package org.uitto.access.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.access.Connections;
import org.uitto.settings.Finding;
import org.uitto.settings.NodeConfig;

/** Unauthenticated access causes a warning, and configured TLS is never disabled silently. These tests open no port. */
class SecurityConfigCheckTest {
    private static final Path CONFIG = Path.of("../../config").toAbsolutePath().normalize();
    private static final String CLOSED = "pekko.remote.deployment.enable-allow-list = on\n";
    private static final String LOOPBACK = "pekko.remote.artery.canonical.hostname = \"127.0.0.1\"\n";
    private static final String TLS = "include required(file(\"" + CONFIG.resolve("tls.conf") + "\"))\n";
    private static final String PLAIN = "pekko.remote.artery.transport = tcp\n";

    private static List<Finding> findings(String settings) {
        Config parsed = ConfigFactory.parseString(
                settings, ConfigParseOptions.defaults().setOriginDescription("node-a.conf"));
        return SecurityConfigCheck.of(ConfigFactory.load(parsed));
    }

    private static List<String> paths(String settings) {
        return findings(settings).stream().map(Finding::path).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.1.1", "localhost", "::1"})
    void plainTcpOnLoopbackNeedsNoWarning(String host) {
        assertEquals(List.of(), paths(CLOSED + PLAIN + "pekko.remote.artery.canonical.hostname = \"" + host + "\"\n"));
    }

    @ParameterizedTest
    @CsvSource({"10.1.2.3, 10.1.2.3", "0.0.0.0, every address of this machine", "::, every address of this machine"})
    void warnsOfPlainTcpOnTheNetworkAndGivesTheFix(String host, String named) {
        Finding finding = findings(CLOSED + "pekko.remote.artery.canonical.hostname = \"" + host + "\"")
                .getFirst();

        assertEquals("pekko.remote.artery.canonical.hostname", finding.path());
        assertFalse(finding.isRefused());
        assertTrue(
                finding.text()
                        .contains("open to the network at " + named + ", plain TCP: connections are unauthenticated"),
                finding.text());
        assertTrue(finding.text().contains("include required(\"tls.conf\")"), finding.text());
    }

    @Test
    void checksTheBindAddress() {
        String bind = "pekko.remote.artery.bind.hostname = ";

        assertEquals(List.of("pekko.remote.artery.bind.hostname"), paths(CLOSED + LOOPBACK + bind + "\"0.0.0.0\""));
        assertEquals(
                List.of(),
                paths(CLOSED + "pekko.remote.artery.canonical.hostname = \"10.1.2.3\"\n" + bind + "\"127.0.0.1\""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TLS_FIRST,
                "pekko.remote.artery.ssl.config-ssl-engine.key-store = \"tls/a.p12\"",
                "pekko.remote.artery { transport = aeron-udp, ssl.config-ssl-engine.trust-store = \"tls/trust.p12\" }"
            })
    void rejectsTlsSettingsOverriddenByAnotherTransport(String settings) {
        Finding finding = findings(CLOSED + LOOPBACK + settings.replace(TLS_FIRST, TLS + PLAIN))
                .getFirst();

        assertEquals("pekko.remote.artery.transport", finding.path());
        assertTrue(finding.isRefused());
        assertTrue(finding.text().contains("the last include"), finding.text());
    }

    private static final String TLS_FIRST = "tls.conf, and plain TCP behind it";

    @Test
    void tlsOnTheNetworkNeedsNoWarning() {
        assertEquals(List.of(), paths(CLOSED + "pekko.remote.artery.canonical.hostname = \"10.1.2.3\"\n" + TLS));
    }

    @Test
    void warnsOfTlsWithoutMutualAuthentication() {
        String asks = "pekko.remote.artery.ssl.config-ssl-engine.require-mutual-authentication";

        assertEquals(List.of(asks), paths(CLOSED + LOOPBACK + TLS + asks + " = off"));
    }

    @Test
    void warnsOfUnrestrictedRemoteDeployment() {
        assertEquals(List.of("pekko.remote.deployment.enable-allow-list"), paths(LOOPBACK));
        assertEquals(List.of(), paths(LOOPBACK + "pekko.remote.deployment.enable-whitelist = on"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-a.conf", "node-b.conf", "node-c.conf", "node-d.conf", "client.conf"})
    void theShippedFilesForbidRemoteDeployment(String file) {
        Config settings = NodeConfig.complete(
                ConfigFactory.load(ConfigFactory.parseFile(CONFIG.resolve(file).toFile())));

        assertEquals(List.of(), SecurityConfigCheck.of(settings));
        assertEquals(List.of(), settings.getStringList("pekko.remote.deployment.allowed-actor-classes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.conf", "client.conf"})
    void theIncludeOrderOfTheShippedFilesDoesNotMatter(String other) {
        Config settings = ConfigFactory.load(ConfigFactory.parseString(
                TLS + "include required(file(\"" + CONFIG.resolve(other) + "\"))\n" + LOOPBACK));

        assertEquals("TLS", Connections.of(settings).toString());
        assertEquals(List.of(), SecurityConfigCheck.of(settings));
    }
}
