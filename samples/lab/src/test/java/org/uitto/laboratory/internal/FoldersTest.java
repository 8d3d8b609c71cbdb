package org.uitto.laboratory.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoldersTest {
    @Test
    void aCopyReplacesTheContentsOfItsTarget(@TempDir Path from, @TempDir Path to) throws IOException {
        Files.writeString(Files.createDirectory(from.resolve("journal")).resolve("segment"), "old");
        Files.writeString(Files.createDirectory(to.resolve("journal")).resolve("later"), "new");

        Folders.copy(from, to);

        assertEquals("old", Files.readString(to.resolve("journal/segment")));
        assertFalse(Files.exists(to.resolve("journal/later")));
    }
}
