package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@code docs/reference/configuration.md} matches the shipped {@code reference.conf} files. */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../docs/reference/configuration.md");

    @Test
    void matchesTheShippedSettings() throws IOException {
        if (Boolean.getBoolean("uitto.write-docs")) {
            Files.writeString(PAGE, ConfigurationPage.text());
        }

        assertEquals(
                ConfigurationPage.text(),
                Files.readString(PAGE),
                "docs/reference/configuration.md is out of date; regenerate it with -Duitto.write-docs=true");
    }
}
