package org.uitto.entity.internal.view;

import com.esotericsoftware.kryo.io.Output;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.replicated.InvalidArgumentException;
import scala.concurrent.duration.FiniteDuration;
import scala.math.ScalaNumber;

/**
 * Encodes the parts of a key so that unsigned bytes sort like the values. Each part is a tag and a self-delimiting body, so it can be read
 * without its class. No tag is 0x00 or 0xff, which therefore sort before and after every further part. The format is stored.
 */
public final class KeyCodec {
    private static final int NULL = 1;
    private static final int FALSE = 2;
    private static final int TRUE = 3;
    private static final int NEGATIVE_INFINITY = 4;
    private static final int NEGATIVE = 5;
    private static final int ZERO = 6;
    private static final int POSITIVE = 7;
    private static final int POSITIVE_INFINITY = 8;
    private static final int STRING = 9;
    private static final int UNIQUE_ID = 10;
    private static final int INSTANT = 11;
    private static final int DATE = 12;
    private static final int TIME = 13;
    private static final int DATE_TIME = 14;
    private static final int DURATION = 15;
    private static final int YEAR = 16;
    private static final int YEAR_MONTH = 17;
    private static final int MONTH_DAY = 18;
    private static final int OFFSET_TIME = 19;
    private static final int PERIOD = 20;

    private static final int EXPONENT_BIAS = 0x8000;
    private static final int FLOAT_DIGITS = 6;
    private static final int DOUBLE_DIGITS = 15;

    private KeyCodec() {}

    /** Throws an {@link IllegalArgumentException} for a part that has no order. */
    public static byte[] encode(@Nullable Object[] parts) {
        Output output = new Output(48, -1);
        for (Object part : parts) {
            write(output, part);
        }
        return output.toBytes();
    }

    /** Returns whether a part is encoded as the name of an enum constant, of Java or Scala. */
    public static boolean isConstant(@Nullable Object part) {
        return switch (part) {
            case null -> false;
            case Enum<?> _, scala.Enumeration.Value _ -> true;
            case Optional<?> optional -> isConstant(optional.orElse(null));
            case scala.Option<?> option -> !option.isEmpty() && isConstant(option.get());
            case scala.Product product -> product.productArity() == 0 && !ScalaClasses.isOfLibrary(part.getClass());
            case Object _ -> false;
        };
    }

    private static void write(Output output, @Nullable Object part) {
        if (part == null) {
            output.writeByte(NULL);
        } else if (part instanceof Boolean flag) {
            output.writeByte(flag ? TRUE : FALSE);
        } else if (part instanceof CharSequence
                || part instanceof Character
                || part instanceof Enum
                || part instanceof ZoneId) {
            output.writeByte(STRING);
            writeString(output, part instanceof Enum<?> constant ? constant.name() : part.toString());
        } else if (part instanceof Long
                || part instanceof Integer
                || part instanceof Short
                || part instanceof Byte
                || part instanceof BigInteger) {
            writeNumber(output, part.toString(), 0);
        } else if (part instanceof BigDecimal decimal) {
            writeNumber(output, decimal.unscaledValue().toString(), decimal.scale());
        } else if (part instanceof Double || part instanceof Float) {
            writeFloating(output, (Number) part);
        } else if (part instanceof UUID id) {
            output.writeByte(UNIQUE_ID);
            output.writeBytes(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(id.getMostSignificantBits())
                    .putLong(id.getLeastSignificantBits())
                    .array());
        } else if (part instanceof Optional<?> optional) {
            write(output, optional.orElse(null));
        } else if (part instanceof scala.Option<?> option) {
            write(output, option.isEmpty() ? null : option.get());
        } else if (part instanceof ScalaNumber number) {
            write(output, number.underlying());
        } else if (part instanceof scala.Enumeration.Value) {
            write(output, part.toString());
        } else if (part instanceof scala.Product constant
                && constant.productArity() == 0
                && !ScalaClasses.isOfLibrary(part.getClass())) {
            write(output, constant.productPrefix());
        } else {
            writeTemporal(output, part);
        }
    }

