package org.uitto.samples.redis.scripting;

import static org.luaj.vm2.LuaValue.NIL;
import static org.luaj.vm2.LuaValue.varargsOf;

import com.google.common.base.Ascii;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The {@code string} library of Lua 5.1 (reference manual, section 5.4), without {@code dump}. */
final class StringLibrary {
    private StringLibrary() {}

    static Table create() {
        Table library = new Table();
        library.define("len", in -> LuaValue.valueOf(in.string(1).m_length));
        library.define("lower", in -> transform(in, Ascii::toLowerCase));
        library.define("upper", in -> transform(in, Ascii::toUpperCase));
        library.define(
                "reverse",
                in -> transform(in, text -> new StringBuilder(text).reverse().toString()));
        library.define("sub", StringLibrary::sub);
        library.define("byte", StringLibrary::toBytes);
        library.define("char", StringLibrary::fromBytes);
        library.define("rep", StringLibrary::repeat);
        library.define("format", StringFormatter::format);
        library.define("find", in -> search(in, true));
        library.define("match", in -> search(in, false));
        library.define("gmatch", StringLibrary::allMatches);
        library.define("gfind", StringLibrary::allMatches);
        library.define("gsub", StringLibrary::replace);
        return library;
    }

    private static Varargs transform(Arguments in, UnaryOperator<String> function) {
        return LuaStrings.of(function.apply(in.text(1)));
    }

    /** Resolves a 1-based position that counts from the end if it is negative; 0 if it is before the start. */
    private static int absolute(int position, LuaString text) {
        return position < 0 ? Math.max(0, position + text.m_length + 1) : position;
    }

    private static Varargs sub(Arguments in) {
        LuaString text = in.string(1);
        int start = Math.max(1, absolute(in.integer(2), text)) - 1;
        int end = Math.min(text.m_length, absolute(in.integer(3, -1), text));
        in.meter().reserve(Math.max(0, end - start));
        return start < end ? LuaStrings.slice(text, start, end) : LuaValue.EMPTYSTRING;
    }

    private static Varargs toBytes(Arguments in) {
        LuaString text = in.string(1);
        int first = absolute(in.integer(2, 1), text);
        int start = Math.max(1, first) - 1;
        int count = Math.max(0, Math.min(text.m_length, absolute(in.integer(3, first), text)) - start);
        if (count >= Interpreter.MAX_RESULTS) {
            throw new ScriptException("stack overflow (string slice too long)");
        }
        in.meter().reserve((long) count * Long.BYTES);
        LuaValue[] bytes = new LuaValue[count];
        Arrays.setAll(bytes, i -> LuaValue.valueOf(text.luaByte(start + i)));
        return varargsOf(bytes);
    }

    private static Varargs fromBytes(Arguments in) {
        MeteredBuffer text = new MeteredBuffer(in.meter());
        for (int i = 1; i <= in.count(); i++) {
            if (in.integer(i) < 0 || in.integer(i) > 255) {
                throw in.invalid(i, "invalid value");
            }
            text.add(in.integer(i));
        }
        return text.build();
    }

    private static Varargs repeat(Arguments in) {
        String text = in.text(1);
        int count = Math.max(0, in.integer(2));
        in.meter().reserve((long) text.length() * count);
        return LuaStrings.of(text.repeat(count));
    }

    private static Varargs search(Arguments in, boolean returnsPositions) {
        LuaString text = in.string(1);
        LuaString pattern = in.string(2);
        int from = Math.min(text.m_length, Math.max(0, absolute(in.integer(3, 1), text) - 1));
        if (returnsPositions && (in.get(4).toboolean() || isLiteral(pattern, in.meter()))) {
            return findLiteral(text, pattern, from, in.meter());
        }
        PatternMatcher matcher = new PatternMatcher(text, pattern, in.meter());
        for (int start = from; start <= (matcher.isAnchored() ? from : text.m_length); start++) {
            int end = matcher.matchAt(start, matcher.isAnchored());
            if (end != PatternMatcher.NO_MATCH) {
                Varargs captures =
                        returnsPositions && !matcher.hasCaptures() ? LuaValue.NONE : matcher.captures(start, end);
                return returnsPositions
                        ? varargsOf(new LuaValue[] {LuaValue.valueOf(start + 1), LuaValue.valueOf(end)}, captures)
                        : captures;
            }
        }
        return NIL;
    }

