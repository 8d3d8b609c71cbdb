package org.uitto.owner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Settings that code overrides after loading determine a folder's owner, and owners recorded by earlier versions remain
 * valid.
 */
class OwnedFolderTest {
    private static final Config DEFAULTS = ConfigFactory.parseString("""
            uitto {
              cluster = uitto, node = ""
              data-owner = ${uitto.cluster}"/"${uitto.node}
              as-loaded { data-owner = ${uitto.data-owner}, cluster = ${uitto.cluster}, node = ${uitto.node} }
              journal { owner = "", owner = ${?uitto.data-owner} }
            }
            """);
    private static final List<String> LOG_OF_A = List.of("uitto/counter/a");

    @TempDir
    private Path folder;

    @Test
    void ownerIsDerivedFromTheEffectiveSettings() {
        assertEquals("prod/a", overridden("uitto { cluster = prod, node = a }").name());
        assertEquals("prod/a", loaded("uitto { cluster = prod, node = a }").name());
        assertEquals(
                "uitto/b", owner(overridden("uitto.node = b", "uitto.node = a")).name());
        assertEquals("mine", overridden("uitto { data-owner = mine, node = a }").name());
        assertEquals(
                "mine", overridden("uitto { journal.owner = mine, node = a }").name());
        assertEquals("mine", loaded("uitto { data-owner = mine, node = a }").name());
        assertEquals("", overridden("uitto { journal.owner = \"\", node = a }").name());
        assertEquals("", DataOwner.of("", ConfigFactory.empty()).name());
    }

    @Test
    void ownershipIsIndependentOfHowSettingsWereLoaded() throws IOException {
        DataOwner inCode = overridden("uitto { cluster = prod, node = a }");

        assertEquals(Optional.empty(), opened(inCode, List.of()));

        assertTrue(Files.readString(folder.resolve("identity")).contains("\nowner uitto/\n"));
        assertEquals(Optional.empty(), opened(inCode, LOG_OF_A));
        assertEquals(Optional.empty(), opened(loaded("uitto { cluster = prod, node = a }"), LOG_OF_A));
        assertEquals(Optional.of("prod/a"), opened(overridden("uitto { cluster = test, node = a }"), LOG_OF_A));
        assertEquals(Optional.of("prod/a"), opened(overridden("uitto { cluster = prod, node = b }"), LOG_OF_A));
        assertEquals(Optional.of("prod/a"), opened(loaded("uitto { cluster = test, node = a }"), LOG_OF_A));
    }

    @Test
    void ownerOfAnUnnamedFolderIsInferredFromItsLogs() throws IOException {
        writeIdentity("uitto/");

        assertEquals(Optional.of("node a"), opened(overridden("uitto { cluster = prod, node = b }"), LOG_OF_A));
        assertEquals(Optional.of("node a"), opened(loaded("uitto { cluster = prod, node = b }"), LOG_OF_A));
        assertEquals(Optional.of("uitto/"), opened(loaded("uitto.node = a"), List.of("basket-1")));
        assertFalse(Files.exists(folder.resolve("owner")));
        assertEquals(Optional.empty(), opened(loaded("uitto { cluster = prod, node = a }"), LOG_OF_A));
        assertEquals(Optional.of("prod/a"), opened(overridden("uitto { cluster = test, node = a }"), LOG_OF_A));
    }

    @Test
    void refusesTheFolderOfAnotherNode() throws IOException {
        writeIdentity("prod/a");

        assertEquals(Optional.of("prod/a"), opened(overridden("uitto { cluster = test, node = a }"), LOG_OF_A));
        assertEquals(Optional.of("prod/a"), opened(loaded("uitto { cluster = prod, node = b }"), LOG_OF_A));
        assertEquals(Optional.empty(), opened(overridden("uitto { cluster = prod, node = a }"), LOG_OF_A));
        assertEquals(Optional.empty(), opened(overridden("uitto.journal.owner = \"\""), LOG_OF_A));
    }

    /** Opens the folder as a plugin does, and returns the other owner if it is refused. */
    private Optional<String> opened(DataOwner owner, List<String> persistenceIds) throws IOException {
        OwnedFolder owned = OwnedFolder.of(folder, owner);
        if (owned.other().isPresent()) {
            return owned.other();
        }
        if (!Files.exists(folder.resolve("identity"))) {
            writeIdentity(owned.identity());
        }
        String noted = Files.readString(folder.resolve("identity"));
        assertTrue(noted.contains("owner " + owned.identity()), noted);
        return owned.claim(persistenceIds);
    }

    private void writeIdentity(String owner) throws IOException {
        Files.writeString(folder.resolve("identity"), "uitto-journal 1\nid 7\nowner " + owner + "\ncrc 0\n");
    }

    private static DataOwner overridden(String settings) {
        return owner(overridden(settings, ""));
    }

    private static Config overridden(String settings, String loadedBefore) {
        return ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseString(loadedBefore)
                        .withFallback(DEFAULTS)
                        .resolve());
    }

    private static DataOwner loaded(String settings) {
        return owner(ConfigFactory.parseString(settings).withFallback(DEFAULTS).resolve());
    }

    private static DataOwner owner(Config system) {
        return DataOwner.of(system.getString("uitto.journal.owner"), system);
    }
}
