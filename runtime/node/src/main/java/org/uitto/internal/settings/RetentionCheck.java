package org.uitto.internal.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.text.internal.Durations;

/** Refuses a valid duration after which data is deleted, if its author may mean a much longer one. */
final class RetentionCheck {
    private static final Pattern NUMBER = Pattern.compile("([0-9.eE+]+)\\s*(m?)");

    /** A larger number is no plausible count of months. */
    private static final int MAX_MONTHS = 120;

    /** A number that gives at least this in milliseconds would be over 19 years in seconds. */
    private static final Duration MIN_WITHOUT_UNIT = Duration.ofDays(7);

    private RetentionCheck() {}

    /** Refuses a number without a unit, which may be meant as seconds. */
    static void requireUnit(Config config, String path) {
        Matcher number = NUMBER.matcher(config.getString(path).strip());
        Duration time = config.getDuration(path);
        if (number.matches() && number.group(2).isEmpty() && time.compareTo(MIN_WITHOUT_UNIT) < 0) {
            throw SettingException.at(
                    config,
                    path,
                    number.group()
                            + " is ambiguous: without a unit it means milliseconds, so data would be deleted after "
                            + Durations.format(time) + ". Add a unit, as in \"" + number.group() + " s\" or \"7 d\".");
        }
    }

    /** Also refuses the unit {@code m}, which may be meant as months. */
    static void requireClearUnit(Config config, String path) {
        requireUnit(config, path);
        Matcher number = NUMBER.matcher(config.getString(path).strip());
        long count = config.getDuration(path).toMinutes();
        if (number.matches() && !number.group(2).isEmpty() && count <= MAX_MONTHS) {
            throw SettingException.at(
                    config,
                    path,
                    "\"" + number.group()
                            + "\" is ambiguous: m means minutes, after which data would be deleted. For months, write \""
                            + 31 * Math.max(1, count) + " d\", and otherwise \"" + number.group(1) + " minutes\".");
        }
    }
}
