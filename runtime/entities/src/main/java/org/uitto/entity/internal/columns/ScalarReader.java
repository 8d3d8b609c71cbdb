package org.uitto.entity.internal.columns;

import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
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
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.json.JsonScalars;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.ScalaClasses;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/** Reads the values without parts from their text in SQL or in ISO 8601. Only a float and a double are rounded. */
public final class ScalarReader {
    private static final int MAX_QUOTED_CHARS = 60;

    /** Longer numbers would cost a replica too much time. */
    private static final int MAX_DIGITS = 2_000;

    private static final Pattern INTERVAL = Pattern.compile(
            "(?:(-?\\d+) years? ?)?(?:(-?\\d+) mon(?:th)?s? ?)?(?:(-?\\d+) days? ?)?(?:(-?)(\\d+):([0-5]\\d):([0-5]\\d(?:\\.\\d+)?))?");
    private static final DateTimeFormatter TIME_WITH_OFFSET = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .optionalStart()
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private static final Map<Class<?>, Function<String, Object>> PARSERS = new HashMap<>();

    /** The constants of an enum, or of its forms in Scala, by name. */
    private static final ClassValue<Map<String, Object>> CONSTANTS = new ClassValue<>() {
        @Override
        protected Map<String, Object> computeValue(Class<?> type) {
            Map<String, Object> constants = new TreeMap<>();
            if (type.isEnum()) {
                List.of(type.getEnumConstants()).forEach(each -> constants.put(((Enum<?>) each).name(), each));
            } else if (ScalaClasses.hasConstants(type)) {
                constants.putAll(ScalaClasses.constantsOf(type));
            } else if (!ClassPathIndex.isLibraryClass(type) && !type.isRecord() && !type.isArray()) {
                for (Class<?> subtype : ClassModel.subtypesOf(type)) {
                    if (ScalaClasses.moduleOf(subtype) instanceof scala.Product constant) {
                        constants.put(constant.productPrefix(), constant);
                    }
                }
            }
            return constants;
        }
    };

    static {
        PARSERS.put(Boolean.class, ScalarReader::toBoolean);
        PARSERS.put(Byte.class, text -> decimal(text).byteValueExact());
        PARSERS.put(Short.class, text -> decimal(text).shortValueExact());
        PARSERS.put(Integer.class, text -> decimal(text).intValueExact());
        PARSERS.put(Long.class, text -> decimal(text).longValueExact());
        PARSERS.put(Float.class, text -> floating(text, Float::valueOf));
        PARSERS.put(Double.class, text -> floating(text, Double::valueOf));
        PARSERS.put(BigDecimal.class, ScalarReader::decimal);
        PARSERS.put(BigInteger.class, text -> decimal(text).toBigIntegerExact());
        PARSERS.put(scala.math.BigDecimal.class, text -> scala.math.BigDecimal.exact(decimal(text)));
        PARSERS.put(
                scala.math.BigInt.class,
                text -> scala.math.BigInt.apply(decimal(text).toBigIntegerExact()));
        PARSERS.put(UUID.class, text -> exact(text.toLowerCase(Locale.ROOT), UUID.class));
        PARSERS.put(LocalDate.class, ScalarReader::date);
        PARSERS.put(LocalTime.class, LocalTime::parse);
        PARSERS.put(OffsetTime.class, text -> TIME_WITH_OFFSET.parse(text, OffsetTime::from));
        PARSERS.put(LocalDateTime.class, ScalarReader::local);
        PARSERS.put(
                Instant.class,
                text -> (text.startsWith("+") || text.startsWith("-")) && text.endsWith("Z")
                        ? Instant.parse(text)
                        : zoned(text).toInstant());
        PARSERS.put(Date.class, ScalarReader::utilDate);
        PARSERS.put(OffsetDateTime.class, text -> zoned(text).toOffsetDateTime());
        PARSERS.put(ZonedDateTime.class, ScalarReader::zoned);
        PARSERS.put(Year.class, text -> Year.of(decimal(text).intValueExact()));
        PARSERS.put(MonthDay.class, MonthDay::parse);
        PARSERS.put(ZoneOffset.class, ZoneOffset::of);
        PARSERS.put(Duration.class, ScalarReader::duration);
        PARSERS.put(FiniteDuration.class, text -> DurationConverters.toScala(duration(text)));
        PARSERS.put(Period.class, ScalarReader::period);
        List.<Class<?>>of(boolean.class, byte.class, short.class, int.class, long.class, float.class, double.class)
                .forEach(type -> PARSERS.put(
                        type, PARSERS.get(MethodType.methodType(type).wrap().returnType())));
    }

