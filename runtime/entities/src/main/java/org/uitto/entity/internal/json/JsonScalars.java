package org.uitto.entity.internal.json;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.Currency;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the values that {@link JsonWriter} writes as a number, a boolean or a string. */
public final class JsonScalars {
    private static final Map<Class<?>, Function<String, Object>> PARSERS = new HashMap<>();

    static {
        PARSERS.put(String.class, text -> text);
        PARSERS.put(Boolean.class, Boolean::valueOf);
        PARSERS.put(Character.class, text -> text.charAt(0));
        PARSERS.put(Byte.class, text -> new BigDecimal(text).byteValueExact());
        PARSERS.put(Short.class, text -> new BigDecimal(text).shortValueExact());
        PARSERS.put(Integer.class, text -> new BigDecimal(text).intValueExact());
        PARSERS.put(Long.class, text -> new BigDecimal(text).longValueExact());
        PARSERS.put(Float.class, Float::valueOf);
        PARSERS.put(Double.class, Double::valueOf);
        PARSERS.put(BigInteger.class, BigInteger::new);
        PARSERS.put(BigDecimal.class, BigDecimal::new);
        PARSERS.put(byte[].class, text -> Base64.getDecoder().decode(text));
        PARSERS.put(UUID.class, UUID::fromString);
        PARSERS.put(URI.class, URI::create);
        PARSERS.put(Currency.class, Currency::getInstance);
        PARSERS.put(Instant.class, Instant::parse);
        PARSERS.put(LocalDate.class, LocalDate::parse);
        PARSERS.put(LocalTime.class, LocalTime::parse);
        PARSERS.put(LocalDateTime.class, LocalDateTime::parse);
        PARSERS.put(OffsetDateTime.class, OffsetDateTime::parse);
        PARSERS.put(ZonedDateTime.class, ZonedDateTime::parse);
        PARSERS.put(YearMonth.class, YearMonth::parse);
        PARSERS.put(Duration.class, Duration::parse);
        PARSERS.put(Period.class, Period::parse);
        PARSERS.put(ZoneId.class, ZoneId::of);
    }

    private JsonScalars() {}

    public static boolean includes(Class<?> type) {
        return type.isEnum() || type.isPrimitive() || PARSERS.containsKey(type);
    }

    /**
     * Returns null unless {@code json} is exactly a value of the type.
     *
     * @param isName whether it is the name of a JSON field, which is a string even for a number
     */
    public static @Nullable Object read(Object json, Class<?> type, boolean isName) {
        Function<String, Object> parser =
                PARSERS.get(MethodType.methodType(type).wrap().returnType());
        if (parser == null) {
            return Arrays.stream(type.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(json))
                    .findFirst()
                    .orElse(null);
        }
        try {
            Object value = parser.apply(json.toString());
            Object written = JsonParser.parse(JsonWriter.toJson(value));
            boolean isExact = json instanceof BigDecimal number
                    ? written instanceof BigDecimal stored && stored.compareTo(number) == 0
                    : json.equals(isName ? String.valueOf(written) : written)
                            || type.getPackageName().equals("java.time"); // These have several exact spellings.
            return isExact ? value : null;
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException | IndexOutOfBoundsException _) {
            return null;
        }
    }
}
