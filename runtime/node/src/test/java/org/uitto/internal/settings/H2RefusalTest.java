package org.uitto.internal.settings;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.InvalidSettings;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;

class H2RefusalTest {
    private static final Config H2 = ConfigFactory.parseFile(new File("../../config/journal-h2.conf"));

    private static Config withH2(String settings) {
        return ConfigFactory.load(ConfigFactory.parseString(settings).withFallback(H2));
    }

    @Test
    void aNodeDoesNotStartOnH2() {
        Config plugins = withH2("");
        Config settings = plugins.withOnlyPath("jdbc-journal").withFallback(plugins.withOnlyPath("uitto.log.journal"));
        try (LoopbackCluster cluster = new LoopbackCluster(settings, "a")) {
            String refusal = assertThrows(InvalidSettings.class, () -> Raft.get(cluster.startNode("a")))
                    .toString();

            assertTrue(refusal.contains("set uitto-h2.accept-data-loss = on"), refusal);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uitto-h2.accept-data-loss = off",
                "uitto.log.journal = uitto.journal",
                "uitto.log { journal = \"\", snapshot-store = \"\" }, pekko.persistence.journal.plugin = jdbc-journal",
                """
                jdbc-journal { use-shared-db = one, slick.profile = null }
                pekko-persistence-jdbc.shared-databases.one.profile = "slick.jdbc.H2Profile$"
                """
            })
    void refusesH2HoweverItIsSelected(String settings) {
        assertThrows(SettingException.class, () -> PersistencePluginStarter.requireFsync(withH2(settings)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uitto-h2.accept-data-loss = on",
                "uitto.log { journal = uitto.journal, snapshot-store = uitto.snapshot-store }",
                "jdbc-journal.slick.profile = \"slick.jdbc.PostgresProfile$\""
            })
    void acceptsADeclaredLossAndOtherJournals(String settings) {
        assertDoesNotThrow(() -> PersistencePluginStarter.requireFsync(withH2(settings)));
    }
}
