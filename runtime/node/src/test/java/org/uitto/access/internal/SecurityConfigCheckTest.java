package org.uitto.access.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.access.Connections;
import org.uitto.settings.Finding;
import org.uitto.settings.NodeConfig;

/** Unauthenticated access from the network is refused, and configured TLS is never disabled silently. These tests open no port. */
class SecurityConfigCheckTest {
    private static final Path CONFIG = Path.of("../../config").toAbsolutePath().normalize();
    private static final String CLOSED = "pekko.remote.deployment.enable-allow-list = on\n";
    private static final String LOOPBACK = "pekko.remote.artery.canonical.hostname = \"127.0.0.1\"\n";
    private static final String TLS = "include required(file(\"" + CONFIG.resolve("tls.conf") + "\"))\n";
    private static final String NETWORK = "pekko.remote.artery.canonical.hostname = \"10.1.2.3\"\n";
    private static final String TRUSTED = "uitto.remoting.trusted-network = on";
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
    void refusesPlainTcpOnTheNetworkAndGivesTheFix(String host, String named) {
        Finding finding = findings(CLOSED + "pekko.remote.artery.canonical.hostname = \"" + host + "\"")
                .getFirst();

        assertEquals("pekko.remote.artery.canonical.hostname", finding.path());
        assertTrue(finding.isRefused());
        assertTrue(
                finding.text()
                        .contains("open to the network at " + named + ", plain TCP: connections are unauthenticated"),
                finding.text());
        assertTrue(finding.text().contains("Enable TLS"), finding.text());
        assertTrue(finding.text().contains(TRUSTED), finding.text());
    }

    @Test
    void acceptsPlainTcpOnATrustedNetwork() {
        assertEquals(List.of(), paths(CLOSED + NETWORK + TRUSTED));
    }

    @Test
    void refusesTlsWithoutMutualAuthenticationOnTheNetwork() {
        Finding finding = findings(CLOSED + NETWORK + TLS + Connections.MUTUAL_AUTHENTICATION + " = off")
                .getFirst();

        assertTrue(finding.isRefused());
        assertTrue(finding.text().contains(Connections.MUTUAL_AUTHENTICATION + " = on"), finding.text());
    }

    /** No machine has this address, so an attempt to bind it would fail with another exception. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            uitto { node = a, members.a = "192.0.2.1:7351" } | uitto.remoting.trusted-network = on
            uitto.contact-points = ["127.0.0.1:1"]           | uitto.remoting.trusted-network = on
            uitto.node = ""                                  | environment variables
            uitto { node = x, members.a = "127.0.0.1:1" }    | is not one of the members
            """)
    void anActorSystemIsRefusedBeforeItListens(String settings, String expected) {
        Config config = ConfigFactory.load(ConfigFactory.parseString(
                "include required(classpath(\"uitto.conf\"))\npekko.remote.artery.bind.hostname = \"192.0.2.1\"\n"
                        + settings));

        String message = assertThrows(ConfigurationException.class, () -> ActorSystem.create("uitto", config))
                .toString();

        assertTrue(message.contains(expected), message);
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
