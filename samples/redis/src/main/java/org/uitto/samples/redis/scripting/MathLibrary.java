package org.uitto.samples.redis.scripting;

import static org.luaj.vm2.LuaValue.varargsOf;

import java.util.Locale;
import java.util.Random;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The {@code math} library of Lua 5.1 (reference manual, section 5.6), and the {@code bit} library of Lua BitOp. */
final class MathLibrary {
    /** {@link Random} is the generator of {@code drand48}, but scrambles its seed with this multiplier. */
    private static final long RAND48_MULTIPLIER = 0x5DEECE66DL;

    private static final int RAND48_LOW_BITS = 0x330E;

    private MathLibrary() {}

    static Table math() {
        Table math = new Table();
        math.rawset("pi", LuaValue.valueOf(Math.PI));
        math.rawset("huge", LuaValue.valueOf(Double.POSITIVE_INFINITY));
        unary(math, "abs", Math::abs);
        unary(math, "ceil", Math::ceil);
        unary(math, "floor", Math::floor);
        unary(math, "sqrt", Math::sqrt);
        unary(math, "exp", Math::exp);
        unary(math, "log", Math::log);
        unary(math, "log10", Math::log10);
        unary(math, "deg", Math::toDegrees);
        unary(math, "rad", Math::toRadians);
        unary(math, "sin", Math::sin);
        unary(math, "cos", Math::cos);
        unary(math, "tan", Math::tan);
        unary(math, "asin", Math::asin);
        unary(math, "acos", Math::acos);
        unary(math, "atan", Math::atan);
        unary(math, "sinh", Math::sinh);
        unary(math, "cosh", Math::cosh);
        unary(math, "tanh", Math::tanh);
        binary(math, "atan2", Math::atan2);
        binary(math, "pow", Math::pow);
        binary(math, "fmod", (x, y) -> x % y);
        binary(math, "mod", (x, y) -> x % y);
        binary(math, "ldexp", (x, exponent) -> Math.scalb(x, (int) exponent));
        math.define("max", in -> fold(in, (best, x) -> x > best ? x : best));
        math.define("min", in -> fold(in, (best, x) -> x < best ? x : best));
        math.define("modf", in -> modf(in.number(1)));
        math.define("frexp", in -> frexp(in.number(1)));
        math.define("random", MathLibrary::random);
        math.define("randomseed", in -> {
            long seed = (int) LuaNumbers.truncate(in.number(1));
            in.interpreter()
                    .state(Random.class, Random::new)
                    .setSeed((seed << Short.SIZE | RAND48_LOW_BITS) ^ RAND48_MULTIPLIER);
            return LuaValue.NONE;
        });
        return math;
    }

    private static void unary(Table library, String name, DoubleUnaryOperator function) {
        library.define(name, in -> LuaValue.valueOf(function.applyAsDouble(in.number(1))));
    }

    private static void binary(Table library, String name, DoubleBinaryOperator function) {
        library.define(name, in -> LuaValue.valueOf(function.applyAsDouble(in.number(1), in.number(2))));
    }

    private static Varargs fold(Arguments in, DoubleBinaryOperator function) {
        double result = in.number(1);
        for (int i = 2; i <= in.count(); i++) {
            result = function.applyAsDouble(result, in.number(i));
        }
        return LuaValue.valueOf(result);
    }

    private static Varargs modf(double x) {
        double whole = x < 0 ? Math.ceil(x) : Math.floor(x);
        return varargsOf(LuaValue.valueOf(whole), LuaValue.valueOf(Double.isInfinite(x) ? 0 : x - whole));
    }

    private static Varargs frexp(double x) {
        int exponent = 0;
        if (x != 0 && Double.isFinite(x)) {
            int scale = Math.abs(x) < Double.MIN_NORMAL ? Long.SIZE : 0;
            exponent = Math.getExponent(Math.scalb(x, scale)) - scale + 1;
        }
        return varargsOf(LuaValue.valueOf(Math.scalb(x, -exponent)), LuaValue.valueOf(exponent));
    }

    /** After {@code randomseed}, yields the same numbers as Redis. */
    private static Varargs random(Arguments in) {
        int bits = in.interpreter().state(Random.class, Random::new).nextInt() >>> 1;
        double fraction = (double) (bits % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        if (in.count() == 0) {
            return LuaValue.valueOf(fraction);
        } else if (in.count() > 2) {
            throw new ScriptException("wrong number of arguments");
        }
        double low = in.count() == 1 ? 1 : in.integer(1);
        double high = in.integer(in.count());
        if (low > high) {
            throw in.invalid(in.count(), "interval is empty");
        }
        return LuaValue.valueOf(Math.floor(fraction * (high - low + 1)) + low);
    }

    static Table bit() {
        Table bit = new Table();
        unaryBits(bit, "tobit", x -> x);
        unaryBits(bit, "bnot", x -> ~x);
        unaryBits(bit, "bswap", Integer::reverseBytes);
        foldBits(bit, "band", (x, y) -> x & y);
        foldBits(bit, "bor", (x, y) -> x | y);
        foldBits(bit, "bxor", (x, y) -> x ^ y);
        shift(bit, "lshift", (x, distance) -> x << distance);
        shift(bit, "rshift", (x, distance) -> x >>> distance);
        shift(bit, "arshift", (x, distance) -> x >> distance);
        shift(bit, "rol", Integer::rotateLeft);
        shift(bit, "ror", Integer::rotateRight);
        bit.define("tohex", in -> {
            long width = in.count() < 2 ? 8 : bits(in, 2);
            String digits = "%08x".formatted(bits(in, 1)).substring(8 - (int) Math.min(8, Math.abs(width)));
            return LuaValue.valueOf(width < 0 ? digits.toUpperCase(Locale.ROOT) : digits);
        });
        return bit;
    }

    /** Returns an argument, rounded, modulo 2^32. Adding the constant moves these bits to the end of the mantissa. */
    private static int bits(Arguments in, int position) {
        return (int) Double.doubleToRawLongBits(in.number(position) + 0x1.8p52);
    }

    private static void unaryBits(Table library, String name, IntUnaryOperator function) {
        library.define(name, in -> LuaValue.valueOf(function.applyAsInt(bits(in, 1))));
    }

    private static void shift(Table library, String name, IntBinaryOperator function) {
        library.define(name, in -> LuaValue.valueOf(function.applyAsInt(bits(in, 1), bits(in, 2))));
    }

    private static void foldBits(Table library, String name, IntBinaryOperator function) {
        library.define(name, in -> {
            int result = bits(in, 1);
            for (int i = 2; i <= in.count(); i++) {
                result = function.applyAsInt(result, bits(in, i));
            }
            return LuaValue.valueOf(result);
        });
    }
}
