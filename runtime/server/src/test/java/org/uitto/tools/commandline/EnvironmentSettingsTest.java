package org.uitto.tools.commandline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings from environment variables alone. */
class EnvironmentSettingsTest {
    private static final String ARTERY = "pekko.remote.artery.";

    private final Map<String, String> environment =
            new HashMap<>(Map.of("UITTO_NODE", "b.1", "UITTO_MEMBERS", "a=one:7351, b.1=[::1]:7352"));

    @Test
    void aMemberFindsItsAddressAndItsFolders() {
        Config node = new EnvironmentSettings(environment).node();

        assertEquals(
                Map.of("a", "one:7351", "b.1", "[::1]:7352"),
                node.getObject("uitto.members").unwrapped());
        assertEquals(
                Map.of("hostname", "[::1]", "port", 7352),
                node.getObject(ARTERY + "canonical").unwrapped());
        assertEquals("data/b.1/journal", node.getString("uitto.journal.directory"));
        assertEquals(List.of(), node.getStringList("uitto.contact-points"));
        assertTrue(node.getBoolean("pekko.remote.deployment.enable-allow-list"));
    }

    @Test
    void aClientBesideANodeAsksTheMembersFromAFreePort() {
        Config client = new EnvironmentSettings(environment).client();

        assertEquals("", client.getString("uitto.node"));
        assertEquals(List.of("one:7351", "[::1]:7352"), client.getStringList("uitto.contact-points"));
        assertEquals(
                Map.of("hostname", "[::1]", "port", 0),
                client.getObject(ARTERY + "canonical").unwrapped());
    }

    @Test
    void aJoiningNodeUsesTlsAndFurtherSettings() {
        Config node = new EnvironmentSettings(Map.of(
                        "UITTO_NODE", "d",
                        "UITTO_ADDRESS", "four:7354",
                        "UITTO_CONTACT_POINTS", "one:7351,two:7352",
                        "UITTO_TLS_KEY_STORE", "/keys/d.p12",
                        "UITTO_CLUSTER", "overridden",
                        "UITTO_SETTINGS", "uitto.cluster = mine"))
                .node();

        assertEquals(Map.of(), node.getObject("uitto.members").unwrapped());
        assertEquals("one:7351,two:7352", node.getString("uitto.contact-points"));
        assertEquals("tls-tcp", node.getString(ARTERY + "transport"));
        assertEquals("/keys/d.p12", node.getString(ARTERY + "ssl.config-ssl-engine.key-store"));
        assertTrue(node.getBoolean("uitto.remoting.require-operator-certificate"));
        assertEquals("mine", node.getString("uitto.cluster"));
    }

    @Test
    void remotingIsThatOfTheShippedFiles() {
        Config files = ActorSystems.withDefaults(ConfigFactory.parseFile(new File("../../config/tls.conf"))
                .withFallback(ConfigFactory.parseFile(new File("../../config/client.conf"))));

        Config client = new EnvironmentSettings(Map.of("UITTO_TLS_TRUST_STORE", "tls/trust.p12")).client();

        String snapshots = "artery.large-message-destinations"; // Only nodes need it.
        assertEquals(
                files.getConfig("pekko.remote").withoutPath(snapshots),
                client.getConfig("pekko.remote").withoutPath(snapshots));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UITTO_NODE          | ''                  | UITTO_NODE: it is not set
            UITTO_NODE          | c                   | UITTO_ADDRESS: it is not set, and UITTO_MEMBERS has no node c
            UITTO_MEMBERS       | one:7351            | UITTO_MEMBERS: "one:7351" is not id=host:port
            UITTO_MEMBERS       | a=one:1,a=two:2     | UITTO_MEMBERS: node a is named twice
            UITTO_WEB_ADDRESSES | a=one               | UITTO_WEB_ADDRESSES: "one" is not host:port
            UITTO_SETTINGS      | uitto {             | UITTO_SETTINGS: 1:
            """)
    void aWrongVariableIsNamed(String name, String value, String expected) {
        environment.put(name, value);

        String message = String.valueOf(assertThrows(SettingsRefused.class, new EnvironmentSettings(environment)::node)
                .getMessage());

        assertTrue(message.startsWith(expected), message);
    }
}
