package org.uitto.text.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.CharConversionException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/** Decodes the text files that users write. */
public final class Utf8Text {
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    private Utf8Text() {}

    /**
     * Returns the text without a byte order mark.
     *
     * @param file names the source of the bytes in the exception
     * @throws CharConversionException if the bytes are not UTF-8, or have a NUL, as ASCII text has in UTF-16
     */
    public static String decode(Object file, byte[] bytes) throws CharConversionException {
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        boolean isMalformed =
                UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true).isError();
        String text = decoded.flip().toString();
        int nul = text.indexOf(0);
        if (isMalformed || nul >= 0) {
            long line = 1
                    + (nul < 0 ? text : text.substring(0, nul))
                            .chars()
                            .filter(each -> each == '\n')
                            .count();
            throw new CharConversionException(file + ": line " + line + " is not valid UTF-8. Save the file as UTF-8.");
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }
}
