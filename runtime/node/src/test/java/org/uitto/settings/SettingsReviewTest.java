package org.uitto.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Likely mistakes under {@code uitto} are never accepted silently, and working settings are never refused. */
class SettingsReviewTest {
    private static final Config DEFAULTS = SettingsReview.defaults(SettingsReviewTest.class.getClassLoader());

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uitto.node = a",
                "uitto.members { a = \"10.0.0.1:7351\", whatever = \"10.0.0.2:7351\" }",
                "uitto.kryo.registrations { \"com.example.Order\" = 1000 }",
                "uitto.raft.quiesce-after = off",
                "uitto.raft { heartbeat-interval = 50, election-timeout { min = 1000, max = 2000 } }",
                "uitto.proxy.give-up-after = 30000",
                "uitto.proxy.give-up-after = 500",
                "uitto.proxy.give-up-after = 30 ms",
                "uitto.snapshot { after-log-bytes = 65536, retained-log-bytes = 16k }",
                "uitto.snapshot { after-log-bytes = 256 B, retained-log-bytes = 1 B }",
                "uitto.journal { reserve = 0, segment-size = 4194304, directory = /var/lib/shop/journal }",
                "uitto.journal.circuit-breaker.max-failures = 5",
                "uitto.journal { event-adapters { mine = \"a.B\" }, event-adapter-bindings { \"a.C\" = mine } }",
                "uitto.event-loop { max-cores = 0, busy-poll = 50 us, raft.throughput = 5 }",
                "uitto.journal.max-message-batch-size = 100",
                "uitto.my-journal { class = \"a.Journal\", directroy = \"x\" }",
                "uitto.snapshot-store.directory = ${user.home}\"/snapshots\"",
            })
    void acceptsValidSettingsWithoutFindings(String settings) {
        assertEquals(List.of(), findings(settings));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    uitto.journal.directroy = x                     | uitto.journal.directory
                    uitto.journal.Directory = x                     | uitto.journal.directory
                    uitto.jurnal.directory = x                      | uitto.journal.directory
                    uitto.journal.dir = x                           | uitto.journal.directory
                    uitto.journal.path = "/data/x"                  | uitto.journal.directory
                    uitto.journal-directory = x                     | uitto.journal.directory
                    uitto.snapshotStore.directory = x               | uitto.snapshot-store.directory
                    uitto.log.jurnal = jdbc-journal                 | uitto.log.journal
                    """)
    void refusesAMisspelledDataSettingAndNamesExistingData(String settings, String meant) throws IOException {
        Config known = ConfigFactory.parseString("uitto { journal.directory = \"" + folder
                        + "/journal\", snapshot-store.directory = \"" + folder + "/snapshots\" }")
                .withFallback(DEFAULTS);

        List<Finding> first = SettingsReview.of(
                ConfigFactory.parseString(settings).withFallback(known).resolve(), known);
        for (String kind : new String[] {"journal", "snapshots"}) {
            Files.createDirectories(folder.resolve(kind));
            Files.writeString(folder.resolve(kind).resolve("identity"), "");
        }
        List<Finding> withData = SettingsReview.of(
                ConfigFactory.parseString(settings).withFallback(known).resolve(), known);

        assertEquals(List.of(true), first.stream().map(Finding::isRefused).toList(), first.toString());
        assertTrue(first.getFirst().text().contains("Did you mean " + meant + "?"), first.toString());
        assertEquals(List.of(true), withData.stream().map(Finding::isRefused).toList(), withData.toString());
        assertTrue(withData.getFirst().text().contains("The data of this node is in " + folder), withData.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    uitto.raft.heartbeat-intervall = 50 ms          | Did you mean uitto.raft.heartbeat-interval?
                    uitto.raft.heartbeatInterval = 50 ms            | Did you mean uitto.raft.heartbeat-interval?
                    uitto.give-up-after = 30 s                      | Did you mean uitto.proxy.give-up-after?
                    uitto.proxy { GIVE_UP_AFTER = 30 s }            | Did you mean uitto.proxy.give-up-after?
                    uitto.contact-point = ["a:1"]                   | Did you mean uitto.contact-points?
                    uitto.backups.location = "/backups"             | Did you mean uitto.backup.location?
                    uitto.event-loop.max-core = 2                   | Did you mean uitto.event-loop.max-cores?
                    uitto.billing { colour = red, retries = 3 }     | Remove it, or use one of address,
                    uitto.backup.place = x                          | location,
                    """)
    void refusesAnUnknownSetting(String settings, String text) {
        assertRefused(text, findings(settings));
    }

    @Test
    void refusesADeletedSetting() {
        String path = "uitto.idempotency.max-command-bytes";
        Config defaults = DEFAULTS.withoutPath(path);

        assertRefused(
                "Remove the line",
                SettingsReview.of(ConfigFactory.parseString(path + " = 1 KiB").withFallback(defaults), defaults));
    }

    @Test
    void checksTheNamesOfAServersSettings() {
        Config defaults = ConfigFactory.parseString("uitto-redis { password = \"\", addresses {} }")
                .withFallback(DEFAULTS);
        Config settings = ConfigFactory.parseString("uitto-redis { pasword = x, addresses.a = \"127.0.0.1:1\" }");

        assertRefused(
                "Did you mean uitto-redis.password?", SettingsReview.of(settings.withFallback(defaults), defaults));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    uitto.backups.location | Did you mean uitto.backup.location?
                    uitto.backup.place     | Remove it
                    uitto.test.logs        |
                    uitto.pictures         |
                    """)
    void refusesASystemPropertyThatResemblesASetting(String name, @Nullable String text) {
        Properties properties = new Properties();
        properties.setProperty(name, "x");
        Config settings = ConfigFactory.parseProperties(
                properties,
                ConfigParseOptions.defaults()
                        .setOriginDescription(
                                ConfigFactory.systemProperties().origin().description()));

        List<Finding> findings = SettingsReview.of(settings.withFallback(DEFAULTS), DEFAULTS);

        if (text == null) {
            assertEquals(List.of(), findings);
        } else {
            assertRefused(text, findings);
        }
    }

    private static void assertRefused(String text, List<Finding> findings) {
        assertEquals(List.of(true), findings.stream().map(Finding::isRefused).toList(), findings.toString());
        assertTrue(findings.getFirst().text().contains(text), findings.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    uitto.raft.max-append-bytes = 192 B             | "192 B" is the default, 192 KiB, with another unit
                    uitto.raft.resend-interval = 500s               | "500s" is the default, 500 ms, with another unit
                    """)
    void onlyWarnsOfHarmlessMistakes(String settings, String text) {
        List<Finding> findings = findings(settings);

        assertEquals(List.of(false), findings.stream().map(Finding::isRefused).toList(), findings.toString());
        assertTrue(findings.getFirst().text().contains(text), findings.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    uitto.snapshot.after-log-bytes = 32             | Write "32 MiB", or "32 B"
                    uitto.snapshot.retained-log-bytes = "8"         | Write "8 MiB", or "8 B"
                    uitto.raft.max-append-bytes = 192               | Write "192 KiB", or "192 B"
                    uitto.journal.segment-size = 64                 | Write "64 MiB", or "64 B"
                    uitto.proxy.give-up-after = 30                  | Write "30 s", or "30 ms"
                    uitto.raft.heartbeat-interval = 1               | Write "1 s", or "1 ms"
                    uitto.sessions.expire-after = 2                 | Write "2 h", or "2 ms"
                    uitto.lease.heartbeat-timeout = 10              | Write "10 s", or "10 ms"
                    uitto.lease.stop-margin = -5 s                  | is negative
                    uitto.lease.stop-margin = soon                  | is not a duration
                    uitto.journal.reserve = -1 MiB                  | is not a size
                    uitto.snapshot-store.skip-damaged = maybe       | neither on nor off
                    uitto.kryo.limits.max-depth = deep              | not a number
                    uitto.proxy = 5                                 | it is a block of settings
                    uitto.journal.directory = [a]                   | one value is needed
                    """)
    void refusesAnImplausibleValueWithASuggestion(String settings, String text) {
        assertRefused(text, findings(settings));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    "d\ufffdten"                                    | U+FFFD
                    "~/journal"                                     | home directory
                    "data\\new\\table"                              | line break
                    "C:\\\\data\\\\journal"                         | Write "/" between folders
                    "${HOME}/journal"                               | outside of the quotes
                    "$HOME/journal"                                 | outside of the quotes
                    "file:///data/journal"                          | Write the path alone
                    ""                                              | it is empty
                    "data/journal "                                 | space
                    """)
    void refusesAnImplausibleDirectoryName(String name, String text) {
        for (String block : new String[] {"journal", "snapshot-store"}) {
            List<Finding> findings = findings("uitto." + block + ".directory = " + name);

            assertEquals(
                    List.of(true), findings.stream().map(Finding::isRefused).toList(), findings.toString());
            assertTrue(findings.getFirst().text().contains(text), findings.toString());
        }
    }

    @Test
    void anOddFolderWithDataInItStaysInUse() throws IOException {
        Path odd = Files.createDirectories(folder.resolve("a\\b"));

        List<Finding> findings =
                findings("uitto.journal.directory = \"" + odd.toString().replace("\\", "\\\\") + "\"");

        assertEquals(List.of(false), findings.stream().map(Finding::isRefused).toList(), findings.toString());
    }

    private static List<Finding> findings(String settings) {
        return SettingsReview.of(
                ConfigFactory.parseString(settings).withFallback(DEFAULTS).resolve(), DEFAULTS);
    }
}
