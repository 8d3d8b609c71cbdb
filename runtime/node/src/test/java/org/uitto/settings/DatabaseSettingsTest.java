package org.uitto.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The shipped files derive a node's database names correctly even if its settings are overridden in code, after the
 * files were resolved.
 */
class DatabaseSettingsTest {
    private static final List<String> PLUGINS = List.of("jdbc-journal", "jdbc-snapshot-store");

    @Test
    void eachNodeHasItsOwnH2File() {
        for (String node : new String[] {"a", "b"}) {
            Config settings = overridden("uitto.node = " + node, "journal-h2.conf");

            assertUrls("jdbc:h2:file:./data/" + node + "/h2;WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE", settings);
        }
        assertUrls(
                "jdbc:h2:file:/var/x;WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE",
                overridden("uitto { node = a }, uitto-h2.file = /var/x", "journal-h2.conf"));
    }

    @Test
    void eachNodeHasItsOwnPostgresqlDatabase() {
        Config settings = overridden(
                "uitto { cluster = shop, node = a }, uitto-postgresql { server = \"db:5432\", user = me, password = secret }",
                "journal-postgresql.conf");

        assertUrls(
                "jdbc:postgresql://db:5432/shop-a?options=-c%20synchronous_commit=on&reWriteBatchedInserts=true",
                settings);
        for (String plugin : PLUGINS) {
            assertEquals("me", settings.getString(plugin + ".slick.db.user"));
            assertEquals("secret", settings.getString(plugin + ".slick.db.password"));
        }
        assertUrls(
                "jdbc:postgresql://127.0.0.1:5432/mine?options=-c%20synchronous_commit=on&reWriteBatchedInserts=true",
                overridden("uitto.node = a, uitto-postgresql.database = mine", "journal-postgresql.conf"));
    }

    @Test
    void leavesCorrectSettingsUnchanged() {
        for (String file : new String[] {"journal-h2.conf", "journal-postgresql.conf"}) {
            Config loadedLast = ConfigFactory.load(
                    ConfigFactory.parseString("uitto.node = a").withFallback(file(file)));
            Config named = loaded(file).withFallback(ConfigFactory.empty());

            assertTrue(DatabaseSettings.corrections(loadedLast, PLUGINS).isEmpty());
            assertTrue(DatabaseSettings.corrections(named, PLUGINS).isEmpty());
        }
        Config own = ConfigFactory.parseString("uitto.node = a, jdbc-journal.slick.db.url = \"jdbc:mine\"")
                .withFallback(loaded("journal-h2.conf"));
        assertEquals("jdbc:mine", corrected(own).getString("jdbc-journal.slick.db.url"));
        assertTrue(DatabaseSettings.corrections(ConfigFactory.load(), PLUGINS).isEmpty());
    }

    private static Config file(String name) {
        return ConfigFactory.parseFile(new File("../../config/" + name));
    }

    private static Config loaded(String file) {
        return ConfigFactory.load(file(file));
    }

    private static Config overridden(String settings, String file) {
        return corrected(ConfigFactory.parseString(settings).withFallback(loaded(file)));
    }

    private static Config corrected(Config settings) {
        return DatabaseSettings.corrections(settings, PLUGINS).withFallback(settings);
    }

    private static void assertUrls(String url, Config settings) {
        for (String plugin : PLUGINS) {
            assertEquals(url, settings.getString(plugin + ".slick.db.url"));
        }
    }
}
