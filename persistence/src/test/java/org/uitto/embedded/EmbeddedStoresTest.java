package org.uitto.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.journal.SegmentJournal;

final class EmbeddedStoresTest {
    @TempDir
    private Path folder;

    private Config config(String more) {
        return ConfigFactory.load(ConfigFactory.parseString("""
                uitto.log { journal = "uitto.journal", snapshot-store = "uitto.snapshot-store" }
                uitto.journal.directory = "%s/journal"
                uitto.snapshot-store.directory = "%s/snapshots"
                """.formatted(folder, folder) + more));
    }

    private void assertRefused(String more, String... words) {
        String message =
                String.valueOf(assertThrows(ConfigurationException.class, () -> EmbeddedStores.check(config(more)))
                        .getMessage());
        for (String word : words) {
            assertTrue(message.contains(word), message);
        }
    }

    @Test
    void reportsTheOriginOfAnInvalidSetting() throws IOException {
        assertRefused("uitto.journal.segment-size = 0", "`uitto.journal.segment-size` (String: ", ") must be 1024 to ");
    }

    @Test
    void checkLeavesTheFoldersUnlocked() {
        EmbeddedStores.check(config(""));
        EmbeddedStores.check(config(""));
    }

    @Test
    void aWrongSettingIsNamed() throws IOException {
        assertRefused("uitto.journal.segment-size = 64", "uitto.journal.segment-size", "64");
        assertRefused("uitto.snapshot-store.reserve = much", "uitto.snapshot-store", "reserve");
        Path file = Files.createFile(folder.resolve("file"));
        assertRefused(
                "uitto.journal.directory = \"" + file + "/journal\"", "`uitto.journal.directory`", "file/journal");
        assertRefused("uitto.snapshot-store.directory = \"" + file + "\"", "`uitto.snapshot-store.directory`", "file");
    }

    @Test
    void accessDeniedMessageSuggestsChown() {
        String message = EmbeddedStores.describe(new AccessDeniedException("/data/a/journal/lock"));

        String user = System.getProperty("user.name");
        assertTrue(message.contains("cannot read and write /data/a/journal/lock."), message);
        assertTrue(message.endsWith(": chown -R " + user + " /data/a/journal"), message);
        assertTrue(EmbeddedStores.describe(new NoSuchFileException("/data")).contains("NoSuchFile"));
    }

    @Test
    void oneFolderForBothIsRefusedWithBothSettings() throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("link"), Files.createDirectory(folder.resolve("journal")));

        for (Path same : List.of(folder.resolve("journal"), link)) {
            assertRefused(
                    "uitto.snapshot-store.directory = \"" + same + "\"",
                    "`uitto.snapshot-store.directory`",
                    "`uitto.journal.directory`");
        }
        assertRefused(
                "pekko.persistence.journal.plugin = mine\nmine = ${uitto.journal}",
                "`mine.directory`",
                "`uitto.journal.directory`");
    }

    @Test
    @SuppressWarnings("try") // The resource only needs to be open.
    void checkSkipsAFolderThatThisProcessHasOpen() throws IOException {
        Config config = config("");
        try (Closeable open = SegmentJournal.hold(config, "uitto.journal")) {
            EmbeddedStores.check(config);
            assertRefused("uitto.snapshot-store.directory = ${uitto.journal.directory}", "`uitto.journal.directory`");
        }
        assertEquals("", Files.readString(folder.resolve("journal/lock")));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static Path open(Path path) throws IOException {
        return Files.setPosixFilePermissions(
                Files.createDirectories(path), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void checkIn(Path data) {
        EmbeddedStores.check(config("""
                uitto { data-directory = "%1$s", journal.directory = "%1$s/journal", snapshot-store.directory = "%1$s/snapshots" }
                """.formatted(data)));
    }

    @Test
    void newFoldersArePrivateAndExistingParentsStay() throws IOException {
        checkIn(open(folder).resolve("data/a"));

        for (String name : List.of("data", "data/a", "data/a/journal", "data/a/snapshots")) {
            assertEquals("rwx------", mode(folder.resolve(name)), name);
        }
        assertEquals("rwxr-xr-x", mode(folder));
    }

    @Test
    void existingFoldersBecomePrivate() throws IOException {
        List<Path> folders = List.of(open(folder), open(folder.resolve("journal")), open(folder.resolve("snapshots")));

        checkIn(folder);

        for (Path each : folders) {
            assertEquals("rwx------", mode(each), each::toString);
        }
    }

    @Test
    void sharedDataDirectoryStays() throws IOException {
        Files.setAttribute(folder, "unix:mode", Integer.parseInt("1777", 8));

        checkIn(folder);

        assertEquals("rwxrwxrwx", mode(folder));
        assertEquals("rwx------", mode(folder.resolve("journal")));
    }

    @Test
    void volumeOfAnotherAccountStays() throws IOException {
        assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "only root can give a folder away");
        Files.setAttribute(open(folder), "unix:uid", 12_345);

        checkIn(folder);

        assertEquals("rwxr-xr-x", mode(folder));
        assertEquals("rwx------", mode(folder.resolve("journal")));
    }
}
