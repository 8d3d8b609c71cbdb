package org.uitto.samples.redis.scripting;

import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites Lua 5.1 source so that LuaJ's compiler, which reads Lua 5.2, gives it the same meaning and line numbers. */
final class SourceTranslator {
    /** Appended to the names that only Lua 5.2 reserves. It must be removed from the compiled constants. */
    static final String NAME_SUFFIX =
            "_" + Long.toUnsignedString(ThreadLocalRandom.current().nextLong()) + "_";

    private static final Pattern LINE_BREAK = Pattern.compile("\r\n?|\n\r?");
    private static final Pattern ESCAPE = Pattern.compile("(?s)(\\\\[abfnrtv\n\\\\\"'0-9])|\\\\(.)");

    /** A long bracket with its content, a line comment, a quoted string, a word, dots, or any other character. */
    private static final Pattern TOKEN = Pattern.compile("(?s)(?:--)?\\[(=*+)\\[(?:(.*?)]\\1]|.*)|--[^\n]*+"
            + "|'(?:[^'\\\\]|\\\\.)*+'?|\"(?:[^\"\\\\]|\\\\.)*+\"?|\\w++|\\.{1,3}|.");

    private SourceTranslator() {}

    /** Returns the translation, in which each function with {@code ...} has the additional last parameter {@code arg}. */
    static String translate(String source, ResourceMeter meter) {
        StringBuilder output = new StringBuilder();
        boolean isInSignature = false;
        for (Matcher match = TOKEN.matcher(LINE_BREAK.matcher(source).replaceAll("\n")); match.find(); meter.step(1)) {
            String token = match.group();
            String content = match.group(2);
            isInSignature = token.equals("function") || (isInSignature && !token.equals(")"));
            if (content != null && token.startsWith("--")) {
                token = " " + content.replaceAll("[^\n]+", "");
            } else if (content != null) { // LuaJ rejects nested brackets.
                String skipped = content.startsWith("\n") ? "\n" : "";
                token = skipped + "'" + content.substring(skipped.length()).replaceAll("[\\\\'\n]", "\\\\$0") + "'";
            } else if (token.startsWith("'") || token.startsWith("\"")) {
                token = ESCAPE.matcher(token).replaceAll("$1$2"); // Lua 5.1 drops the backslash of an unknown escape.
            } else if (token.equals("goto") || token.equals("_ENV")) {
                token += NAME_SUFFIX;
            }
            output.append(isInSignature && token.equals("...") ? " arg, ..." : token);
        }
        return output.toString();
    }
}
