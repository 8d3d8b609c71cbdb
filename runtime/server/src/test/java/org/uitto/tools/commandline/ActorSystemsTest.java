package org.uitto.tools.commandline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loading of configuration files in the encodings that editors produce. */
class ActorSystemsTest {
    private static final String SHARED = "uitto.cluster = \"Gr\u00fcn\"\n";
    private static final String NODE = "include required(\"shared.conf\")\nuitto.node = a\n";

    @TempDir
    private Path folder;

    @Test
    void readsFilesWithAByteOrderMarkAndCrlf() throws IOException {
        Files.writeString(folder.resolve("shared.conf"), ("\ufeff" + SHARED).replace("\n", "\r\n"));
        Path file = Files.writeString(folder.resolve("node.conf"), ("\ufeff" + NODE).replace("\n", "\r\n"));

        assertEquals("a", ActorSystems.load(file).getString("uitto.node"));
        assertEquals("Gr\u00fcn", ActorSystems.load(file).getString("uitto.cluster"));
    }

    @Test
    void rejectsUtf16AndNamesTheFile() throws IOException {
        Path shared = folder.resolve("shared.conf");
        Path file = folder.resolve("node.conf");
        Files.write(shared, ("\ufeff" + SHARED).getBytes(StandardCharsets.UTF_16LE));
        Files.writeString(file, NODE);
        assertRefused(file, shared);

        Files.writeString(shared, SHARED);
        Files.write(file, NODE.getBytes(StandardCharsets.UTF_16BE));
        assertRefused(file, file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uitto.journal.directory = \"d\u00e4ten\"",
                "uitto.journal.directory = ${user.dir}\"/d\u00e4ten/\"${uitto.node}",
                "uitto.contact-points = [\"k\u00f6ln:7351\"]",
                "uitto.members { \"\u00e4\" = \"host:1\" }",
                "uitto.cluster = ${gr\u00fcn}"
            })
    void refusesLatin1WithFileAndLine(String setting) throws IOException {
        Path shared = Files.writeString(folder.resolve("shared.conf"), "\r\n" + setting, StandardCharsets.ISO_8859_1);
        Path including = Files.writeString(folder.resolve("node.conf"), NODE);
        Path byPath = Files.writeString(folder.resolve("path.conf"), "include file(\"" + shared + "\")");
        Path nested = Files.writeString(folder.resolve("nested.conf"), "a = 1\ninclude \"node\"");

        for (Path file : List.of(shared, including, byPath, nested)) {
            String message = String.valueOf(assertThrows(SettingsRefused.class, () -> ActorSystems.load(file))
                    .getMessage());
            assertTrue(message.startsWith(shared + ": line 2 is not valid UTF-8"), message);
        }
    }

    @Test
    void refusesLatin1InAComment() throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.conf"), "# gr\u00fcn\nuitto.node = a", StandardCharsets.ISO_8859_1);

        assertRefused(file, file);
    }

    @Test
    void namesLineEndsThatHoconDoesNotKnow() throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), "# Node a\ruitto.node = a\r");
        Path windows = Files.writeString(folder.resolve("windows.conf"), "# Node a\r\nuitto.node = a\r\n");

        String message = assertThrows(SettingsRefused.class, () -> ActorSystems.load(file))
                .toString();

        assertTrue(message.contains("carriage return"), message);
        assertEquals("a", ActorSystems.load(windows).getString("uitto.node"));
    }

    private static void assertRefused(Path file, Path named) {
        SettingsRefused refusal = assertThrows(SettingsRefused.class, () -> ActorSystems.load(file));

        String message = String.valueOf(refusal.getMessage());
        assertTrue(message.startsWith(named + ": line 1 is not valid UTF-8"), message);
    }
}
