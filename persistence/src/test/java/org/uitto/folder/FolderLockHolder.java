package org.uitto.folder;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A process that locks a folder, prints {@code "taken"} or the error, and holds the lock until its standard input is
 * closed.
 */
final class FolderLockHolder {
    private FolderLockHolder() {}

    public static void main(String[] args) throws IOException {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        try (FolderLock lock = FolderLock.take(Path.of(args[0]), "the-other.folder")) {
            out.println(lock.isHeld() ? "taken" : "not held");
            while (System.in.read() >= 0) {
                // Wait until the test closes the input.
            }
        } catch (FolderInUseException e) {
            out.println(e.getMessage());
        }
    }
}
