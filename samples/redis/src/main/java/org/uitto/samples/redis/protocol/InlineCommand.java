package org.uitto.samples.redis.protocol;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/** Parses an inline command, as typed in {@code telnet}: a line of words, some of them quoted. */
final class InlineCommand {
    private final Bytes line;
    private int at;

    private InlineCommand(Bytes line) {
        this.line = line;
    }

    static List<Bytes> words(Bytes line) throws ProtocolError {
        InlineCommand command = new InlineCommand(line);
        List<Bytes> words = new ArrayList<>();
        while (command.skipSpaces()) {
            words.add(command.word());
        }
        return words;
    }

    private boolean skipSpaces() {
        while (at < line.length() && isSpace(line.at(at))) {
            at++;
        }
        return at < line.length();
    }

    private static boolean isSpace(int character) {
        return character == ' ' || (character >= '\t' && character <= '\r') || character == 0;
    }

    private Bytes word() throws ProtocolError {
        ByteArrayOutputStream word = new ByteArrayOutputStream();
        while (at < line.length() && !isSpace(line.at(at))) {
            int character = line.at(at++);
            if (character == '"' || character == '\'') {
                quoted(character, word);
                if (at < line.length() && !isSpace(line.at(at))) {
                    throw unbalanced();
                }
            } else {
                word.write(character);
            }
        }
        return Bytes.wrap(word.toByteArray());
    }

    private static ProtocolError unbalanced() {
        return new ProtocolError("unbalanced quotes in request");
    }

    private void quoted(int mark, ByteArrayOutputStream word) throws ProtocolError {
        while (at < line.length()) {
            int character = line.at(at++);
            if (character == mark) {
                return;
            } else if (character == '\\' && at < line.length() && (mark == '"' || line.at(at) == '\'')) {
                word.write(mark == '"' ? escaped() : line.at(at++));
            } else {
                word.write(character);
            }
        }
        throw unbalanced();
    }

    private int escaped() {
        int character = line.at(at++);
        if (character == 'x' && at + 1 < line.length()) {
            int high = Character.digit(line.at(at), 16);
            int low = Character.digit(line.at(at + 1), 16);
            if (high >= 0 && low >= 0) {
                at += 2;
                return high * 16 + low;
            }
        }
        int index = "nrtba".indexOf(character);
        return index < 0 ? character : "\n\r\t\b\u0007".charAt(index);
    }
}
