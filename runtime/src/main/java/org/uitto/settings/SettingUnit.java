package org.uitto.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a setting measures, as its default shows: milliseconds or bytes, which is also what a number without a unit is taken for.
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

    /** How many times less than the default is hardly meant. */
    private static final int FAR = 50;
    /** How far the usual units are from each other. */
    private static final int OTHER_UNIT = 1000;
    /** Whoever writes so large a number has counted the smallest unit. */
    private static final int COUNTED = 10_000;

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

    /** What {@code text}, the default of a setting, measures; empty if it measures nothing. */
    static Optional<SettingUnit> of(String text) {
        for (SettingUnit quantity : values()) {
            if (quantity.form.matcher(text).matches()) {
                return Optional.of(quantity);
            }
        }
        return Optional.empty();
    }

    /** What is wrong with the value at {@code path}, if anything is. */
    Optional<String> problem(Config config, Config defaults, String path) {
        String text = config.getString(path);
        String byDefault = defaults.getString(path);
        long value;
        try {
            value = read(config, path);
        } catch (ConfigException e) {
            return Optional.of(
                    "\"" + text + "\" is no " + noun + ". Write a number and a unit, such as \"" + byDefault + "\".");
        }
        if (value < 0) {
            return Optional.of("\"" + text + "\" is less than nothing. Write such as \"" + byDefault + "\".");
        }
        boolean isUnitForgotten =
                NUMBER.matcher(text).matches() && value > 0 && value < COUNTED && read(defaults, path) / value >= FAR;
        return isUnitForgotten
                ? Optional.of(
                        text + " has no unit and is taken as " + text + " " + smallestUnit + ", far from the default, "
                                + byDefault + ". Write \"" + text + " " + unitOf(byDefault) + "\", or \"" + text + " "
                                + smallestUnit + "\" if that is meant.")
                : Optional.empty();
    }

    /** Whether the value at {@code path} is the default but for the unit, and so hardly what is meant. */
    Optional<String> doubt(Config config, Config defaults, String path) {
        String text = config.getString(path);
        String byDefault = defaults.getString(path);
        double times = (double) read(config, path) / read(defaults, path);
        boolean isFar = times >= OTHER_UNIT || times <= 1.0 / OTHER_UNIT;
        return isFar && numberOf(text).equals(numberOf(byDefault))
                ? Optional.of("\"" + text + "\" is the default, " + byDefault + ", in another unit. Is that meant?")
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
