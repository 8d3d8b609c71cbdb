package org.uitto.samples.redis.scripting;

import static org.luaj.vm2.LuaValue.NIL;
import static org.luaj.vm2.LuaValue.NONE;
import static org.luaj.vm2.LuaValue.varargsOf;

import java.util.Objects;
import java.util.function.Supplier;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The basic functions of Lua 5.1 that Redis allows (reference manual, section 5.1). */
final class BaseLibrary {
    private static final int SHOWN_SOURCE_CHARACTERS = 43;

    private BaseLibrary() {}

    static void addTo(Table globals) {
        globals.rawset("_G", globals);
        globals.rawset("_VERSION", LuaValue.valueOf("Lua 5.1"));
        globals.define("type", in -> LuaValue.valueOf(in.any(1).typename()));
        globals.define("tostring", BaseLibrary::toText);
        globals.define("tonumber", BaseLibrary::toNumber);
        globals.define("select", BaseLibrary::select);
        globals.define("unpack", BaseLibrary::unpack);
        globals.define("collectgarbage", BaseLibrary::collectGarbage);
        globals.define("gcinfo", in -> LuaValue.valueOf((int) (in.meter().usedBytes() / 1024)));
        addErrors(globals);
        addTableAccess(globals);
        addLoaders(globals);
    }

    private static void addErrors(Table globals) {
        globals.define("assert", in -> {
            if (!in.any(1).toboolean()) {
                throw new ScriptException(in.has(2) ? in.text(2) : "assertion failed!");
            }
            return varargsOf(in.from(1));
        });
        globals.define("error", in -> {
            int level = in.integer(2, 1);
            Frame frame = level > 0 && in.get(1).isstring() ? in.interpreter().frame(level) : null;
            throw ScriptException.of(frame == null ? in.get(1) : LuaStrings.of(frame.position() + in.text(1)));
        });
        globals.define("pcall", in -> {
            LuaValue function = in.any(1);
            Varargs outcome = protect(() -> in.interpreter().call(function, in.from(2)));
            // As in Redis, the error of a command is caught as its text.
            return !outcome.arg1().toboolean()
                            && outcome.arg(2) instanceof Table error
                            && error.rawget(ReplyConverter.ERR).isstring()
                    ? varargsOf(LuaValue.FALSE, error.rawget(ReplyConverter.ERR))
                    : outcome;
        });
        globals.define("xpcall", in -> {
            LuaValue handler = in.any(2);
            Varargs outcome = protect(() -> in.interpreter().call(in.get(1)));
            return outcome.arg1().toboolean()
                    ? outcome
                    : varargsOf(
                            LuaValue.FALSE,
                            protect(() -> in.interpreter().call(handler, outcome.arg(2)))
                                    .arg(2));
        });
    }

    /** Returns true and the results of {@code call}, or false and its error. */
    static Varargs protect(Supplier<Varargs> call) {
        try {
            Varargs results = call.get();
            LuaValue[] outcome = new LuaValue[results.narg() + 1];
            outcome[0] = LuaValue.TRUE;
            for (int i = 1; i < outcome.length; i++) {
                outcome[i] = results.arg(i);
            }
            return varargsOf(outcome);
        } catch (ScriptException e) {
            if (!e.isCatchable()) {
                throw e;
            }
            return varargsOf(LuaValue.FALSE, e.value());
        }
    }

    private static void addTableAccess(Table globals) {
        Builtin next = new Builtin("next", in -> in.table(1).entryAfter(in.get(2), in.meter()));
        Builtin nextElement = new Builtin("ipairs", in -> {
            int index = in.integer(2) + 1;
            LuaValue element = in.table(1).rawget(index);
            return element.isnil() ? NONE : varargsOf(LuaValue.valueOf(index), element);
        });
        globals.rawset("next", next);
        globals.define("pairs", in -> varargsOf(next, in.table(1), NIL));
        globals.define("ipairs", in -> varargsOf(nextElement, in.table(1), LuaValue.ZERO));
        globals.define("rawequal", in -> {
            in.meter().scan(in.any(1));
            return LuaValue.valueOf(in.get(1).raweq(in.any(2)));
        });
        globals.define("rawget", in -> {
            in.meter().scan(in.any(2));
            return in.table(1).rawget(in.get(2));
        });
        globals.define("rawset", in -> {
            in.meter().allocate(ResourceMeter.ENTRY_BYTES);
            in.meter().scan(in.get(2));
            in.table(1).store(in.any(2), in.any(3));
            return in.get(1);
        });
        globals.define("getmetatable", in -> {
            LuaValue substitute = in.interpreter().operators().metamethod(in.any(1), LuaValue.METATABLE);
            return substitute.isnil()
                    ? Objects.requireNonNullElse(in.interpreter().operators().metatable(in.get(1)), NIL)
                    : substitute;
        });
        globals.define("setmetatable", in -> {
            Table table = in.table(1);
            if (in.count() < 2 || (in.has(2) && !in.get(2).istable())) {
                throw in.invalid(2, "nil or table expected");
            } else if (!in.interpreter()
                    .operators()
                    .metamethod(table, LuaValue.METATABLE)
                    .isnil()) {
                throw new ScriptException("cannot change a protected metatable");
            }
            table.useMetatable(in.has(2) ? in.table(2) : null);
            return table;
        });
    }

