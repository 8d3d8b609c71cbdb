package org.uitto.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The kind of quantity that a setting holds, inferred from its default: a duration or a size. A number without a unit
 * means milliseconds or bytes.
 */
enum SettingUnit {
    DURATION("ms", "s", "duration", "(?:ns|us|ms|s|seconds?|m|minutes?|h|hours?|d|days?)") {
        @Override
        long read(Config config, String path) {
            return config.getDuration(path).toMillis();
        }
    },
    SIZE("B", "KiB", "size", "(?:B|[KMGT]i?B?)") {
        @Override
        long read(Config config, String path) {
            return config.getBytes(path);
        }
    };

    /** A unitless value at least this many times smaller than the default probably lacks its unit. */
    private static final int SUSPICIOUS_RATIO = 50;
    /** The ratio between adjacent units. */
    private static final int UNIT_RATIO = 1000;
    /** A unitless value of at least this size is assumed to be meant in the smallest unit. */
    private static final int MIN_PLAUSIBLE_UNITLESS = 10_000;

    private static final Pattern NUMBER = Pattern.compile("-?[0-9]+(?:\\.[0-9]+)?");

    private final String smallestUnit;
    private final String usualUnit;
    private final String noun;
    private final Pattern form;

    SettingUnit(String smallestUnit, String usualUnit, String noun, String units) {
        this.smallestUnit = smallestUnit;
        this.usualUnit = usualUnit;
        this.noun = noun;
        this.form = Pattern.compile("[0-9.]+ *(" + units + ")");
    }

    abstract long read(Config config, String path);

    /** Returns the kind of quantity of the default value {@code text}; empty if it is neither a duration nor a size. */
    static Optional<SettingUnit> of(String text) {
        for (SettingUnit unitKind : values()) {
            if (unitKind.form.matcher(text).matches()) {
                return Optional.of(unitKind);
            }
        }
        return Optional.empty();
    }

    /** Returns the error in the value at {@code path}, if any. */
    Optional<String> problem(Config config, Config defaults, String path) {
        String text = config.getString(path);
        String defaultValue = defaults.getString(path);
        long value;
        try {
            value = read(config, path);
        } catch (ConfigException _) {
            return Optional.of("\"" + text + "\" is not a " + noun + ". Write a number and a unit, such as \""
                    + defaultValue + "\".");
        }
        if (value < 0) {
            return Optional.of("\"" + text + "\" is negative. Write a value such as \"" + defaultValue + "\".");
        }
        boolean isUnitForgotten = NUMBER.matcher(text).matches()
                && value > 0
                && value < MIN_PLAUSIBLE_UNITLESS
                && read(defaults, path) / value >= SUSPICIOUS_RATIO;
        return isUnitForgotten
                ? Optional.of(text + " has no unit and is taken as " + text + " " + smallestUnit
                        + ", far from the default, "
                        + defaultValue + ". Write \"" + text + " " + unitOf(defaultValue) + "\", or \"" + text + " "
                        + smallestUnit + "\" if that is meant.")
                : Optional.empty();
    }

    /** Returns a warning if the value at {@code path} equals the default except for its unit. */
    Optional<String> warning(Config config, Config defaults, String path) {
        String text = config.getString(path);
        String defaultValue = defaults.getString(path);
        double ratio = (double) read(config, path) / read(defaults, path);
        boolean isFar = ratio >= UNIT_RATIO || ratio <= 1.0 / UNIT_RATIO;
        return isFar && numberOf(text).equals(numberOf(defaultValue))
                ? Optional.of(
                        "\"" + text + "\" is the default, " + defaultValue + ", with another unit. Is that intended?")
                : Optional.empty();
    }

    private static String numberOf(String text) {
        return text.replaceAll("[^0-9.].*", "");
    }

    private String unitOf(String text) {
        Matcher matcher = form.matcher(text);
        String unit = matcher.matches() ? matcher.group(1) : usualUnit;
        return unit.equals(smallestUnit) ? usualUnit : unit;
    }
}
