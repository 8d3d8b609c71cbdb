package org.uitto.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.InvalidSettings;
import org.uitto.Raft;
import org.uitto.log.NodeId;

class NodeConfigTest {
    private static final String INCLUDE = "include required(classpath(\"uitto.conf\"))\n";
    private static final String MEMBERS = "uitto.members { a = \"one:1\", \"b.1\" = \"[::1]:2\" }\n";
    private static final String CANONICAL = "pekko.remote.artery.canonical";

    /** The addresses in these tests are never bound. */
    private static final String FREE_PORT = "\npekko.remote.artery.bind { hostname = \"127.0.0.1\", port = 0 }";

    private static Config loaded(String text) {
        return ConfigFactory.load(ConfigFactory.parseString(
                INCLUDE + text.replace("MEMBERS;", MEMBERS).replace("CANONICAL", CANONICAL)));
    }

    private static Config completed(Config config) {
        Config complete = NodeConfig.complete(config);
        assertEquals(complete, NodeConfig.complete(complete));
        return complete;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                  | a   | 127.0.0.1:7351
            CANONICAL.port = 7400                               | a   | 127.0.0.1:7400
            MEMBERS; uitto.node = a                             | a   | one:1
            MEMBERS; uitto { node = a, address = "one:1" }      | a   | one:1
            MEMBERS; uitto.node = "b.1"                         | b.1 | [::1]:2
            MEMBERS; uitto.node = a, CANONICAL.port = 17355     | a   | one:17355
            MEMBERS; uitto { node = d, address = "four:4" }     | d   | four:4
            MEMBERS; uitto.address = "client:5"                 | ''  | client:5
            uitto.contact-points = "127.0.0.1:1, localhost:2"   | ''  | 127.0.0.1:0
            uitto.contact-points = ["127.0.0.1:1", "two:2"]     | ''  | <getHostAddress>:17355
            uitto.contact-points.0 = "127.0.0.1:1"              | ''  | 127.0.0.1:0
            uitto.contact-points = "127.0.0.1:1", pekko.remote.artery.bind.hostname = "0.0.0.0" | '' | <getHostAddress>:17355
            MEMBERS;                                            | ''  | <getHostAddress>:17355
            uitto.node = ""                                     | ''  | <getHostAddress>:17355
            uitto.contact-points = ""                           | ''  | <getHostAddress>:17355
            uitto.node = a                                      | a   | <getHostAddress>:17355
            CANONICAL.hostname = mine                           | ''  | mine:17355
            CANONICAL.port = 0                                  | ''  | <getHostAddress>:0
            pekko.actor.provider = cluster                      | ''  | <getHostAddress>:17355
            """)
    void derivesOnlyWhatIsNotSet(String text, String node, String address) {
        Config config = completed(loaded(text));

        assertEquals(node, config.getString("uitto.node"));
        assertEquals(address, config.getString(CANONICAL + ".hostname") + ":" + config.getInt(CANONICAL + ".port"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            uitto.contact-points = ${?NO_SUCH_VARIABLE}                      | ''
            uitto.contact-points = [${?NO_SUCH_VARIABLE}]                    | ''
            uitto.members.a = ${?NO_SUCH_VARIABLE}                           | ''
            uitto { node = ${?NO_SUCH_VARIABLE}, members = ${?NO_SUCH_LIST} } | ''
            uitto.address = ${?NO_SUCH_VARIABLE}                             | ''
            uitto.data-directory = ${?NO_SUCH_VARIABLE}                      | a
            """)
    void aForgottenVariableStartsNoCluster(String text, String node, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("my app.conf"), INCLUDE + text);
        Config included =
                ConfigFactory.parseFile(Files.writeString(folder.resolve("outer.conf"), "include \"my app.conf\"")
                        .toFile());

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            for (Config own : List.of(
                    ConfigFactory.parseFile(file.toFile()),
                    included,
                    ConfigFactory.parseResources(loader, "my app.conf"))) {
                assertEquals(node, completed(ConfigFactory.load(own)).getString("uitto.node"));
            }
        }
    }

    @Test
    void aNodeWithItsOwnAddressJoinsThroughTheMembers() {
        Config config =
                completed(loaded("MEMBERS; uitto { node = d, address = \"four:4\", contact-points = \"five:5\" }"));

        assertEquals(Map.of(), config.getObject("uitto.members").unwrapped());
        assertEquals(List.of("one:1", "[::1]:2", "five:5"), config.getStringList("uitto.contact-points"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                       | ''                       | data/journal | data/snapshots
            uitto.data-directory = x                 | ''                       | x/journal    | x/snapshots
            ''                                       | uitto.data-directory = y | y/journal    | y/snapshots
            uitto.data-directory = x                 | uitto.data-directory = y | y/journal    | y/snapshots
            uitto.journal.directory = "data/journal" | uitto.data-directory = y | data/journal | y/snapshots
            uitto.data-directory = x                 | uitto.journal.directory = j | j         | x/snapshots
            """)
    void theFoldersAreInTheDataDirectoryUnlessTheyAreSet(String file, String code, String journal, String snapshots) {
        Config config = completed(ConfigFactory.parseString(code).withFallback(loaded(file)));

        assertEquals(journal, config.getString("uitto.journal.directory"));
        assertEquals(snapshots, config.getString("uitto.snapshot-store.directory"));
    }

    @Test
    void anActorSystemCompletesItsOwnConfiguration(@TempDir Path folder) {
        // Neither resolved nor loaded, as an application may pass it.
        Config config = ConfigFactory.parseMap(Map.of("uitto.data-directory", folder.toString()))
                .withFallback(ConfigFactory.parseString(INCLUDE + FREE_PORT));

        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "single", config);
        try {
            assertEquals(Optional.of(new NodeId("a")), Raft.get(system).node());
            assertEquals("pekko://single@127.0.0.1:7351", system.address().toString());
            assertEquals(folder + "/journal", system.settings().config().getString("uitto.journal.directory"));
        } finally {
            stop(system);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MEMBERS; uitto.node = a, pekko.actor.provider = remote | pekko.actor.provider ( | NodeConfig.complete(config)
            MEMBERS; uitto { node = a, address = "one:9" }         | CANONICAL.port (derived from uitto.members.a | uitto.address, one:9
            MEMBERS; uitto { node = d, address = four }            | uitto.address (        | is not a valid address
            MEMBERS; uitto { node = d, address = "one:1" }         | uitto.node (           | that no member has
            uitto.data-directory = ""                              | uitto.data-directory ( | it is empty
            uitto.data-directroy = "x/y"                           | uitto.data-directroy ( | Did you mean uitto.data-directory?
            """)
    void aContradictionOrAMistakeIsRefused(String text, String start, String part) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "wrong", loaded(text + FREE_PORT));
        try {
            String message = String.valueOf(
                    assertThrows(InvalidSettings.class, () -> Raft.get(system)).getMessage());

            assertTrue(message.startsWith(start.replace("CANONICAL", CANONICAL)) && message.contains(part), message);
        } finally {
            stop(system);
        }
    }

    private static void stop(ActorSystem<?> system) {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
