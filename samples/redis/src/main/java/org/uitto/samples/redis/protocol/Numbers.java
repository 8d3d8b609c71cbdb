package org.uitto.samples.redis.protocol;

import com.google.common.primitives.Longs;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Parses and formats numbers as Redis does, identically on every node and Java version. */
public final class Numbers {
    /** The largest decimal exponent that Redis accepts in {@code INCRBYFLOAT}. */
    private static final int MAX_EXPONENT = 4932;

    private static final int DECIMALS = 17;
    private static final MathContext SEVENTEEN_DIGITS = new MathContext(DECIMALS, RoundingMode.HALF_EVEN);
    private static final int MAX_DIGITS = 20;

    private Numbers() {}

    /** Returns whether {@code text} is the canonical form of a 64-bit integer. */
    public static boolean isInteger(Bytes text) {
        int length = text.length();
        if (length == 0 || length > MAX_DIGITS) {
            return false;
        }
        int start = text.at(0) == '-' ? 1 : 0;
        if (start == length || (text.at(start) == '0' && length > 1)) {
            return false;
        }
        for (int i = start; i < length; i++) {
            if (text.at(i) < '0' || text.at(i) > '9') {
                return false;
            }
        }
        return length < MAX_DIGITS - 1 || Longs.tryParse(text.toString()) != null;
    }

    /**
     * Parses a 64-bit integer.
     *
     * @throws RedisError if {@code text} is not an integer
     */
    public static long integer(Bytes text) {
        if (!isInteger(text)) {
            throw RedisError.notInteger();
        }
        boolean isNegative = text.at(0) == '-';
        long value = 0;
        for (int i = isNegative ? 1 : 0; i < text.length(); i++) {
            value = value * 10
                    - (text.at(i) - '0'); // Accumulate negatively, because the negative range is larger by one.
        }
        return isNegative ? value : -value;
    }

    /**
     * Parses a floating-point number, which may be infinite.
     *
     * @throws RedisError if {@code text} is not a number
     */
    public static double real(Bytes text) {
        String word = text.toString();
        switch (word.toLowerCase(java.util.Locale.ROOT)) {
            case "inf", "+inf", "infinity", "+infinity":
                return Double.POSITIVE_INFINITY;
            case "-inf", "-infinity":
                return Double.NEGATIVE_INFINITY;
            default:
                if (!isDecimal(text)) {
                    throw RedisError.notFloat();
                }
                return Double.parseDouble(word);
        }
    }

    /** Returns whether {@code text} is a well-formed decimal, with only digits, a sign, a point and an exponent. */
    private static boolean isDecimal(Bytes text) {
        if (text.length() > 400) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            if ("0123456789+-.eE".indexOf(text.at(i)) < 0) {
                return false;
            }
        }
        try {
            Double.parseDouble(text.toString());
            return true;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    /** Formats like C's {@code %.17g}: 17 significant digits without trailing zeros. */
    public static String text(double value) {
        if (Double.isInfinite(value) || Double.isNaN(value)) {
            return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
        } else if (value == Math.rint(value) && Math.abs(value) < 1e17) {
            return value == 0 && 1 / value < 0 ? "-0" : Long.toString((long) value);
        }
        BigDecimal decimal = new BigDecimal(value).round(SEVENTEEN_DIGITS).stripTrailingZeros();
        int exponent = decimal.precision() - decimal.scale() - 1;
        if (exponent >= -4 && exponent < DECIMALS) {
            return decimal.toPlainString();
        }
        String mantissa = decimal.movePointLeft(exponent).toPlainString();
        String digits = Integer.toString(Math.abs(exponent));
        return mantissa + (exponent < 0 ? "e-" : "e+") + (digits.length() < 2 ? "0" : "") + digits;
    }

    /**
     * Adds two numbers for {@code INCRBYFLOAT}: exactly, then rounded to 17 decimals.
     *
     * @throws RedisError if one is not a number, or the sum is infinite
     */
    public static Bytes sum(Bytes one, Bytes other) {
        if ((Double.isInfinite(real(one)) && !isDecimal(one))
                || (Double.isInfinite(real(other)) && !isDecimal(other))) {
            throw new RedisError("ERR increment would produce NaN or Infinity");
        }
        BigDecimal sum = decimal(one).add(decimal(other)).setScale(DECIMALS, RoundingMode.HALF_EVEN);
        return Bytes.of(sum.signum() == 0 ? "0" : sum.stripTrailingZeros().toPlainString());
    }

    private static BigDecimal decimal(Bytes text) {
        BigDecimal decimal;
        try {
            decimal = new BigDecimal(text.toString());
        } catch (NumberFormatException _) {
            throw RedisError.notFloat();
        }
        if (Math.abs((long) decimal.precision() - decimal.scale()) > MAX_EXPONENT) {
            throw RedisError.notFloat();
        }
        return decimal;
    }
}
