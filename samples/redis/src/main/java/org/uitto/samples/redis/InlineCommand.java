package org.uitto.samples.redis;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/** A command as people type it with {@code telnet}: words in a line, some of them in quotation marks. */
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

    private static boolean isSpace(int letter) {
        return letter == ' ' || (letter >= '\t' && letter <= '\r') || letter == 0;
    }

    private Bytes word() throws ProtocolError {
        ByteArrayOutputStream word = new ByteArrayOutputStream();
        while (at < line.length() && !isSpace(line.at(at))) {
            int letter = line.at(at++);
            if (letter == '"' || letter == '\'') {
                quoted(letter, word);
                if (at < line.length() && !isSpace(line.at(at))) {
                    throw unbalanced();
                }
            } else {
                word.write(letter);
            }
        }
        return Bytes.wrap(word.toByteArray());
    }

    private static ProtocolError unbalanced() {
        return new ProtocolError("unbalanced quotes in request");
    }

    private void quoted(int mark, ByteArrayOutputStream word) throws ProtocolError {
        while (at < line.length()) {
            int letter = line.at(at++);
            if (letter == mark) {
                return;
            } else if (letter == '\\' && at < line.length() && (mark == '"' || line.at(at) == '\'')) {
                word.write(mark == '"' ? escaped() : line.at(at++));
            } else {
                word.write(letter);
            }
        }
        throw unbalanced();
    }

    private int escaped() {
        int letter = line.at(at++);
        if (letter == 'x' && at + 1 < line.length()) {
            int high = Character.digit(line.at(at), 16);
            int low = Character.digit(line.at(at + 1), 16);
            if (high >= 0 && low >= 0) {
                at += 2;
                return high * 16 + low;
            }
        }
        int index = "nrtba".indexOf(letter);
        return index < 0 ? letter : "\n\r\t\b\u0007".charAt(index);
    }
}