    @SuppressWarnings({"JavaLocalTimeGetNano", "JavaLocalDateTimeGetNano", "JavaPeriodGetDays"
    }) // The rest is written too.
    private static void writeTemporal(Output output, Object part) {
        switch (part) {
            case Instant instant -> writeTime(output, INSTANT, instant.getEpochSecond(), instant.getNano());
            case OffsetDateTime time -> writeTemporal(output, time.toInstant());
            case ZonedDateTime time -> writeTemporal(output, time.toInstant());
            case LocalDate date -> writeTime(output, DATE, date.toEpochDay(), 0);
            case LocalTime time -> writeTime(output, TIME, time.toSecondOfDay(), time.getNano());
            case LocalDateTime time -> writeTime(output, DATE_TIME, time.toEpochSecond(ZoneOffset.UTC), time.getNano());
            case Duration duration -> writeTime(output, DURATION, duration.getSeconds(), duration.getNano());
            case Year year -> writeTime(output, YEAR, year.getValue(), 0);
            case YearMonth month -> writeTime(output, YEAR_MONTH, month.getYear(), month.getMonthValue());
            case MonthDay day -> writeTime(output, MONTH_DAY, day.getMonthValue(), day.getDayOfMonth());
            case OffsetTime time -> writeTime(output, OFFSET_TIME, time.toEpochSecond(LocalDate.EPOCH), time.getNano());
            case Period period ->
                writeTime(output, PERIOD, period.normalized().toTotalMonths(), period.getDays() ^ Integer.MIN_VALUE);
            case FiniteDuration duration -> writeTemporal(output, Duration.ofNanos(duration.toNanos()));
            default ->
                throw new IllegalArgumentException(
                        "A key cannot contain a " + part.getClass().getName()
                                + ". Use strings, numbers, booleans, enums, UUIDs, null, or the times of java.time.");
        }
    }

    private static void writeTime(Output output, int tag, long whole, int rest) {
        output.writeByte(tag);
        output.writeBytes(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(whole ^ Long.MIN_VALUE)
                .putInt(rest)
                .array());
    }

    /** Writes a short decimal that identifies the value. That of {@link Double#toString} depends on the JDK. */
    private static void writeFloating(Output output, Number number) {
        double value = number.doubleValue();
        if (Double.isNaN(value)) {
            throw new InvalidArgumentException("A key cannot contain NaN, which has no order.");
        } else if (Double.isInfinite(value)) {
            output.writeByte(value < 0 ? NEGATIVE_INFINITY : POSITIVE_INFINITY);
            return;
        }
        boolean isFloat = number instanceof Float;
        int digits = isFloat ? FLOAT_DIGITS : DOUBLE_DIGITS;
        BigDecimal rounded;
        do {
            rounded = new BigDecimal(value, new MathContext(digits++));
        } while ((isFloat ? rounded.floatValue() : rounded.doubleValue()) != value);
        write(output, rounded);
    }

    /** Writes the sign, the exponent (2 bytes), each pair of significant digits plus 1, and 0. A negative number has these bytes inverted. */
    private static void writeNumber(Output output, String unscaled, int scale) {
        if (unscaled.equals("0")) {
            output.writeByte(ZERO);
            return;
        }
        int start = unscaled.charAt(0) == '-' ? 1 : 0;
        long exponent = (long) unscaled.length() - start - scale;
        if (Math.abs(exponent) >= EXPONENT_BIAS) {
            throw new ViewLimitException(
                    "A number in a key",
                    (int) Math.min(Math.abs(exponent), Integer.MAX_VALUE),
                    EXPONENT_BIAS - 1,
                    "decimal places");
        }
        int end = unscaled.length();
        while (unscaled.charAt(end - 1) == '0') {
            end--;
        }
        int mask = -start;
        output.writeByte(start == 1 ? NEGATIVE : POSITIVE);
        output.writeByte(((int) exponent + EXPONENT_BIAS) >> 8 ^ mask);
        output.writeByte((int) exponent ^ mask);
        for (int i = start; i < end; i += 2) {
            int pair = 10 * (unscaled.charAt(i) - '0') + (i + 1 < end ? unscaled.charAt(i + 1) - '0' : 0);
            output.writeByte((pair + 1) ^ mask);
        }
        output.writeByte(mask);
    }

    /** Writes UTF-8 that keeps unpaired surrogates, with 0xff after each NUL, and then 0. */
    static void writeString(Output output, String text) {
        for (int i = 0; i < text.length(); ) {
            int point = text.codePointAt(i);
            i += Character.charCount(point);
            int following = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
            output.writeByte(following == 0 ? point : 0xff80 >> following | point >> (6 * following));
            while (--following >= 0) {
                output.writeByte(0x80 | (point >> (6 * following) & 0x3f));
            }
            if (point == 0) {
                output.writeByte(0xff);
            }
        }
        output.writeByte(0);
    }

    @SuppressWarnings("ByteBufferBackingArray") // Each caller wraps a whole array.
    static String readString(ByteBuffer input) {
        byte[] bytes = input.array();
        int start = input.position();
        int end = start;
        while (bytes[end] > 0) {
            end++;
        }
        if (bytes[end] == 0 && (end + 1 == bytes.length || bytes[end + 1] != -1)) { // A scan reads an id in each row.
            input.position(end + 1);
            return new String(bytes, start, end - start, StandardCharsets.ISO_8859_1);
        }
        StringBuilder text = new StringBuilder();
        while (true) {
            int first = Byte.toUnsignedInt(input.get());
            if (first == 0 && !(input.hasRemaining() && input.get(input.position()) == -1)) {
                return text.toString();
            } else if (first == 0) {
                input.get();
            }
            int following = first < 0x80 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
            int point = following == 0 ? first : first & 0x3f >> following;
            while (--following >= 0) {
                point = point << 6 | (input.get() & 0x3f);
            }
            text.appendCodePoint(point);
        }
    }