    private static void addLoaders(Table globals) {
        globals.define("loadstring", in -> {
            String source = in.text(1);
            return load(in, source, in.has(2) ? in.text(2) : source);
        });
        globals.define("load", in -> {
            MeteredBuffer source = new MeteredBuffer(in.meter());
            for (int length = -1; length < source.length(); ) {
                length = source.length();
                LuaString part =
                        LuaStrings.coerce(in.interpreter().call(in.function(1)).arg1());
                source.add(part == null ? LuaValue.EMPTYSTRING : part);
            }
            return load(in, LuaStrings.text(source.build()), in.has(2) ? in.text(2) : "=(load)");
        });
    }

    private static Varargs load(Arguments in, String source, String name) {
        String line = name.lines().findFirst().orElse("");
        String shown = line.substring(0, Math.min(line.length(), SHOWN_SOURCE_CHARACTERS));
        String chunkName = name.startsWith("=") || name.startsWith("@")
                ? shown.substring(1)
                : "[string \"" + shown + (shown.length() < name.length() ? "..." : "") + "\"]";
        Varargs outcome =
                protect(() -> Chunk.compile(chunkName, source, in.meter()).instantiate());
        return outcome.arg1().toboolean() ? outcome.arg(2) : varargsOf(NIL, outcome.arg(2));
    }

    private static Varargs toText(Arguments in) {
        LuaValue handler = in.interpreter().operators().metamethod(in.any(1), LuaValue.TOSTRING);
        return handler.isnil()
                ? LuaStrings.describe(in.get(1))
                : in.interpreter().call(handler, in.get(1)).arg1();
    }

    private static Varargs toNumber(Arguments in) {
        int base = in.integer(2, 10);
        if (base == 10) {
            return Objects.requireNonNullElse(in.interpreter().toNumber(in.any(1)), NIL);
        }
        String digits = LuaNumbers.strip(in.text(1));
        if (base < Character.MIN_RADIX || base > Character.MAX_RADIX) {
            throw in.invalid(2, "base out of range");
        }
        boolean isNegative = digits.startsWith("-");
        digits = digits.replaceFirst(base == 16 ? "^[-+]?(0[xX])?" : "^[-+]?", "");
        if (digits.isEmpty() || digits.chars().anyMatch(digit -> Character.digit(digit, base) < 0)) {
            return NIL;
        }
        try {
            return LuaValue.valueOf(LuaNumbers.unsigned(Long.parseUnsignedLong(digits, base) * (isNegative ? -1 : 1)));
        } catch (NumberFormatException _) {
            return LuaValue.valueOf(LuaNumbers.unsigned(-1)); // As strtoul, which saturates.
        }
    }

    private static Varargs select(Arguments in) {
        if (in.get(1) instanceof LuaString text && text.m_length > 0 && text.luaByte(0) == '#') {
            return LuaValue.valueOf(in.count() - 1);
        }
        int index = in.integer(1);
        int first = index < 0 ? in.count() + index : Math.min(index, in.count());
        if (first < 1) {
            throw in.invalid(1, "index out of range");
        }
        return varargsOf(in.from(first + 1));
    }

    private static Varargs unpack(Arguments in) {
        Table table = in.table(1);
        int first = in.integer(2, 1);
        long count = Math.max(0, (long) (in.has(3) ? in.integer(3) : table.border()) - first + 1);
        if (count >= Interpreter.MAX_RESULTS) {
            throw new ScriptException("too many results to unpack");
        }
        in.meter().reserve(count * Long.BYTES);
        LuaValue[] elements = new LuaValue[(int) count];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = table.rawget(first + i);
        }
        return varargsOf(elements);
    }

    /** The JVM collects the garbage, so only {@code count} has an effect. */
    private static Varargs collectGarbage(Arguments in) {
        String option = in.has(1) ? in.text(1) : "collect";
        return switch (option) {
            case "count" -> LuaValue.valueOf((double) in.meter().usedBytes() / 1024);
            case "step" -> LuaValue.TRUE;
            case "collect", "stop", "restart", "setpause", "setstepmul" -> LuaValue.ZERO;
            default -> throw in.invalid(1, "invalid option '" + option + "'");
        };
    }
}
