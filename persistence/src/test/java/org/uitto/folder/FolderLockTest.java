package org.uitto.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.ChildJvm;

@Timeout(120)
final class FolderLockTest {
    private static final String OWN_PID = "pid " + ProcessHandle.current().pid();

    @TempDir
    private Path parent;

    private Path folder;

    @BeforeEach
    void makeFolder() throws IOException {
        folder = Files.createDirectory(parent.resolve("folder"));
    }

    /** Tries to lock the folder from another process, and returns that process's output. */
    private static String tryLockInChildProcess(Path wanted) throws IOException, InterruptedException {
        Process process = ChildJvm.start(FolderLockHolder.class, Map.of(), wanted.toString());
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            String output = lines.readLine();
            process.outputWriter().close();
            process.waitFor();
            return output;
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void readingTheLockFileKeepsTheFolderLocked() throws Exception {
        try (FolderLock lock = FolderLock.take(folder, "one")) {
            Path copy = parent.resolve("copy");
            Files.createDirectory(copy);
            Files.copy(folder.resolve(FolderLock.FILE), copy.resolve(FolderLock.FILE)); // POSIX releases the lock here.

            assertEquals("in use by another process, " + OWN_PID, tryLockInChildProcess(folder));
            assertTrue(lock.isHeld());
            assertEquals("taken", tryLockInChildProcess(copy), "a copy is not locked");
        }
        assertEquals("taken", tryLockInChildProcess(folder), "it is free though this process lives");
    }

    @Test
    void symbolicLinkSharesTheLockOfItsTarget() throws Exception {
        Path link = Files.createSymbolicLink(parent.resolve("link"), folder);
        try (FolderLock first = FolderLock.take(folder, "one")) {
            FolderInUseException refused = assertThrows(FolderInUseException.class, () -> FolderLock.take(link, "two"));

            String sentence = refused.sentence("journal", link, "two");
            assertTrue(sentence.contains("`two`") && sentence.contains("`one`"), sentence);
            assertThrows(FolderInUseException.class, () -> FolderLock.toRead(link));
            assertTrue(first.isHeld());
        }
    }

    @Test
    void nestedFolderHasItsOwnLock() throws Exception {
        Path inner = Files.createDirectory(folder.resolve("inner"));
        try (FolderLock outerLock = FolderLock.take(folder, "one");
                FolderLock innerLock = FolderLock.take(inner, "two")) {
            assertTrue(outerLock.isHeld() && innerLock.isHeld());
        }
    }

    @Test
    void lockOfAKilledProcessIsReleasedImmediately() throws Exception {
        Process process = ChildJvm.start(FolderLockHolder.class, Map.of(), folder.toString());
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            assertEquals("taken", lines.readLine());
            FolderInUseException refused =
                    assertThrows(FolderInUseException.class, () -> FolderLock.take(folder, "one"));
            assertEquals("in use by another process, pid " + process.pid(), refused.getMessage());
        } finally {
            process.destroyForcibly().waitFor();
        }

        try (FolderLock lock = FolderLock.take(folder, "one")) {
            assertTrue(lock.isHeld());
        }
    }

    @Test
    void detectsAReplacedOrDeletedLockFile() throws Exception {
        try (FolderLock lock = FolderLock.take(folder, "one")) {
            Path file = folder.resolve(FolderLock.FILE);
            String claim = Files.readString(file);
            Files.writeString(file, "1\n"); // As an early version writes it.
            assertFalse(lock.isHeld());
            Files.writeString(file, claim);
            assertTrue(lock.isHeld());

            Files.delete(file);
            assertFalse(lock.isHeld());
        }
    }
}