    /** Reads the result of {@link #encode}. */
    public static List<@Nullable Object> decode(byte[] bytes) {
        ByteBuffer input = ByteBuffer.wrap(bytes);
        List<@Nullable Object> parts = new ArrayList<>();
        while (input.hasRemaining()) {
            parts.add(read(input));
        }
        return parts;
    }

    /** Returns the end of the part that starts at {@code offset}, exclusive. */
    public static int endOfPart(byte[] bytes, int offset) {
        if (bytes[offset] == POSITIVE || bytes[offset] == NEGATIVE) { // Decoding a number is slow.
            int terminator = bytes[offset] == NEGATIVE ? -1 : 0;
            int last = offset + 1 + Short.BYTES;
            while (bytes[last] != terminator) {
                last++;
            }
            return last + 1;
        }
        ByteBuffer input = ByteBuffer.wrap(bytes).position(offset);
        read(input);
        return input.position();
    }

    /** Returns the class of the part that starts at {@code offset}: {@link Number} for any number, and null for null. */
    static @Nullable Class<?> classOfPart(byte[] bytes, int offset) {
        if (bytes[offset] >= NEGATIVE_INFINITY && bytes[offset] <= POSITIVE_INFINITY) {
            return Number.class;
        }
        Object part = read(ByteBuffer.wrap(bytes).position(offset));
        return part == null ? null : part.getClass();
    }

    public static int partCount(byte[] bytes) {
        int count = 0;
        for (int offset = 0; offset < bytes.length; offset = endOfPart(bytes, offset)) {
            count++;
        }
        return count;
    }

    private static @Nullable Object read(ByteBuffer input) {
        int tag = input.get();
        return switch (tag) {
            case NULL -> null;
            case FALSE, TRUE -> tag == TRUE;
            case NEGATIVE_INFINITY -> Double.NEGATIVE_INFINITY;
            case POSITIVE_INFINITY -> Double.POSITIVE_INFINITY;
            case ZERO -> 0L;
            case NEGATIVE, POSITIVE -> readNumber(input, tag == NEGATIVE ? -1 : 0);
            case STRING -> readString(input);
            case UNIQUE_ID -> new UUID(input.getLong(), input.getLong());
            default -> timeOf(tag, input.getLong() ^ Long.MIN_VALUE, input.getInt());
        };
    }

    private static Object timeOf(int tag, long whole, int rest) {
        return switch (tag) {
            case INSTANT -> Instant.ofEpochSecond(whole, rest);
            case DATE -> LocalDate.ofEpochDay(whole);
            case TIME -> LocalTime.ofSecondOfDay(whole).withNano(rest);
            case DATE_TIME -> LocalDateTime.ofEpochSecond(whole, rest, ZoneOffset.UTC);
            case DURATION -> Duration.ofSeconds(whole, rest);
            case YEAR -> Year.of((int) whole);
            case YEAR_MONTH -> YearMonth.of((int) whole, rest);
            case MONTH_DAY -> MonthDay.of((int) whole, rest);
            case OFFSET_TIME -> offsetTimeOf(Instant.ofEpochSecond(whole, rest));
            case PERIOD -> Period.of((int) (whole / 12), (int) (whole % 12), rest ^ Integer.MIN_VALUE);
            default ->
                throw new IllegalStateException(
                        "A key has a part of the unknown type " + tag + ". Update this process.");
        };
    }

    /** Returns the time in UTC, or with the smallest offset in hours that keeps it on the first day of the epoch. */
    private static OffsetTime offsetTimeOf(Instant instant) {
        int hour = (int) Math.floorDiv(instant.getEpochSecond(), 3_600);
        return OffsetTime.ofInstant(instant, ZoneOffset.ofHours(Math.max(0, Math.min(23, hour)) - hour));
    }

    private static Object readNumber(ByteBuffer input, int mask) {
        int exponent = ((input.getShort() ^ mask) & 0xffff) - EXPONENT_BIAS;
        StringBuilder digits = new StringBuilder(mask == 0 ? "0." : "-0.");
        for (int next = input.get() ^ mask; next != 0; next = input.get() ^ mask) {
            digits.append((next - 1) / 10).append((next - 1) % 10);
        }
        BigDecimal number =
                new BigDecimal(digits.toString()).scaleByPowerOfTen(exponent).stripTrailingZeros();
        boolean isLong = number.scale() <= 0 && number.toBigInteger().bitLength() < Long.SIZE;
        return isLong ? (Object) number.longValue() : number;
    }
}
