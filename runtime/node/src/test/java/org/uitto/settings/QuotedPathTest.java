package org.uitto.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuotedPathTest {
    private static List<Finding> review(String setting, String value) {
        Config defaults = ConfigFactory.defaultReference();
        return SettingsReview.of(
                NodeConfig.complete(
                        ConfigFactory.parseMap(Map.of(setting, value)).withFallback(defaults)),
                defaults);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uitto.data-directory",
                "uitto.journal.directory",
                "uitto.snapshot-store.directory",
                "uitto.store.directory",
                "uitto.events.index-directory",
                "uitto.backup.work-directory",
                "uitto.backup.location",
                "uitto.backup.restore-from",
                "uitto-h2.file"
            })
    void refusesQuotesButNotAnApostrophe(String setting) {
        for (String value : List.of(
                "'/srv/shop'", "\"/srv/shop\"", "/srv'/shop'", "/srv/'my shop'/a", "'shop", "'s3://bucket/shop'")) {
            assertTrue(
                    review(setting, value).stream()
                            .anyMatch(each -> each.isRefused()
                                    && each.path().equals(setting)
                                    && each.text().contains("quotes")),
                    value);
        }
        assertEquals(List.of(), review(setting, "/srv/o'neill/anna's shop"));
    }

    @Test
    void findsDataBehindQuotesAroundAPartOfTheName(@TempDir Path folder) throws IOException {
        Files.createFile(
                Files.createDirectories(folder.resolve("'shop'/a/journal")).resolve("identity"));
        Files.createFile(folder.resolve("'shop'/h2.mv.db"));
        Files.createDirectories(folder.resolve("shop/a/tls"));

        Map.of("uitto.data-directory", "/shop/a", "uitto-h2.file", "/shop/h2")
                .forEach((setting, name) -> assertTrue(
                        review(setting, folder + name).stream()
                                .anyMatch(
                                        each -> each.isRefused() && each.text().contains("'shop'")),
                        setting));
    }

    @ParameterizedTest
    @ValueSource(strings = {"uitto.data-directory", "uitto.backup.location"})
    void namesTheSettingFirstAlsoIfItComesFromTheEnvironment(String setting) {
        Config defaults =
                ConfigFactory.parseMap(Map.of(setting, "'/srv/shop'")).withFallback(ConfigFactory.defaultReference());

        Finding first =
                SettingsReview.of(NodeConfig.complete(defaults), defaults).getFirst();

        assertEquals(setting, first.path());
        assertTrue(first.isRefused());
    }

    @Test
    void keepsUsingAnExistingFolder(@TempDir Path folder) throws IOException {
        Files.createDirectories(folder.resolve("'shop'/journal"));

        assertEquals(
                List.of(false),
                review("uitto.data-directory", folder + "/'shop'").stream()
                        .map(Finding::isRefused)
                        .distinct()
                        .toList());
    }

    @Test
    void refusesTheCorrectedNameUntilTheDataIsMoved(@TempDir Path folder) throws IOException {
        String name = folder.getFileName().toString();
        Path former = Path.of("'" + name + "'"); // Such a folder is always below the working directory.
        Path journal = Files.createDirectories(former.resolve("journal"));
        try {
            Finding finding = review("uitto.data-directory", name).getFirst();

            assertTrue(
                    finding.isRefused()
                            && finding.text().contains(former.toAbsolutePath().toString()),
                    finding::toString);
        } finally {
            Files.delete(journal);
            Files.delete(former);
        }
        assertEquals(List.of(), review("uitto.data-directory", name));
    }
}