    private static boolean isLiteral(LuaString pattern, ResourceMeter meter) {
        meter.step(pattern.m_length);
        return LuaStrings.text(pattern).chars().noneMatch(symbol -> "^$*+?.([%-".indexOf(symbol) >= 0);
    }

    private static Varargs findLiteral(LuaString text, LuaString literal, int from, ResourceMeter meter) {
        for (int start = from; start <= text.m_length - literal.m_length; start++) {
            int matched = 0;
            while (matched < literal.m_length && text.luaByte(start + matched) == literal.luaByte(matched)) {
                matched++;
            }
            meter.step(1L + matched);
            if (matched == literal.m_length) {
                return varargsOf(LuaValue.valueOf(start + 1), LuaValue.valueOf(start + matched));
            }
        }
        return NIL;
    }

    private static Varargs allMatches(Arguments in) {
        LuaString text = in.string(1);
        LuaString pattern = in.string(2);
        in.meter().reserve(2L * ResourceMeter.OBJECT_BYTES);
        int[] next = {0};
        Builtin.Body iterator = call -> {
            PatternMatcher matcher = new PatternMatcher(text, pattern, call.meter());
            for (int start = next[0]; start <= text.m_length; start++) {
                int end = matcher.matchAt(start, false);
                if (end != PatternMatcher.NO_MATCH) {
                    next[0] = Math.max(end, start + 1);
                    return matcher.captures(start, end);
                }
            }
            return LuaValue.NONE;
        };
        return new Builtin("gmatch", iterator, text, pattern);
    }

    private static Varargs replace(Arguments in) {
        LuaString text = in.string(1);
        PatternMatcher matcher = new PatternMatcher(text, in.string(2), in.meter());
        if (!in.get(3).isstring() && !in.get(3).istable() && !in.get(3).isfunction()) {
            throw in.invalid(3, "string/function/table expected");
        }
        int maxCount = in.integer(4, Integer.MAX_VALUE);
        MeteredBuffer result = new MeteredBuffer(in.meter());
        int count = 0;
        int copied = 0;
        for (int start = 0; count < maxCount && start <= (matcher.isAnchored() ? 0 : text.m_length); ) {
            int end = matcher.matchAt(start, matcher.isAnchored());
            if (end != PatternMatcher.NO_MATCH) {
                count++;
                result.add(text, copied, start);
                addReplacement(in, matcher, start, end, result);
                copied = end;
            }
            start = Math.max(end, start + 1);
        }
        return varargsOf(result.add(text, copied, text.m_length).build(), LuaValue.valueOf(count));
    }

    private static void addReplacement(Arguments in, PatternMatcher matcher, int start, int end, MeteredBuffer result) {
        LuaValue replacement = in.get(3);
        if (replacement.isstring()) {
            LuaString template = in.string(3);
            for (int i = 0; i < template.m_length; i++) {
                in.meter().step(1);
                boolean isEscaped = template.luaByte(i) == '%';
                int symbol = !isEscaped ? template.luaByte(i) : ++i < template.m_length ? template.luaByte(i) : 0;
                if (!isEscaped || symbol < '0' || symbol > '9') {
                    result.add(symbol);
                } else if (symbol == '0') {
                    result.add(in.string(1), start, end);
                } else {
                    result.add(LuaStrings.describe(matcher.capture(symbol - '1', start, end)));
                }
            }
            return;
        }
        Varargs captures = matcher.captures(start, end);
        LuaValue[] arguments = new LuaValue[captures.narg()];
        Arrays.setAll(arguments, i -> captures.arg(i + 1));
        LuaValue value = replacement.istable()
                ? in.interpreter().operators().index(replacement, arguments[0])
                : in.interpreter().call(replacement, arguments).arg1();
        if (!value.toboolean()) {
            result.add(in.string(1), start, end);
        } else if (value.isstring()) {
            result.add(LuaStrings.describe(value));
        } else {
            throw new ScriptException("invalid replacement value (a " + value.typename() + ")");
        }
    }
}
