package org.uitto.entity.internal.json;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses JSON into maps, lists, strings, {@link BigDecimal}s, booleans and nulls. A node need not have a JSON library. */
public final class JsonParser {
    private static final int MAX_DEPTH = 200;
    private static final Pattern LITERAL =
            Pattern.compile("true|false|null|-?(?:0|[1-9]\\d{0,999})(?:\\.\\d{1,1000})?(?:[eE][+-]?\\d{1,4})?");
    private static final Pattern ESCAPE = Pattern.compile("[\"\\\\/bfnrt]|u\\p{XDigit}{4}");

    private final String text;
    private int position;

    private JsonParser(String text) {
        this.text = text;
    }

    /** Throws an {@link IllegalArgumentException} with the line and column of a mistake. */
    public static @Nullable Object parse(String text) {
        JsonParser parser = new JsonParser(text);
        Object value = parser.value(0);
        parser.skipSpace();
        if (parser.position < text.length()) {
            throw parser.expected("the end");
        }
        return value;
    }

    private @Nullable Object value(int depth) {
        if (depth > MAX_DEPTH) {
            throw expected("at most " + MAX_DEPTH + " levels");
        } else if (accept('{')) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            items('}', () -> {
                require('"', "a name in double quotes");
                String name = restOfString();
                if (fields.containsKey(name)) {
                    throw expected("\"" + name + "\" only once");
                }
                require(':', "a colon");
                fields.put(name, value(depth + 1));
            });
            return fields;
        } else if (accept('[')) {
            List<@Nullable Object> elements = new ArrayList<>();
            items(']', () -> elements.add(value(depth + 1)));
            return elements;
        } else if (accept('"')) {
            return restOfString();
        }
        String literal = next(LITERAL, "a value");
        return switch (literal) {
            case "null" -> null;
            case "true", "false" -> Boolean.valueOf(literal);
            default -> new BigDecimal(literal);
        };
    }

    private void items(char end, Runnable item) {
        if (!accept(end)) {
            do {
                item.run();
            } while (accept(','));
            require(end, "a comma or " + end);
        }
    }

    private String restOfString() {
        StringBuilder string = new StringBuilder();
        while (position < text.length() && text.charAt(position) >= ' ') {
            char each = text.charAt(position++);
            if (each == '"') {
                return string.toString();
            } else if (each == '\\') {
                String escape = next(ESCAPE, "an escape sequence");
                each = escape.length() == 1
                        ? "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(escape))
                        : (char) Integer.parseInt(escape.substring(1), 16);
            }
            string.append(each);
        }
        throw expected("a closing quote");
    }

    private String next(Pattern pattern, String description) {
        Matcher match = pattern.matcher(text).region(position, text.length());
        if (!match.lookingAt()) {
            throw expected(description);
        }
        position = match.end();
        return match.group();
    }

    private void skipSpace() {
        while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
    }

    private boolean accept(char symbol) {
        skipSpace();
        boolean isNext = position < text.length() && text.charAt(position) == symbol;
        position += isNext ? 1 : 0;
        return isNext;
    }

    private void require(char symbol, String description) {
        if (!accept(symbol)) {
            throw expected(description);
        }
    }

    private IllegalArgumentException expected(String description) {
        List<String> lines = (text.substring(0, position) + " ").lines().toList();
        return new IllegalArgumentException("invalid JSON at line " + lines.size() + ", column "
                + lines.getLast().length() + ": expected " + description);
    }
}