    private ScalarReader() {}

    static boolean includes(Class<?> type) {
        return PARSERS.containsKey(type)
                || JsonScalars.includes(type)
                || type == ByteString.class
                || !CONSTANTS.get(type).isEmpty();
    }

    /**
     * Returns null for a blank text, unless it is a value of the type.
     *
     * @param isExport whether bytes are in Base64
     */
    static @Nullable Object read(Object json, Class<?> type, boolean isExport, String path) {
        if (json instanceof List || json instanceof Map) {
            throw ColumnReader.refusal(path, "it must be a single " + type.getSimpleName());
        }
        String text = json.toString();
        try {
            if (type == String.class) {
                return text;
            } else if (type == byte[].class || type == ByteString.class) {
                byte[] bytes = isExport ? Base64.getDecoder().decode(text) : blob(text);
                return type == byte[].class ? bytes : ByteString.fromArray(bytes);
            } else if (text.length() == 1 && (type == char.class || type == Character.class)) {
                return text.charAt(0);
            } else if (text.isBlank()) {
                return null;
            }
            Function<String, Object> parser = PARSERS.get(type);
            if (parser != null) {
                return parser.apply(text.strip());
            }
            return CONSTANTS.get(type).isEmpty() ? exact(text.strip(), type) : constant(text.strip(), type);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw ColumnReader.refusal(
                    path,
                    quote(text)
                            + (e instanceof Explained
                                    ? " " + e.getMessage()
                                    : " is not a valid " + type.getSimpleName()));
        }
    }

