package org.uitto.entity.internal.table;

import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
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
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.ScalaClasses;
import scala.concurrent.duration.FiniteDuration;
import scala.math.ScalaNumber;

/**
 * The classes whose values can be equal as {@linkplain org.uitto.entity.Key parts of keys}. Compatibility tests store the
 * names of the constants.
 */
public enum KeyKind {
    BOOLEAN(Boolean.class),
    NUMBER(
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            Float.class,
            Double.class,
            BigDecimal.class,
            ScalaNumber.class),
    TEXT(CharSequence.class, Character.class, ZoneId.class),
    CONSTANT(Enum.class, scala.Enumeration.Value.class),
    UNIQUE_ID(UUID.class),
    INSTANT(Instant.class, OffsetDateTime.class, ZonedDateTime.class),
    DATE(LocalDate.class),
    TIME(LocalTime.class),
    DATE_TIME(LocalDateTime.class),
    DURATION(Duration.class, FiniteDuration.class),
    YEAR(Year.class),
    YEAR_MONTH(YearMonth.class),
    MONTH_DAY(MonthDay.class),
    OFFSET_TIME(OffsetTime.class),
    PERIOD(Period.class);

    private static final Set<Class<?>> WHOLE_NUMBERS =
            Set.of(Byte.class, Short.class, Integer.class, Long.class, BigInteger.class);

    @SuppressWarnings("ImmutableEnumChecker") // It is unmodifiable.
    private final List<Class<?>> classes;

    KeyKind(Class<?>... classes) {
        this.classes = List.of(classes);
    }

    /** Returns empty if no key can contain a value of this class. */
    static Optional<KeyKind> of(Class<?> type) {
        Class<?> boxed = boxed(type);
        return Stream.of(values())
                .filter(kind -> kind.classes.stream().anyMatch(each -> each.isAssignableFrom(boxed)))
                .findFirst()
                .or(() -> Optional.of(CONSTANT).filter(_ -> ScalaClasses.hasConstants(type)));
    }

    /** Like {@link #of}, for a field of a case class. Its class file shows neither that a trait has only objects, nor a primitive type argument. */
    static Optional<KeyKind> ofScala(Class<?> type) {
        return type == Object.class
                ? Optional.of(NUMBER)
                : of(type).or(() -> Optional.of(CONSTANT)
                        .filter(_ -> Modifier.isAbstract(type.getModifiers()) && !ClassPathIndex.isLibraryClass(type)));
    }

    static boolean isWholeNumber(Class<?> type) {
        return WHOLE_NUMBERS.contains(boxed(type));
    }

    static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }
}
