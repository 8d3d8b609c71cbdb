package org.uitto.samples.redis.scripting;

import static org.luaj.vm2.LuaValue.varargsOf;

import java.util.function.Function;
import org.luaj.vm2.LuaUserdata;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The {@code cjson} library, which follows Lua CJSON 2.1. */
final class JsonLibrary {
    /** {@code cjson.null}. */
    static final LuaValue NULL = new LuaUserdata("null");

    /** The maximum nesting of arrays and objects. A script can only lower it. */
    static final int MAX_DEPTH = 1000;

    /** The options of the encoder and the decoder. Unlike in Redis, a change lasts only until the script ends. */
    static final class Options {
        int encodeMaxDepth = MAX_DEPTH;
        int decodeMaxDepth = MAX_DEPTH;
        int precision = LuaNumbers.DIGITS;
        boolean convertsSparseArrays;
        int sparseRatio = 2;
        int sparseSafeLength = 10;
        boolean decodesInvalidNumbers = true;

        /** {@code off}, {@code on} or {@code null}. */
        String invalidNumberEncoding = "off";
    }

    private JsonLibrary() {}

    static Table create() {
        return create(in -> in.interpreter().state(Options.class, Options::new));
    }

    private static Table create(Function<Arguments, Options> options) {
        Table library = new Table();
        library.rawset("null", NULL);
        library.rawset("_NAME", LuaValue.valueOf("cjson"));
        library.rawset("_VERSION", LuaValue.valueOf("2.1.0"));
        library.define("encode", in -> JsonEncoder.encode(only(in).get(1), options.apply(in), in.meter()));
        library.define("decode", in -> JsonDecoder.decode(only(in).string(1), options.apply(in), in.meter()));
        library.define("new", in -> {
            in.meter().reserve(16L * ResourceMeter.OBJECT_BYTES);
            Options own = new Options();
            return create(_ -> own);
        });
        library.define("encode_keep_buffer", in -> LuaValue.valueOf(flag(in, true)));
        library.define("encode_sparse_array", in -> sparseArrays(in, options.apply(in)));
        library.define("encode_invalid_numbers", in -> invalidNumbers(in, options.apply(in)));
        library.define("encode_max_depth", in -> {
            Options current = options.apply(in);
            current.encodeMaxDepth = Math.min(MAX_DEPTH, number(in, 1, current.encodeMaxDepth, 1, Integer.MAX_VALUE));
            return LuaValue.valueOf(current.encodeMaxDepth);
        });
        library.define("decode_max_depth", in -> {
            Options current = options.apply(in);
            current.decodeMaxDepth = Math.min(MAX_DEPTH, number(in, 1, current.decodeMaxDepth, 1, Integer.MAX_VALUE));
            return LuaValue.valueOf(current.decodeMaxDepth);
        });
        library.define("encode_number_precision", in -> {
            Options current = options.apply(in);
            current.precision = number(in, 1, current.precision, 1, LuaNumbers.DIGITS);
            return LuaValue.valueOf(current.precision);
        });
        library.define("decode_invalid_numbers", in -> {
            Options current = options.apply(in);
            current.decodesInvalidNumbers = flag(in, current.decodesInvalidNumbers);
            return LuaValue.valueOf(current.decodesInvalidNumbers);
        });
        return library;
    }

    private static Arguments only(Arguments in) {
        if (in.count() != 1) {
            throw in.invalid(1, "expected 1 argument");
        }
        return in;
    }

    private static Varargs sparseArrays(Arguments in, Options options) {
        options.convertsSparseArrays = flag(in, options.convertsSparseArrays);
        options.sparseRatio = number(in, 2, options.sparseRatio, 0, Integer.MAX_VALUE);
        options.sparseSafeLength = number(in, 3, options.sparseSafeLength, 0, Integer.MAX_VALUE);
        return varargsOf(
                LuaValue.valueOf(options.convertsSparseArrays),
                LuaValue.valueOf(options.sparseRatio),
                LuaValue.valueOf(options.sparseSafeLength));
    }

    private static Varargs invalidNumbers(Arguments in, Options options) {
        if (in.has(1)) {
            options.invalidNumberEncoding =
                    in.get(1).raweq(LuaValue.valueOf("null")) ? "null" : flag(in, false) ? "on" : "off";
        }
        return options.invalidNumberEncoding.equals("null")
                ? LuaValue.valueOf("null")
                : LuaValue.valueOf(options.invalidNumberEncoding.equals("on"));
    }

    private static boolean flag(Arguments in, boolean current) {
        if (!in.has(1) || in.get(1).isboolean()) {
            return in.has(1) ? in.get(1).toboolean() : current;
        } else if (!in.text(1).matches("on|off")) {
            throw in.invalid(1, "invalid option '" + in.text(1) + "'");
        }
        return in.text(1).equals("on");
    }

    private static int number(Arguments in, int position, int current, int min, int max) {
        int value = in.integer(position, current);
        if (value < min || value > max) {
            throw in.invalid(position, "expected integer between " + min + " and " + max);
        }
        return value;
    }
}
