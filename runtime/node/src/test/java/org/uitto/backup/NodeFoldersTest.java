package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore into a node's directories is atomic. */
class NodeFoldersTest {
    @TempDir
    private Path folder = Path.of("");

    private NodeFolders folders() {
        Config node = ConfigFactory.parseString("""
                uitto.log { journal = "uitto.journal", snapshot-store = "uitto.snapshot-store" }
                uitto.journal.directory = "%s"
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve("journal"), folder.resolve("snapshots")));
        return new NodeFolders(node.withFallback(ConfigFactory.load()));
    }

    private static void fill(NodeFolders folders) throws IOException {
        folders.prepare();
        for (String setting : new String[] {"uitto.journal.directory", "uitto.snapshot-store.directory"}) {
            Files.writeString(Path.of(folders.settings().getString(setting)).resolve("data"), "new");
        }
    }

    @Test
    void renamesTheDirectoriesOnlyWhenFinished() throws IOException {
        NodeFolders folders = folders();
        fill(folders);
        assertFalse(Files.exists(folder.resolve("journal")));
        folders.finish();

        assertEquals("new", Files.readString(folder.resolve("journal/data")));
        assertEquals("new", Files.readString(folder.resolve("snapshots/data")));
        try (var left = Files.list(folder)) {
            assertEquals(2, left.count());
        }
        assertThrows(UnusableBackupException.class, () -> folders().prepare(), "the node already has data");
    }

    @Test
    void cleansUpAfterACrashBetweenTheTwoRenames() throws IOException {
        fill(folders());
        Files.createFile(folder.resolve("journal.renaming"));
        Files.move(folder.resolve("snapshots.restoring"), folder.resolve("snapshots"));

        fill(folders());

        assertFalse(Files.exists(folder.resolve("snapshots")));
        assertTrue(Files.exists(folder.resolve("snapshots.restoring/data")));
    }

    @Test
    void aLinkIsRefusedBeforeAnythingIsWritten() throws IOException {
        Files.createDirectory(folder.resolve("fast"));
        Files.createSymbolicLink(folder.resolve("journal"), folder.resolve("fast"));

        assertThrows(UnusableBackupException.class, () -> folders().prepare());
        assertTrue(Files.isSymbolicLink(folder.resolve("journal")));
    }

    /** A mount point fails in the same way as a folder with a read-only parent, and a test can't mount. */
    @Test
    void aFolderThatCannotBeRemovedIsRefusedBeforeAnythingIsWritten() throws IOException {
        Files.createDirectory(folder.resolve("journal"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("r-x------"));
        try {
            Assumptions.assumeFalse(Files.isWritable(folder), "root may write everywhere");

            String refusal = String.valueOf(assertThrows(UnusableBackupException.class, folders()::prepare)
                    .getMessage());

            assertTrue(refusal.contains("(uitto.journal.directory) cannot be replaced"), refusal);
        } finally {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
    }
}
