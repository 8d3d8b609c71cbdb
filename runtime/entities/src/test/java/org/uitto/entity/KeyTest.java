package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class KeyTest {
    @Test
    void partsSortByKindAndValueAndAreReadBack() {
        List<Object> ascending = Arrays.asList(
                null,
                false,
                true,
                Double.NEGATIVE_INFINITY,
                new BigDecimal("-1E+30"),
                Long.MIN_VALUE,
                -101L,
                -100L,
                new BigDecimal("-0.5"),
                0L,
                new BigDecimal("1E-40"),
                9L,
                10L,
                Long.MAX_VALUE,
                new BigDecimal("9223372036854775808"),
                Double.POSITIVE_INFINITY,
                "",
                "\0",
                "\0\0",
                "a",
                "a\0",
                "ab",
                "\u00e4",
                "\ud800",
                "\uffff",
                "\ud83d\ude00",
                new UUID(1, -1),
                new UUID(-1, 0),
                Instant.MIN,
                Instant.ofEpochSecond(-1, 5),
                Instant.EPOCH,
                Instant.MAX,
                LocalDate.MIN,
                LocalDate.MAX,
                LocalTime.MIN,
                LocalTime.MAX,
                LocalDateTime.MIN,
                LocalDateTime.MAX,
                Duration.ofNanos(-1),
                Duration.ZERO,
                Year.of(-1),
                Year.of(2026),
                YearMonth.of(2025, 12),
                YearMonth.of(2026, 3),
                MonthDay.of(2, 29),
                MonthDay.of(3, 1),
                OffsetTime.MIN,
                OffsetTime.parse("00:30+02:00"),
                OffsetTime.parse("00:00Z"),
                OffsetTime.MAX,
                Period.of(-1, -1, 3),
                Period.ofDays(-1),
                Period.ofDays(40),
                Period.ofMonths(1));

        for (int i = 0; i < ascending.size(); i++) {
            Object part = ascending.get(i);
            assertEquals(Arrays.asList(part, part), Key.of(part, part).parts());
            assertTrue(i == 0 || Key.of(ascending.get(i - 1), Duration.ZERO).compareTo(Key.of(part)) < 0, "at " + part);
        }
    }

    @Test
    void randomNumbersAndStringsSortLikeTheirValues() {
        assertSameOrder(
                random -> new BigDecimal(BigInteger.valueOf(random.nextInt(2_001) - 1_000), random.nextInt(7) - 3),
                Comparator.<BigDecimal>naturalOrder());
        assertSameOrder(random -> random.nextLong() >> random.nextInt(64), Comparator.<Long>naturalOrder());
        assertSameOrder(
                random -> Math.scalb(random.nextGaussian(), random.nextInt(200) - 100),
                Comparator.<Double>naturalOrder());
        assertSameOrder(
                random -> Math.scalb(1f, random.nextInt(3)) + random.nextInt(5) * Math.ulp(4f),
                Comparator.<Float>naturalOrder());
        int[] points = {0, 1, 0x7f, 0x80, 0x7ff, 0x800, 0xffff, 0x10000, 0x10ffff};
        assertSameOrder(
                random -> {
                    int[] chosen = random.ints(random.nextInt(4), 0, points.length)
                            .map(i -> points[i])
                            .toArray();
                    return new String(chosen, 0, chosen.length);
                },
                Comparator.comparing(text -> text.codePoints().toArray(), Arrays::compare));
    }

    private static <T> void assertSameOrder(Function<Random, T> values, Comparator<T> order) {
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            T one = values.apply(random);
            T other = values.apply(random);
            assertEquals(
                    Integer.signum(order.compare(one, other)),
                    Integer.signum(Key.of(one).compareTo(Key.of(other))),
                    one + " and " + other);
        }
    }

    @Test
    void equalValuesOfOtherClassesAreEqual() {
        for (Object five : List.of(
                (byte) 5, 5L, 5f, 5.0, new BigDecimal("5.00"), BigInteger.valueOf(5), scala.math.BigInt.apply(5))) {
            assertEquals(Key.of(5), Key.of(five));
        }
        assertEquals(Key.of(new BigDecimal("0.1"), 0), Key.of(0.1, -0.0));
        assertEquals(
                Key.of("UTC", Period.ofYears(1), OffsetTime.parse("10:00Z")),
                Key.of(ZoneId.of("UTC"), Period.ofMonths(12), OffsetTime.parse("12:00+02:00")));
        assertEquals(Key.of("MONDAY", "c"), Key.of(DayOfWeek.MONDAY, 'c'));
        assertEquals(Key.of(Instant.EPOCH), Key.of(Instant.EPOCH.atOffset(ZoneOffset.ofHours(2))));
    }

    @Test
    void partsWithoutAnOrderAndLongKeysAreRefused() {
        assertEquals(1, Key.of("x".repeat(Key.MAX_BYTES - 2)).parts().size());
        for (Object part : List.of(Double.NaN, List.of(), "x".repeat(Key.MAX_BYTES - 1), new BigDecimal("1E+40000"))) {
            assertThrows(IllegalArgumentException.class, () -> Key.of(part));
        }
    }
}
