package org.uitto.text.internal;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;

/** Formats durations for messages. */
public final class Durations {
    private Durations() {}

    /** Returns the duration with a unit and at most three decimals: {@code 250 ms}, {@code 1.5 s}, {@code 10 min}. */
    public static String format(Duration duration) {
        if (duration.toNanosPart() == 0 && duration.toSecondsPart() == 0 && !duration.isZero()) {
            return duration.toMinutesPart() == 0 ? duration.toHours() + " h" : duration.toMinutes() + " min";
        }
        BigDecimal seconds =
                BigDecimal.valueOf(duration.toSeconds()).add(BigDecimal.valueOf(duration.toNanosPart(), 9));
        boolean belowOneSecond = !duration.isZero() && seconds.abs().compareTo(BigDecimal.ONE) < 0;
        return belowOneSecond ? decimal(seconds.movePointRight(3)) + " ms" : decimal(seconds) + " s";
    }

    private static String decimal(BigDecimal value) {
        return value.setScale(3, RoundingMode.HALF_UP).stripTrailingZeros().toPlainString();
    }
}
