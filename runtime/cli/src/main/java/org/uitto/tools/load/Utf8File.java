package org.uitto.tools.load;

import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.uitto.tools.sql.SqlFailure;

/**
 * A text file that is valid UTF-8.
 *
 * @param isCopy whether it is a temporary file, which {@link #close} deletes
 */
public record Utf8File(Path path, boolean isCopy) implements Closeable {
    /** Checks a file in UTF-8, and converts any other. */
    public static Utf8File of(Path file, Charset encoding) throws IOException {
        boolean isCopy = !encoding.equals(StandardCharsets.UTF_8);
        Utf8File result = new Utf8File(isCopy ? Files.createTempFile("uitto-load", "") : file, isCopy);
        try (Reader text = Files.newBufferedReader(file, encoding);
                Writer copy = isCopy ? Files.newBufferedWriter(result.path) : Writer.nullWriter()) {
            text.transferTo(copy);
            return result;
        } catch (IOException e) {
            result.close();
            if (e instanceof CharacterCodingException) {
                throw new SqlFailure(
                        file + " is not in the encoding " + encoding
                                + ". Name its encoding with --encoding, such as windows-1252 or UTF-16.",
                        e);
            }
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        if (isCopy) {
            Files.delete(path);
        }
    }
}
