package org.uitto.entity.internal.columns;

import java.time.Duration;
import java.time.LocalTime;
import java.time.Period;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import scala.concurrent.duration.FiniteDuration;

/** Writes a duration as hours, minutes and seconds, and a period as months and days. */
final class IntervalWriter extends ColumnWriter {
    /** DuckDB reads at most nine digits of hours. */
    private static final long MAX_SECONDS = 999_999_999L * 3_600;

    private final boolean isExact;

    /** @param isExact whether a duration keeps its nanoseconds, and a period its years */
    IntervalWriter(Class<?> declared, boolean isExact) {
        super(declared, isExact ? List.of("INTERVAL") : List.of("INTERVAL", Column.INEXACT_INTERVAL));
        this.isExact = isExact;
    }

    @Override
    void writePresent(Object value, StringBuilder json) {
        String text = switch (value) {
            case Period period -> textOf(period);
            case FiniteDuration finite -> textOf(Duration.ofNanos(finite.toNanos()));
            default -> textOf((Duration) value);
        };
        json.append('"').append(text).append('"');
    }

    private String textOf(Period period) {
        if (isExact && !period.normalized().equals(period)) {
            types.clear();
            return period.toString();
        } else if (Math.abs(period.toTotalMonths()) > Integer.MAX_VALUE) {
            types.clear();
        }
        return (isExact ? period.getYears() + " years " + period.getMonths() : String.valueOf(period.toTotalMonths()))
                + " months " + period.get(ChronoUnit.DAYS) + " days";
    }

    private String textOf(Duration duration) {
        if (duration.toSeconds() > MAX_SECONDS || duration.toSeconds() < -MAX_SECONDS) {
            types.clear();
            return duration.toString();
        } else if (duration.toNanosPart() % 1_000 != 0) {
            types.remove("INTERVAL");
        }
        Duration length = duration.abs();
        String withinHour = LocalTime.MIDNIGHT
                .plus(length)
                .format(DateTimeFormatter.ISO_LOCAL_TIME)
                .substring(2);
        return (duration.isNegative() ? "-" : "") + length.toHours() + withinHour;
    }
}