    /** A refusal whose message continues the quoted text. */
    private static final class Explained extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        Explained(String message) {
            super(message);
        }
    }

    /** Returns the start of a value for a message. */
    public static String quote(@Nullable Object value) {
        String text = String.valueOf(value);
        return '"' + (text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text) + '"';
    }

    private static Object exact(String text, Class<?> type) {
        Object value = JsonScalars.read(text, type, true);
        if (value == null) {
            throw new IllegalArgumentException();
        }
        return value;
    }

    private static Object constant(String text, Class<?> type) {
        Map<String, Object> constants = CONSTANTS.get(type);
        List<String> names = constants.containsKey(text)
                ? List.of(text)
                : constants.keySet().stream()
                        .filter(text.replace(' ', '_').replace('-', '_')::equalsIgnoreCase)
                        .toList();
        if (names.size() != 1) {
            throw new Explained("is not one of " + constants.keySet());
        }
        return Objects.requireNonNull(constants.get(names.getFirst()));
    }

    private static Boolean toBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "1" -> true;
            case "false", "f", "no", "n", "0" -> false;
            default -> throw new Explained("is neither true nor false");
        };
    }

    private static BigDecimal decimal(String text) {
        BigDecimal number = new BigDecimal(text.length() > MAX_DIGITS ? "" : text);
        if (Math.abs((long) number.scale()) > MAX_DIGITS) {
            throw new IllegalArgumentException();
        }
        return number;
    }

    private static Number floating(String text, Function<String, Number> parser) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "nan", "-nan" -> parser.apply("NaN");
            case "inf", "infinity" -> parser.apply("Infinity");
            case "-inf", "-infinity" -> parser.apply("-Infinity");
            default -> {
                BigDecimal exact = decimal(text); // The parser also takes Java's literals, such as 1d.
                Number number = parser.apply(text);
                if (Double.isInfinite(number.doubleValue())) {
                    throw new Explained("is too large");
                } else if (number.doubleValue() == 0 && exact.signum() != 0) {
                    throw new Explained("is too small");
                }
                yield number;
            }
        };
    }

    /** Reads a date with an optional time, offset and zone. */
    private static TemporalAccessor timestamp(String text) {
        if (text.length() == 10 && text.charAt(4) == '-' && text.charAt(7) == '-') { // The parser is much slower.
            return LocalDateTime.of(digitsIn(text, 0, 4), digitsIn(text, 5, 7), digitsIn(text, 8, 10), 0, 0);
        }
        int end = Math.max(text.indexOf(' '), text.indexOf('T', 0, Math.min(text.length(), 17)));
        if (text.endsWith("]")) {
            return ZonedDateTime.parse(text);
        } else if (end < 0) {
            return LocalDate.parse(text).atStartOfDay();
        }
        LocalDate date = LocalDate.parse(text.substring(0, end));
        TemporalAccessor time = TIME_WITH_OFFSET.parseBest(text.substring(end + 1), OffsetTime::from, LocalTime::from);
        return time instanceof OffsetTime offset
                ? date.atTime(offset).toZonedDateTime()
                : date.atTime((LocalTime) time);
    }

    private static int digitsIn(String text, int start, int end) {
        return Integer.parseUnsignedInt(text, start, end, 10);
    }

    private static LocalDateTime local(String text) {
        if (!(timestamp(text) instanceof LocalDateTime local)) {
            throw new Explained("has a time zone, which its field would lose");
        }
        return local;
    }

    private static LocalDate date(String text) {
        LocalDateTime local = local(text);
        if (!local.toLocalTime().equals(LocalTime.MIDNIGHT)) {
            throw new Explained("has a time of day, which its field would lose");
        }
        return local.toLocalDate();
    }

    private static Date utilDate(String text) {
        Instant instant = zoned(text).toInstant();
        if (!instant.truncatedTo(ChronoUnit.MILLIS).equals(instant)) {
            throw new Explained("has parts of a millisecond, which its field would lose");
        }
        return Date.from(instant);
    }

    /** A time without an offset is in UTC, as in SQL. */
    private static ZonedDateTime zoned(String text) {
        TemporalAccessor time = timestamp(text);
        return time instanceof LocalDateTime local ? local.atZone(ZoneOffset.UTC) : (ZonedDateTime) time;
    }

    private static Duration duration(String text) {
        Matcher interval = INTERVAL.matcher(text);
        if (!interval.matches()) {
            return Duration.parse(text);
        } else if (interval.group(1) != null || interval.group(2) != null) {
            throw new Explained("has months, whose length varies");
        }
        return timeIn(interval).plusDays(numberIn(interval, 3));
    }

    private static Period period(String text) {
        Matcher interval = INTERVAL.matcher(text);
        if (!interval.matches()) {
            return Period.parse(text);
        } else if (!timeIn(interval).isZero()) {
            throw new Explained("has a time, which a Period would lose");
        }
        return Period.of(numberIn(interval, 1), numberIn(interval, 2), numberIn(interval, 3));
    }

    private static int numberIn(Matcher interval, int group) {
        return interval.group(group) == null ? 0 : Integer.parseInt(interval.group(group));
    }

    private static Duration timeIn(Matcher interval) {
        return interval.group(5) == null
                ? Duration.ZERO
                : Duration.parse(interval.group(4) + "PT" + interval.group(5) + "H" + interval.group(6) + "M"
                        + interval.group(7) + "S");
    }

    /** Reads the text of a BLOB, in which {@code \xFF} is one byte. */
    private static byte[] blob(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        byte[] chars = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] < 0 || (chars[i] == '\\' && (i + 3 >= chars.length || chars[i + 1] != 'x'))) {
                throw new Explained("is not a BLOB of SQL, such as \\x00\\xFF");
            } else if (chars[i] == '\\') {
                bytes.write(HexFormat.fromHexDigit(chars[i + 2]) << 4 | HexFormat.fromHexDigit(chars[i + 3]));
                i += 3;
            } else {
                bytes.write(chars[i]);
            }
        }
        return bytes.toByteArray();
    }
}
