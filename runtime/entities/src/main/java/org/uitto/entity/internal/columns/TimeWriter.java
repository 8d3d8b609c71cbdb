package org.uitto.entity.internal.columns;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.Date;
import java.util.List;

/**
 * Writes dates and times, instants in UTC. A value excludes the types that lack its range or its precision.
 *
 * <p>An {@code Instant} does not become a {@code TIMESTAMPTZ}, which lacks the nanoseconds. DuckDB's date functions do
 * not take {@code TIMESTAMPTZ_NS}.
 */
final class TimeWriter extends ColumnWriter {
    static final String TIMESTAMP_NS = "TIMESTAMP_NS";
    static final String TIMESTAMP = "TIMESTAMP";

    private static final int MAX_OFFSET_SECONDS = 16 * 3_600;

    private final boolean isExact;

    /** @param isExact whether a value keeps its nanoseconds, its offset and its zone */
    TimeWriter(Class<?> declared, boolean isExact, String... candidates) {
        super(declared, List.of(candidates));
        this.isExact = isExact;
        if (isExact) {
            types.remove(Column.INEXACT_TIMESTAMP);
        }
    }

    @Override
    @SuppressWarnings("JavaUtilDate")
    void writePresent(Object value, StringBuilder json) {
        Object time = switch (value) {
            case java.sql.Timestamp exact -> exact.toInstant();
            case Date date -> Instant.ofEpochMilli(date.getTime());
            case OffsetDateTime offset when isExact && !offset.getOffset().equals(ZoneOffset.UTC) -> offset;
            case ZonedDateTime zoned when isExact && !zoned.getZone().equals(ZoneOffset.UTC) -> zoned;
            case OffsetDateTime offset -> offset.toInstant();
            case ZonedDateTime zoned -> zoned.toInstant();
            default -> value;
        };
        if (time instanceof Instant instant && Math.abs(instant.getEpochSecond()) < 1L << 40) {
            time = LocalDateTime.ofEpochSecond(instant.getEpochSecond(), instant.getNano(), ZoneOffset.UTC);
        }
        switch (time) {
            case LocalDateTime local -> {
                onYear(local.getYear());
                onNanos(local.get(ChronoField.NANO_OF_SECOND));
                // DuckDB's date functions round to microseconds, and would put the end of a day into the next one.
                if (local.get(ChronoField.SECOND_OF_MINUTE) == 59
                        && local.get(ChronoField.NANO_OF_SECOND) >= 999_999_500) {
                    types.remove(TIMESTAMP_NS);
                }
            }
            case LocalDate date -> onYear(date.getYear());
            case LocalTime local -> onNanos(local.get(ChronoField.NANO_OF_SECOND));
            case OffsetTime offset -> {
                onNanos(offset.get(ChronoField.NANO_OF_SECOND));
                // Parquet stores a time in UTC.
                if (Math.abs(offset.getOffset().getTotalSeconds()) >= (isExact ? 1 : MAX_OFFSET_SECONDS)) {
                    types.clear();
                }
                time = DateTimeFormatter.ISO_OFFSET_TIME.format(offset).replace("Z", "+00:00");
            }
            default -> types.clear();
        }
        json.append('"').append(time).append('"');
    }

    private void onYear(int year) {
        if (year < 1 || year > 9999) {
            types.clear();
        } else if (year < 1678 || year > 2261) {
            types.remove(TIMESTAMP_NS);
        }
    }

    private void onNanos(int nanos) {
        if (nanos % 1_000 != 0) {
            types.removeAll(List.of(TIMESTAMP, "TIME", "TIMETZ"));
        }
    }
}
