package org.uitto.tools.commandline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.tools.server.LoopbackPorts;

class OperatorSettingsTest {
    private static final String FILE = "application.conf";
    private static final String CANONICAL = "pekko.remote.artery.canonical";
    private static final String KEY_STORE = "pekko.remote.artery.ssl.config-ssl-engine.key-store";
    private static final String MEMBERS = "uitto.members { a = \"127.0.0.1:1\", b = \"127.0.0.1:2\" }\n";
    private static final String TLS = "include required(file(\"../../config/tls.conf\"))\n";

    private static Config parsed(String text) {
        return ConfigFactory.parseString("include required(classpath(\"uitto.conf\"))\n" + text);
    }

    private static Config client(String text) {
        return OperatorSettings.ofClient(FILE, parsed(text), Optional.empty());
    }

    private static void assertListensAt(int port, Config client) {
        assertEquals(
                Map.of("hostname", "127.0.0.1", "port", port),
                client.getObject(CANONICAL).unwrapped());
    }

    private static void assertRefused(String setting, Executable loading) {
        String message =
                String.valueOf(assertThrows(SettingsRefused.class, loading).getMessage());
        assertTrue(message.startsWith(FILE + ": this command needs") && message.contains(setting), message);
    }

    @Test
    void theIncludeAloneLeadsToTheSingleNode() {
        Config client = client("");

        assertEquals("", client.getString("uitto.node"));
        assertEquals("127.0.0.1:7351", client.getString("uitto.members.a"));
        assertListensAt(0, client);
        assertEquals("a", OperatorSettings.ofStoppedNode(FILE, parsed("")).getString("uitto.node"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.conf", "node.properties"})
    void readsAFileThatWasSavedOnWindows(String name, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "\uFEFFuitto.data-directory=elsewhere\r\nuitto.node=b\r\n");

        Config node = ActorSystems.load(file, own -> OperatorSettings.ofStoppedNode(name, own));

        assertEquals("b", node.getString("uitto.node"));
        assertEquals("elsewhere/journal", node.getString("uitto.journal.directory"));
    }

    @Test
    void onAnotherMachineTheCommandListensWhereTheNodesAreReached() {
        // An address that is reserved for documentation, so no interface has it. It is only tried as a local address.
        Config client = client(
                MEMBERS
                        + "uitto { node = d, address = \"192.0.2.1:4\" }, pekko.remote.artery.bind { hostname = \"0.0.0.0\", port = 4 }");

        assertListensAt(0, client);
        assertEquals("", client.getString("pekko.remote.artery.bind.port"));
    }

    @Test
    void aClientKeepsItsPortUnlessTheApplicationHasIt() throws IOException {
        String text;
        int port = LoopbackPorts.one();
        try (ServerSocket application = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            text = MEMBERS + "uitto.address = \"127.0.0.1:" + application.getLocalPort() + "\"";
            assertListensAt(0, client(text));
        }
        assertListensAt(port, client(text));
    }

    @Test
    void onlyTheVariablesThatACommandUsesMustBeSet() {
        String text = MEMBERS + """
                uitto.node = ${NO_SUCH_NODE}
                uitto.data-directory = "data/"${uitto.node}
                shop { password = ${NO_SUCH_PASSWORD}, hosts = [${NO_SUCH_HOST}] }
                pekko.extensions += "com.example.Extension"
                """;

        assertListensAt(0, client(text));
        assertFalse(client(text).hasPath("shop.password"));
        assertRefused("the variable NO_SUCH_NODE", () -> OperatorSettings.ofStoppedNode(FILE, parsed(text)));
        assertRefused("uitto.members.c", () -> client(text + "uitto.members.c = ${NO_SUCH_MEMBER}"));
        assertRefused("NO_SUCH_NODE", () -> client(text + TLS));
        assertEquals(
                "data/b/journal",
                OperatorSettings.ofStoppedNode(FILE, parsed(text + "uitto.node = b"))
                        .getString("uitto.journal.directory"));
    }

    @Test
    void anotherKeyStoreReplacesOnlyThatOfANode() {
        Optional<String> operator = Optional.of("operator.p12");
        String node = MEMBERS + "uitto.node = a\n" + TLS;

        assertEquals("tls/a.p12", client(node).getString(KEY_STORE));
        assertEquals(
                "operator.p12",
                OperatorSettings.ofClient(FILE, parsed(node), operator).getString(KEY_STORE));
        assertEquals(
                "own.p12",
                OperatorSettings.ofClient(FILE, parsed(MEMBERS + TLS + KEY_STORE + " = own.p12"), operator)
                        .getString(KEY_STORE));
    }
}
