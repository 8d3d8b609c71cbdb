package org.uitto.samples.redis.scripting;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/** Implements {@code cjson.decode}. Nesting is limited to 1,000 levels, and every value counts toward the limits before it is created. */
public final class JsonDecoder {
    /** The characters that follow a backslash, and those that they stand for. */
    static final String ESCAPES = "\"\\/bfnrt";

    static final String ESCAPED = "\"\\/\b\f\n\r\t";

    /** What {@code strtod} accepts. */
    private static final Pattern NUMBER = Pattern.compile(
            "[-+]?+(?:0x\\p{XDigit}++|(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[-+]?+\\d++)?+|inf(?:inity)?+|nan)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern INVALID_NUMBER = Pattern.compile("\\+|-?(?:0[\\dx]|[in])", Pattern.CASE_INSENSITIVE);

    /** The tokens, with the names that error messages use. */
    private enum Token {
        T_OBJ_BEGIN,
        T_OBJ_END,
        T_ARR_BEGIN,
        T_ARR_END,
        T_STRING,
        T_NUMBER,
        T_BOOLEAN,
        T_NULL,
        T_COLON,
        T_COMMA,
        T_END,
        T_ERROR
    }

    private final String json;
    private final JsonLibrary.Options options;
    private final ResourceMeter meter;
    private final Matcher number;
    private int position;

    /** The current token, its start, its value if it is a scalar, and the reason if it is an error. */
    private Token token = Token.T_END;

    private int tokenStart;
    private LuaValue scalar = LuaValue.NIL;
    private @Nullable String error;

    private JsonDecoder(String json, JsonLibrary.Options options, ResourceMeter meter) {
        this.json = json;
        this.options = options;
        this.meter = meter;
        this.number = NUMBER.matcher(json);
    }

    /**
     * Decodes a document outside a script.
     *
     * @throws ScriptException if it is malformed or exceeds a limit
     */
    public static LuaValue decode(byte[] json, ScriptLimits limits) {
        return decode(LuaString.valueUsing(json), new JsonLibrary.Options(), new ResourceMeter(limits));
    }

    static LuaValue decode(LuaString json, JsonLibrary.Options options, ResourceMeter meter) {
        if (json.m_length >= 2 && (json.luaByte(0) == 0 || json.luaByte(1) == 0)) {
            throw new ScriptException("JSON parser does not support UTF-16 or UTF-32");
        }
        meter.reserve(json.m_length);
        JsonDecoder decoder = new JsonDecoder(LuaStrings.text(json), options, meter);
        decoder.advance();
        LuaValue value = decoder.value(1);
        decoder.expect(Token.T_END, "the end");
        return value;
    }

    /** Reads the value that starts at the current token, and advances to the token after it. */
    private LuaValue value(int depth) {
        meter.reserve(ResourceMeter.ENTRY_BYTES);
        LuaValue value = switch (token) {
            case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> scalar;
            case T_OBJ_BEGIN, T_ARR_BEGIN -> container(token == Token.T_OBJ_BEGIN, depth);
            default -> throw unexpected("value");
        };
        advance();
        return value;
    }

    private Table container(boolean isObject, int depth) {
        if (depth > options.decodeMaxDepth) {
            throw new ScriptException("Found too many nested data structures (" + depth + ") at character " + position);
        }
        meter.reserve(ResourceMeter.OBJECT_BYTES);
        Table table = new Table();
        Token end = isObject ? Token.T_OBJ_END : Token.T_ARR_END;
        advance();
        for (int index = 1; token != end; index++) {
            if (index > 1) {
                expect(Token.T_COMMA, isObject ? "comma or object end" : "comma or array end");
                advance();
            }
            LuaValue key = isObject ? name() : LuaValue.valueOf(index);
            table.rawset(key, value(depth + 1));
        }
        return table;
    }

    private LuaValue name() {
        expect(Token.T_STRING, "object key string");
        LuaValue name = scalar;
        advance();
        expect(Token.T_COLON, "colon");
        advance();
        return name;
    }

    private void expect(Token expected, String description) {
        if (token != expected) {
            throw unexpected(description);
        }
    }

    private ScriptException unexpected(String expected) {
        return new ScriptException("Expected " + expected + " but found " + (error == null ? token : error)
                + " at character " + (tokenStart + 1));
    }

    /** Returns a character of the document; 0 beyond its end. */
    private char at(int index) {
        return index < json.length() ? json.charAt(index) : 0;
    }

    private void advance() {
        while (" \t\n\r".indexOf(at(position)) >= 0) {
            position++;
        }
        tokenStart = position;
        token = switch (at(position++)) {
            case '{' -> Token.T_OBJ_BEGIN;
            case '}' -> Token.T_OBJ_END;
            case '[' -> Token.T_ARR_BEGIN;
            case ']' -> Token.T_ARR_END;
            case ':' -> Token.T_COLON;
            case ',' -> Token.T_COMMA;
            case 0 -> Token.T_END;
            case '"' -> string();
            default -> word();
        };
    }

    private Token fail(String reason, int at) {
        error = reason;
        tokenStart = at;
        return Token.T_ERROR;
    }

    private Token word() {
        if (json.startsWith("true", tokenStart) || json.startsWith("false", tokenStart)) {
            scalar = LuaValue.valueOf(at(tokenStart) == 't');
            position = tokenStart + (scalar.toboolean() ? "true" : "false").length();
            return Token.T_BOOLEAN;
        } else if (json.startsWith("null", tokenStart)) {
            scalar = JsonLibrary.NULL;
            position = tokenStart + "null".length();
            return Token.T_NULL;
        }
        boolean isNumeric = at(tokenStart) == '-' || Character.isDigit(at(tokenStart));
        boolean isRefused = at(tokenStart) == '.'
                || (!options.decodesInvalidNumbers
                        && INVALID_NUMBER
                                .matcher(json)
                                .region(tokenStart, json.length())
                                .lookingAt());
        LuaValue parsed = !isRefused && number.region(tokenStart, json.length()).lookingAt()
                ? LuaNumbers.parse(number.group())
                : null;
        if (parsed == null) {
            return fail(isNumeric ? "invalid number" : "invalid token", tokenStart);
        }
        scalar = parsed;
        position = number.end();
        meter.step(position - tokenStart);
        return Token.T_NUMBER;
    }

    private Token string() {
        meter.reserve(ResourceMeter.OBJECT_BYTES);
        MeteredBuffer text = new MeteredBuffer(meter);
        while (at(position) != '"') {
            if (at(position) == 0) {
                return fail("unexpected end of string", position);
            } else if (at(position) != '\\') {
                text.add(at(position++));
            } else if (at(position + 1) == 'u') {
                if (!addCodePoint(text)) {
                    return fail("invalid unicode escape code", position);
                }
            } else if (ESCAPES.indexOf(at(position + 1)) >= 0) {
                text.add(ESCAPED.charAt(ESCAPES.indexOf(at(position + 1))));
                position += 2;
            } else {
                return fail("invalid escape code", position);
            }
        }
        position++;
        scalar = text.build();
        return Token.T_STRING;
    }

    /** Appends an escaped code point as UTF-8, and returns whether it is valid. */
    private boolean addCodePoint(MeteredBuffer text) {
        int first = codeUnit(position);
        boolean isPair = first >= 0 && Character.isSurrogate((char) first);
        int second = isPair ? codeUnit(position + 6) : 0;
        if (first < 0 || second < 0 || (isPair && !Character.isSurrogatePair((char) first, (char) second))) {
            return false;
        }
        int codePoint = isPair ? Character.toCodePoint((char) first, (char) second) : first;
        for (byte each : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8)) {
            text.add(each);
        }
        position += isPair ? 12 : 6;
        return true;
    }

    /** Returns the UTF-16 code unit that is escaped at {@code start}; -1 if there is none. */
    private int codeUnit(int start) {
        int unit = at(start) == '\\' && at(start + 1) == 'u' ? 0 : -1;
        for (int i = start + 2; i < start + 6 && unit >= 0; i++) {
            int digit = Character.digit(at(i), 16);
            unit = digit < 0 ? -1 : unit * 16 + digit;
        }
        return unit;
    }
}
