package org.uitto.samples.redis.scripting;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.Varargs;

/**
 * One directive of {@code string.format}, which follows C's {@code printf} with 64-bit integers.
 *
 * @param precision -1 if there is none
 */
record StringFormatter(String flags, int width, int precision, char conversion) {
    private static final Pattern DIRECTIVE =
            Pattern.compile("([-+ #0]{0,6})(\\d{0,2})(?:\\.(\\d{0,2}))?(.?)", Pattern.DOTALL);
    private static final int MAX_FLAGS = 5;
    private static final int DEFAULT_PRECISION = 6;

    /** A directive takes about as long as this many instructions. */
    private static final int STEPS = 32;

    static Varargs format(Arguments in) {
        String format = in.text(1);
        Matcher directive = DIRECTIVE.matcher(format);
        MeteredBuffer result = new MeteredBuffer(in.meter());
        int position = 1;
        for (int i = 0; i < format.length(); ) {
            if (format.charAt(i) != '%' || format.startsWith("%%", i)) {
                result.add(format.charAt(i));
                i += format.charAt(i) == '%' ? 2 : 1;
            } else if (directive.region(i + 1, format.length()).lookingAt()) {
                in.meter().step(STEPS);
                if (++position > in.count()) {
                    throw in.invalid(position, "no value");
                }
                parse(directive).write(in, position, result);
                i = directive.end();
            }
        }
        return result.build();
    }

    private static StringFormatter parse(Matcher directive) {
        char conversion =
                directive.group(4).isEmpty() ? ' ' : directive.group(4).charAt(0);
        if (directive.group(1).length() > MAX_FLAGS) {
            throw new ScriptException("invalid format (repeated flags)");
        } else if (Character.isDigit(conversion)) {
            throw new ScriptException("invalid format (width or precision too long)");
        }
        int precision = directive.group(3) == null ? -1 : Integer.parseInt("0" + directive.group(3));
        return new StringFormatter(
                directive.group(1), Integer.parseInt("0" + directive.group(2)), precision, conversion);
    }

    private void write(Arguments in, int position, MeteredBuffer result) {
        switch (conversion) {
            case 'c' -> pad("", String.valueOf((char) (in.integer(position) & 0xff)), false, result);
            case 'd', 'i' -> {
                long value = LuaNumbers.truncate(in.number(position));
                integer(sign(value < 0), Long.toUnsignedString(value < 0 ? -value : value), result);
            }
            case 'o', 'u', 'x', 'X' -> unsigned(LuaNumbers.truncateUnsigned(in.number(position)), result);
            case 'e', 'E', 'f', 'g', 'G' -> real(in.number(position), result);
            case 'q' -> quote(in.string(position), result);
            case 's' -> {
                String text = in.text(position);
                pad(
                        "",
                        precision >= 0 && precision < text.length() ? text.substring(0, precision) : text,
                        false,
                        result);
            }
            default ->
                throw new ScriptException(
                        "invalid option '%" + String.valueOf(conversion).trim() + "' to 'format'");
        }
    }

    private String sign(boolean isNegative) {
        return isNegative ? "-" : flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
    }

    private void unsigned(long value, MeteredBuffer result) {
        String digits = Long.toUnsignedString(value, conversion == 'o' ? 8 : conversion == 'u' ? 10 : 16);
        boolean hasPrefix = flags.contains("#") && value != 0 && conversion != 'u';
        integer(!hasPrefix ? "" : conversion == 'o' ? "0" : "0" + conversion, withCase(digits), result);
    }

    private void integer(String prefix, String digits, MeteredBuffer result) {
        String shown = precision == 0 && digits.equals("0")
                ? ""
                : "0".repeat(Math.max(0, precision - digits.length())) + digits;
        pad(prefix, shown, precision < 0, result);
    }

    private void real(double value, MeteredBuffer result) {
        boolean isAlternate = flags.contains("#");
        String digits = LuaNumbers.magnitude(
                value, Character.toLowerCase(conversion), precision < 0 ? DEFAULT_PRECISION : precision, isAlternate);
        if (isAlternate && Double.isFinite(value) && !digits.contains(".")) {
            digits = digits.replaceFirst("e|$", ".$0");
        }
        pad(sign(value < 0), withCase(digits), Double.isFinite(value), result);
    }

    private String withCase(String digits) {
        return Character.isUpperCase(conversion) ? digits.toUpperCase(Locale.ROOT) : digits;
    }

    private void pad(String prefix, String text, boolean allowsZeros, MeteredBuffer result) {
        int missing = Math.max(0, width - prefix.length() - text.length());
        if (flags.contains("-")) {
            result.add(prefix).add(text).add(" ".repeat(missing));
        } else if (flags.contains("0") && allowsZeros) {
            result.add(prefix).add("0".repeat(missing)).add(text);
        } else {
            result.add(" ".repeat(missing)).add(prefix).add(text);
        }
    }

    private static void quote(LuaString text, MeteredBuffer result) {
        result.add('"');
        for (int i = 0; i < text.m_length; i++) {
            switch (text.luaByte(i)) {
                case '"', '\\', '\n' -> result.add('\\').add(text.luaByte(i));
                case '\r' -> result.add("\\r");
                case 0 -> result.add("\\000");
                default -> result.add(text.luaByte(i));
            }
        }
        result.add('"');
    }
}
