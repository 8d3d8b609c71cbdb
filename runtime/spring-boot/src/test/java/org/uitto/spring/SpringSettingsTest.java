package org.uitto.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.uitto.internal.settings.SettingException;

class SpringSettingsTest {
    private static final String FILE = """
            uitto:
              node: ${NODE:a}
              dataDirectory: data/${uitto.node}
              members: {a: "h:1", Node-B: "h:2", 3: "h:3", d.x: "h:4"}
              contact-points: ["h:5", "h:6"]
              raft: {quiesce-after: off, lease-reads: on, max-in-flight-messages: 3}
              kryo.registrations:
                "[com.example.Order$Line]": 1000
            pekko:
              actor.serialization-bindings.com.example.Order: jackson-json
              actor.shop-dispatcher.throughput: 7
              routes: [{path: x}, {path: y}]
            """;

    private static PropertySource<?> yaml(String text) throws IOException {
        return new YamlPropertySourceLoader()
                .load("yaml", new ByteArrayResource(text.getBytes(UTF_8), "application.yaml"))
                .getFirst();
    }

    private static PropertySource<?> properties(String text) throws IOException {
        return new PropertiesPropertySourceLoader()
                .load("properties", new ByteArrayResource(text.getBytes(UTF_8), "application.properties"))
                .getFirst();
    }

    private static PropertySource<?> variables(String... assignments) {
        Map<String, Object> variables = new HashMap<>();
        Stream.of(assignments).map(each -> each.split("=", 2)).forEach(each -> variables.put(each[0], each[1]));
        return new SystemEnvironmentPropertySource("systemEnvironment", variables);
    }

