package org.uitto.tools.load;

import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the dates and timestamps of one column in ISO 8601. Not thread-safe. */
public final class DateSpelling {
    private enum Order {
        DAY_FIRST,
        MONTH_FIRST
    }

    private static final String REST = "(?:(?:T|,? +)(?<time>.+))?";
    private static final Pattern ISO =
            Pattern.compile("(?:[+-]\\d+|\\d{4})-\\d\\d-\\d\\d(?:[T ]\\d\\d:\\d\\d[^ APap]*+|T.*]|)");
    private static final Pattern YEAR_FIRST = Pattern.compile("(\\d{4})([-/.])(\\d\\d?)\\2(\\d\\d?)" + REST);
    private static final Pattern COMPACT = Pattern.compile("([12]\\d{3})()(\\d\\d)(\\d\\d)" + REST);
    private static final Pattern YEAR_LAST = Pattern.compile("(\\d\\d?)([-/.]) ?(\\d\\d?)\\2 ?(\\d{4})" + REST);
    private static final Pattern NAMED = Pattern.compile(
            "(?:(?<day>\\d\\d?)\\.?[ -](?<month>[A-Za-z]{3,9})|(?<month2>[A-Za-z]{3,9})\\.? (?<day2>\\d\\d?))\\.?,?[ -](?<year>\\d{4})"
                    + REST);
    private static final Pattern TIME = Pattern.compile(
            "(?i)(\\d\\d?)(:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?)(?:[ \u202f]?([AP])M)? ?(Z|UTC|[+-][\\d:]+)?");

    private final Optional<DateTimeFormatter> format;

    /** The orders that some value has shown, such as 31/01/2027. */
    private final Set<Order> shown = EnumSet.noneOf(Order.class);

    /** The one order that all values of an earlier pass have allowed. */
    private Optional<Order> known = Optional.empty();

    private boolean hasRefusedAmbiguous;

    DateSpelling(Optional<DateTimeFormatter> format) {
        this.format = format;
    }

    /** Returns the format of a pattern, or throws an {@link IllegalArgumentException}. */
    public static DateTimeFormatter formatOf(String pattern) {
        return new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(pattern)
                .parseDefaulting(ChronoField.ERA, 1)
                .toFormatter(Locale.ENGLISH)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** Ends a pass over the column, and returns whether another would read values that this one has found ambiguous. */
    boolean endPass() {
        boolean hasLearned = known.isEmpty() && hasRefusedAmbiguous && shown.size() == 1;
        known = hasLearned ? shown.stream().findFirst() : known;
        return hasLearned;
    }

    /** Throws an {@link IllegalArgumentException} whose message continues the quoted text. */
    String normalize(String text) {
        try {
            Optional<String> formatted = format.flatMap(own -> parse(own, text));
            if (formatted.isPresent()) {
                return formatted.get();
            }
            return ISO.matcher(text).matches() ? text : withoutFormat(text);
        } catch (DateTimeException _) {
            throw new IllegalArgumentException("is not a valid date or time");
        }
    }

    /** A pattern for dates also serves timestamps, whose time follows. */
    private static Optional<String> parse(DateTimeFormatter format, String text) {
        ParsePosition position = new ParsePosition(0);
        if (format.parseUnresolved(text, position) == null) {
            return Optional.empty();
        }
        TemporalAccessor parsed = format.parse(text.substring(0, position.getIndex()));
        String rest = text.substring(position.getIndex());
        LocalDate date = LocalDate.from(parsed);
        LocalTime time = parsed.query(TemporalQueries.localTime());
        if (time == null
                && (parsed.isSupported(ChronoField.HOUR_OF_AMPM) || !(rest.isEmpty() || rest.startsWith(" ")))) {
            throw new DateTimeException("It is incomplete");
        } else if (time == null) {
            return Optional.of(rest.isEmpty() ? date.toString() : date + "T" + timeOf(rest.strip()));
        } else if (!rest.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                parsed.query(TemporalQueries.zone()) == null
                        ? date + "T" + time
                        : ZonedDateTime.from(parsed).toString());
    }

    private String withoutFormat(String text) {
        Matcher match = YEAR_FIRST.matcher(text);
        LocalDate date;
        if (match.matches() || match.usePattern(COMPACT).matches()) {
            date = LocalDate.of(numberIn(match, 1), numberIn(match, 3), numberIn(match, 4));
        } else if (format.isEmpty() && match.usePattern(YEAR_LAST).matches()) {
            int first = numberIn(match, 1);
            int second = numberIn(match, 3);
            date = match.group(2).equals(".") || orderOf(first, second) == Order.DAY_FIRST
                    ? LocalDate.of(numberIn(match, 4), second, first)
                    : LocalDate.of(numberIn(match, 4), first, second);
        } else if (match.usePattern(NAMED).matches()) {
            String suffix = match.group("day") == null ? "2" : "";
            date = LocalDate.of(
                    Integer.parseInt(match.group("year")),
                    monthOf(match.group("month" + suffix)),
                    Integer.parseInt(match.group("day" + suffix)));
        } else {
            throw new IllegalArgumentException(
                    format.isPresent()
                            ? "does not have the form of --date-format"
                            : "is not a date such as 2027-01-31. Give its pattern with --date-format, such as dd/MM/yy");
        }
        return match.group("time") == null ? date.toString() : date + "T" + timeOf(match.group("time"));
    }

    private Order orderOf(int first, int second) {
        if (first > 12 || second > 12) {
            Order order = first > 12 ? Order.DAY_FIRST : Order.MONTH_FIRST;
            shown.add(order);
            return order;
        } else if (first == second || known.isPresent()) {
            return known.orElse(Order.DAY_FIRST);
        }
        hasRefusedAmbiguous = true;
        throw new IllegalArgumentException(
                "may start with the day or with the month. Give --date-format d/M/yyyy or --date-format M/d/yyyy");
    }

    private static int numberIn(Matcher match, int group) {
        return Integer.parseInt(match.group(group));
    }

    private static Month monthOf(String name) {
        return Arrays.stream(Month.values())
                .filter(month -> month.name().startsWith(name.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("has no English name of a month"));
    }

    /** Rewrites a time of day with two digits for its hour, and on the 24-hour clock. */
    static String timeOf(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches() || (time.group(3) != null && numberIn(time, 1) > 12)) {
            throw new IllegalArgumentException("has no time such as 18:30:00");
        }
        int hour = time.group(3) == null
                ? numberIn(time, 1)
                : numberIn(time, 1) % 12 + (time.group(3).equalsIgnoreCase("P") ? 12 : 0);
        String zone = time.group(4) == null ? "" : time.group(4);
        return (hour < 10 ? "0" : "") + hour + time.group(2) + (zone.matches("[A-Za-z]+") ? "Z" : zone);
    }
}
