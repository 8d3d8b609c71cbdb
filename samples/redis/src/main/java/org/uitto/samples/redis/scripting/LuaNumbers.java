package org.uitto.samples.redis.scripting;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/** Parses and formats numbers as Lua 5.1 does with the C library. */
final class LuaNumbers {
    /** The significant digits of {@code tostring}. */
    static final int DIGITS = 14;

    private static final Pattern DECIMAL = Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)(e[+-]?+\\d++)?+");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("0x(\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)(p[+-]?+\\d++)?+");

    /** An integer with no more digits is exact as a double. */
    private static final int EXACT_DIGITS = 15;

    private LuaNumbers() {}

    /** Returns a number itself and a numeric string as a number; null for any other value. */
    static @Nullable LuaValue coerce(LuaValue value) {
        if (value instanceof LuaNumber) {
            return value;
        }
        return value instanceof LuaString text ? parse(LuaStrings.text(text)) : null;
    }

    /** Parses like {@code strtod}, allowing white space around the number; null if {@code text} is not one. */
    static @Nullable LuaValue parse(String text) {
        String signed = strip(text);
        boolean isNegative = signed.startsWith("-");
        String digits =
                signed.substring(isNegative || signed.startsWith("+") ? 1 : 0).toLowerCase(Locale.ROOT);
        double magnitude;
        if (isShortInteger(digits)) {
            magnitude = (double) Long.parseLong(digits);
        } else if (DECIMAL.matcher(digits).matches()) {
            magnitude = Double.parseDouble(digits);
        } else if (HEXADECIMAL.matcher(digits).matches()) {
            magnitude = Double.parseDouble(digits.contains("p") ? digits : digits + "p0");
        } else if (digits.equals("inf") || digits.equals("infinity")) {
            magnitude = Double.POSITIVE_INFINITY;
        } else if (digits.equals("nan")) {
            magnitude = Double.NaN;
        } else {
            return null;
        }
        return LuaValue.valueOf(isNegative ? -magnitude : magnitude);
    }

    private static boolean isShortInteger(String digits) {
        if (digits.isEmpty() || digits.length() > EXACT_DIGITS) {
            return false;
        }
        for (int i = 0; i < digits.length(); i++) {
            if (digits.charAt(i) < '0' || digits.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    /** Removes leading and trailing white space, as C defines it. */
    static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start))) {
            start++;
        }
        while (start < end && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    static boolean isSpace(int character) {
        return character == ' ' || (character >= '\t' && character <= '\r');
    }

    /** Formats like {@code tostring}. */
    static String text(double value) {
        return text(value, DIGITS);
    }

    /** Formats like {@code %g} with the precision {@code digits}. */
    static String text(double value, int digits) {
        if (digits >= DIGITS && value == (long) value && Math.abs(value) < 1e14) {
            return Long.toString((long) value);
        }
        return (value < 0 ? "-" : "") + magnitude(value, 'g', digits, false);
    }

    /**
     * Formats the absolute value like {@code printf}.
     *
     * @param conversion {@code e}, {@code f} or {@code g}
     * @param keepsZeros whether {@code g} keeps trailing zeros
     */
    static String magnitude(double value, char conversion, int precision, boolean keepsZeros) {
        if (!Double.isFinite(value)) {
            return Double.isNaN(value) ? "nan" : "inf";
        }
        BigDecimal exact = new BigDecimal(Math.abs(value));
        if (conversion == 'f') {
            return exact.setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
        }
        int digits = conversion == 'e' ? precision + 1 : Math.max(1, precision);
        BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        int exponent = value == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
        boolean isPlain = conversion == 'g' && exponent >= -4 && exponent < digits;
        BigDecimal mantissa = isPlain
                ? rounded.setScale(digits - 1 - exponent, RoundingMode.HALF_EVEN)
                : rounded.movePointLeft(exponent).setScale(digits - 1, RoundingMode.HALF_EVEN);
        String text = (conversion == 'g' && !keepsZeros ? mantissa.stripTrailingZeros() : mantissa).toPlainString();
        return isPlain
                ? text
                : text + (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }

    /** Converts like a cast in C on x86-64, where a value out of range becomes the minimum. */
    static long truncate(double value) {
        return Math.abs(value) < 0x1p63 ? (long) value : Long.MIN_VALUE;
    }

    /** Converts to the bits of an unsigned 64-bit integer; a negative value wraps around. */
    static long truncateUnsigned(double value) {
        return value < 0x1p63 ? truncate(value) : (long) (value - 0x1p63) + Long.MIN_VALUE;
    }

    /** Converts the bits of an unsigned 64-bit integer. */
    static double unsigned(long bits) {
        return bits >= 0 ? (double) bits : (double) (bits >>> 1 | (bits & 1)) * 2;
    }
}