    /** Reads {@code sources}, of which the first has the highest precedence. */
    private static Config read(PropertySource<?>... sources) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        Stream.of(sources).forEach(environment.getPropertySources()::addLast);
        ConfigurationPropertySources.attach(environment);
        return SpringSettings.read(environment, SpringSettingsTest.class.getClassLoader())
                .resolve();
    }

    private static void assertRefused(String message, PropertySource<?> source) {
        String actual = String.valueOf(
                assertThrows(ConfigurationException.class, () -> read(source)).getMessage());
        assertTrue(actual.contains(message), actual);
    }

    @Test
    void readsYaml() throws IOException {
        Config config = read(yaml(FILE));

        assertEquals("data/a", config.getString("uitto.data-directory"));
        assertEquals(Map.of("a", "h:1", "Node-B", "h:2", "3", "h:3", "d.x", "h:4"), config.getAnyRef("uitto.members"));
        assertEquals(List.of("h:5", "h:6"), config.getStringList("uitto.contact-points"));
        assertEquals("off", config.getString("uitto.raft.quiesce-after"));
        assertTrue(config.getBoolean("uitto.raft.lease-reads"));
        assertEquals(3, config.getInt("uitto.raft.max-in-flight-messages"));
        assertEquals(Map.of("com.example.Order$Line", 1000), config.getAnyRef("uitto.kryo.registrations"));
        assertEquals("jackson-json", config.getString("pekko.actor.serialization-bindings.\"com.example.Order\""));
        assertEquals(7, config.getInt("pekko.actor.shop-dispatcher.throughput"));
        assertEquals(List.of(Map.of("path", "x"), Map.of("path", "y")), config.getAnyRef("pekko.routes"));
        assertEquals(1, config.getInt("pekko.remote.artery.advanced.inbound-lanes"), "from uitto.conf");
    }

    @Test
    void aVariableOverridesAValueAddsToAMapAndReplacesAList() throws IOException {
        Config config = read(
                variables(
                        "UITTO_NODE=e",
                        "UITTO_MEMBERS_NODE_B=h:7",
                        "UITTO_MEMBERS_A_2=h:8",
                        "UITTO_CONTACTPOINTS_0=h:9"),
                yaml(FILE));

        assertEquals("data/e", config.getString("uitto.data-directory"));
        assertEquals(
                Map.of("a", "h:1", "Node-B", "h:7", "3", "h:3", "d.x", "h:4", "a-2", "h:8"),
                config.getAnyRef("uitto.members"));
        assertEquals(List.of("h:9"), config.getStringList("uitto.contact-points"));
    }

    @Test
    void oneTextReplacesAWholeMapOrList() throws IOException {
        Config config = read(
                        properties("uitto.members.z=h:3\nuitto.contact-points=h:4, h:5"),
                        variables("UITTO_MEMBERS=X=h:1,y=h:2"),
                        yaml(FILE))
                .withFallback(ConfigFactory.parseString("uitto.members.from-hocon = \"h:0\""));

        assertEquals(Map.of("X", "h:1", "y", "h:2", "z", "h:3"), config.getAnyRef("uitto.members"));
        assertEquals(List.of("h:4", "h:5"), config.getStringList("uitto.contact-points"));
    }

    @Test
    void everySettingOfUittoHasAVariableInBothSpellings() {
        Config defaults =
                ConfigFactory.parseResources("reference.conf").resolve().withOnlyPath("uitto");
        List<String> paths = defaults.entrySet().stream()
                .filter(setting -> !(setting.getValue().unwrapped() instanceof List))
                .map(Map.Entry::getKey)
                .toList();

        for (String dash : List.of("_", "")) {
            Config config = read(variables(paths.stream()
                    .map(path ->
                            String.join("_", ConfigUtil.splitPath(path))
                                            .replace("-", dash)
                                            .toUpperCase(Locale.ROOT) + "=" + defaults.getString(path))
                    .toArray(String[]::new)));

            paths.forEach(path -> assertEquals(defaults.getString(path), config.getString(path), path));
        }
    }

    @ParameterizedTest
    @CsvSource({"90s,90000", "90 seconds,90000", "PT1M30S,90000", "PT20.5S,20500", "P1D,86400000", "20000,20000"})
    void readsDurationsInBothSpellings(String text, long millis) throws IOException {
        Config config = read(properties("uitto.proxy.give-up-after=" + text));

        assertEquals(Duration.ofMillis(millis), config.getDuration("uitto.proxy.give-up-after"));
    }

    @Test
    void readsSizesAsSpringDoesAndLeavesNamesAlone() throws IOException {
        Config config = read(properties("uitto.store.memory=64MB\nuitto.node=P1D\nuitto.zone=1GB"));

        assertEquals(64 << 20, config.getBytes("uitto.store.memory"));
        assertEquals("P1D 1GB", config.getString("uitto.node") + " " + config.getString("uitto.zone"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "uitto.data-directroy=x | Did you mean uitto.data-directory?",
                "uitto.rft.lease-reads=on | Did you mean uitto.raft.lease-reads?",
                "uitto.colour=red | uitto.colour (Byte array resource [application.properties] - 1:14): there is no such setting",
                "uitto.raft=on | it is a block of settings",
                "uitto.node.id=a | one value is needed here",
                "uitto.proxy.give-up-after=soon | is not a duration",
                "uitto.proxy.give-up-after=PT5 | is not a duration",
                "uitto.members=h:1 | Write key=value",
                "uitto.members=a=h:1,a=h:2 | with each key once",
                "uitto.contact-points[1]=h:1 | the list has no element [0]",
                "uitto.node=${NODE} | 'NODE'",
                "pekko.remote.artery.canonical.host=h | Did you mean pekko.remote.artery.canonical.hostname?",
                "pekko.remtoe.artery.transport=tls-tcp | Did you mean pekko.remote?"
            })
    void refusesAMistypedProperty(String line, String message) throws IOException {
        assertRefused(message, properties(line));
    }

    @Test
    void refusesAMistypedVariableOrSystemProperty() {
        assertRefused(
                "(the environment variable UITTO_DATA_DIRECTROY): there is no such setting. Did you mean uitto.data-directory?",
                variables("UITTO_DATA_DIRECTROY=x"));
        assertRefused("Did you mean uitto.members?", variables("UITTO_MEMBRS_A=h:1"));
        assertRefused("Did you mean uitto.node?", new MapPropertySource("systemProperties", Map.of("uitto.noed", "a")));
    }

    @ParameterizedTest
    @CsvSource({
        "UITTO_NODES",
        "UITTO_NODE",
        "UITTO_BACKUPS",
        "UITTO_BACKUP_S3",
        "UITTO_MEMBERS",
        "PEKKO_REMOTE_ARTERY_BIND"
    })
    void ignoresTheVariablesOfAKubernetesService(String service) {
        Config config = read(variables(Stream.of(
                        "SERVICE_HOST=foreign",
                        "SERVICE_PORT=foreign",
                        "SERVICE_PORT_WEB_UI=foreign",
                        "PORT=tcp://foreign:9000",
                        "PORT_9000_TCP=tcp://foreign:9000",
                        "PORT_9000_TCP_PROTO=foreign",
                        "PORT_9000_TCP_PORT=foreign",
                        "PORT_53_UDP_ADDR=foreign")
                .map(variable -> service + "_" + variable)
                .toArray(String[]::new)));

        assertFalse(config.root().render().contains("foreign"));
    }

    @Test
    void ignoresTheVariablesOfOtherPrograms() {
        Config config = read(variables(Stream.of(
                        "SERVICE_HOST",
                        "PORT_7351_TCP",
                        "CLUSTER_PORT",
                        "HOME",
                        "TLS_PASSWORD",
                        "RESTORE_FROM",
                        "LOG_LEVEL",
                        "RAFT_LOG_LEVEL",
                        "TRAINING_DELAY",
                        "JAR")
                .map(name -> "UITTO_" + name + "=foreign")
                .toArray(String[]::new)));

        assertFalse(config.root().render().contains("foreign"));
    }

    @ParameterizedTest
    @CsvSource({
        "uitto.cluster,P1D",
        "uitto.data-directory,1GB",
        "uitto.journal.directory,PT5",
        "pekko.remote.artery.ssl.config-ssl-engine.key-store,2TB",
        "pekko.remote.artery.ssl.config-ssl-engine.key-store-password,PT5",
        "pekko.connectors.queue.secret,64MB"
    })
    void leavesTextAloneThatResemblesAQuantity(String path, String text) throws IOException {
        assertEquals(text, read(properties(path + "=" + text)).getString(path));
    }

    @Test
    void anErrorDoesNotShowAValueWithAPlaceholder() {
        Exception failure = assertThrows(
                ConfigurationException.class, () -> read(yaml("uitto.backup.s3.secret-access-key: hidden${x}")));

        assertFalse(failure.toString().contains("hidden"), failure::toString);
    }

    @Test
    void anEmptyBlockInAProfileChangesNothing() throws IOException {
        Config config = read(
                properties("uitto.raft=\npekko.actor=\npekko.actor.shop-dispatcher=\nuitto.contact-points="),
                yaml(FILE));

        assertTrue(config.getBoolean("uitto.raft.lease-reads"));
        assertEquals(7, config.getInt("pekko.actor.shop-dispatcher.throughput"));
        assertEquals(List.of(), config.getStringList("uitto.contact-points"));
    }

    @Test
    void aVariableCannotGuessTheCaseOfATypeName() throws IOException {
        String path = "uitto.entities.store-by-type";
        PropertySource<?> variable = variables("UITTO_ENTITIES_STOREBYTYPE_SHOW=disk");

        assertRefused("Name=value", variable);
        assertEquals(
                Map.of("Show", "disk"),
                read(variable, yaml(path + ".Show: heap")).getAnyRef(path));
        assertEquals(
                Map.of("Show", "disk"),
                read(variables("UITTO_ENTITIES_STOREBYTYPE=Show=disk")).getAnyRef(path));
    }

    @Test
    void readsTheFileThatReplacesApplicationConf(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), "uitto.zone = north");
        System.setProperty("config.file", file.toString());
        try {
            assertEquals("north", read().getString("uitto.zone"));
        } finally {
            System.clearProperty("config.file");
            ConfigFactory.invalidateCaches();
        }
    }

    @Test
    void theDefaultsOfALibraryMayUseSystemProperties(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("reference.conf"), "pekko.library { folder = ${user.dir}, size = 1 }");
        try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            ConfigurableEnvironment environment = new AbstractEnvironment() {};
            environment.getPropertySources().addLast(variables("PEKKO_LIBRARY_SIZE=2"));

            assertEquals(2, SpringSettings.read(environment, loader).getInt("pekko.library.size"));
        }
    }

    @Test
    void anOverriddenPlaceholderNeedsNoValue() throws IOException {
        assertEquals(
                "b",
                read(variables("UITTO_NODE=b"), yaml("uitto.node: ${NODE}")).getString("uitto.node"));
    }

    @Test
    void namesAFileWithCarriageReturnsAsLineEnds(@TempDir Path folder) throws IOException {
        for (String text : List.of("# The node.\ruitto.node = b\r", "uitto.node = b\ruitto.cluster = shop\r")) {
            Files.writeString(folder.resolve("application.conf"), text);
            try (URLClassLoader loader = new URLClassLoader(
                    new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
                String message = assertThrows(
                                SettingException.class, () -> SpringSettings.read(new AbstractEnvironment() {}, loader))
                        .toString();

                assertTrue(message.contains("application.conf: it has lines that end with a carriage return"), message);
            }
        }
    }
}
