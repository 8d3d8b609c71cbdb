package org.uitto.tools.operations;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.RestoreTime;
import org.uitto.entity.ViewQuery;

/**
 * Parses the parts of a key on the command line. Text such as {@code 42} can be a number or a string, and the wrong one would silently match
 * no row. Each part therefore gets the kind that the view's rows have at its position. Blocks.
 */
final class KeyParser {
    private record Kind(Class<?> type, String name, Function<String, @Nullable Object> parser) {
        Optional<Object> parse(String text) {
            try {
                return Optional.ofNullable(parser.apply(text));
            } catch (IllegalArgumentException | DateTimeException _) {
                return Optional.empty();
            }
        }
    }

    private static final int SAMPLED_ROWS = 100;
    private static final String TIME_OF_DAY = "\\d\\d?:\\d\\d.*";

    private static final List<Kind> KINDS = List.of(
            new Kind(Boolean.class, "a boolean", text -> text.matches("true|false") ? Boolean.valueOf(text) : null),
            new Kind(
                    Number.class,
                    "a number",
                    text -> text.matches("-?Infinity") ? Double.valueOf(text) : new BigDecimal(text)),
            new Kind(UUID.class, "a UUID", text -> text.length() == 36 ? UUID.fromString(text) : null),
            new Kind(Instant.class, "a time with an offset", KeyParser::parseTime),
            new Kind(LocalDate.class, "a date", LocalDate::parse),
            new Kind(LocalTime.class, "a time of day", LocalTime::parse),
            new Kind(LocalDateTime.class, "a local time", text -> LocalDateTime.parse(text.replace(' ', 'T'))),
            new Kind(Duration.class, "a duration", Duration::parse),
            new Kind(Year.class, "a year", Year::parse),
            new Kind(YearMonth.class, "a year and month", YearMonth::parse),
            new Kind(MonthDay.class, "a month and day", MonthDay::parse),
            new Kind(OffsetTime.class, "a time of day with an offset", OffsetTime::parse),
            new Kind(Period.class, "a period", Period::parse),
            new Kind(String.class, "a string", text -> text));

    private final ViewQuery<?> all;
    private final Duration timeout;

    KeyParser(ViewQuery<?> all, Duration timeout) {
        this.all = all;
        this.timeout = timeout;
    }

    /**
     * Returns the parts that follow {@code prefix}.
     *
     * @throws IllegalArgumentException if a text is not of its position's kind
     */
    @Nullable
    Object[] parse(@Nullable Object[] prefix, List<String> texts) {
        List<@Nullable Object> parts = new ArrayList<>(Arrays.asList(prefix));
        for (String text : texts) {
            requireLongerKeys(parts, text);
            boolean isQuoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
            Object part = text.equals("null") ? null : parsePart(parts, isQuoted ? unquote(text) : text, isQuoted);
            if (!isQuoted && parts.size() > prefix.length) {
                requireNoSplitTime(parts, text);
            }
            parts.add(part);
        }
        return parts.subList(prefix.length, parts.size()).toArray();
    }

    /** Returns every value that {@code text} can mean where no stored key shows the kind. Text in double quotes is only a string. */
    static List<@Nullable Object> meaningsOf(String text) {
        List<@Nullable Object> meanings = new ArrayList<>();
        if (text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")) {
            meanings.add(unquote(text));
        } else {
            KINDS.forEach(kind -> kind.parse(text).ifPresent(meanings::add));
            if (text.equals("null")) {
                meanings.add(null);
            }
        }
        return meanings;
    }

    private static Instant parseTime(String text) {
        if (RestoreTime.lacksDirection(text)) {
            throw new IllegalArgumentException("A key can be in the future, so a duration needs \"ago\".");
        }
        // A key can have a year of more than four digits.
        return text.matches("[+-]\\d{4,}-.*Z") ? Instant.parse(text) : RestoreTime.parse(text, Instant.now());
    }

    /** Refuses the time of day in {@code --to 2026-12-01 23:59} if it would be compared with something else, such as a name. */
    private void requireNoSplitTime(List<@Nullable Object> before, String text) {
        if (text.matches(TIME_OF_DAY) && String.valueOf(before.getLast()).matches("\\d{4}-\\d\\d-\\d\\d")) {
            Optional<Object> stored = firstPart(all.prefix(before.toArray()).after(new Object[1]), before.size());
            if (stored.isPresent() && !stored.get().toString().matches(TIME_OF_DAY)) {
                throw new IllegalArgumentException("Part " + (before.size() + 1)
                        + " of this view's keys is no time of day, but a value such as " + stored.get() + ". Remove "
                        + text + ", or write '\"" + text + "\"' if you mean that string.");
            }
        }
    }

    /** Refuses a part beyond the end of the nearest keys. As a bound, it would sort after the key that the user means. */
    private void requireLongerKeys(List<@Nullable Object> before, String text) {
        for (int length = before.size(); length >= 0 && !before.isEmpty(); length--) {
            var rows = all.prefix(before.subList(0, length).toArray())
                    .descending()
                    .page(SAMPLED_ROWS, timeout)
                    .toCompletableFuture()
                    .join()
                    .rows();
            if (rows.stream().anyMatch(row -> row.key().parts().size() > before.size())) {
                return;
            } else if (!rows.isEmpty()) {
                throw new IllegalArgumentException(
                        "Keys such as " + rows.getFirst().key().parts() + " have no part " + (before.size() + 1)
                                + ". Remove \"" + text + "\", or put quotes around a part that contains a space.");
            }
        }
    }

    private static String unquote(String text) {
        try (JsonParser json = new JsonFactory().createParser(text)) {
            String value = json.nextTextValue();
            if (json.nextToken() == null) {
                return value;
            }
        } catch (IOException _) {
            // Reported below.
        }
        throw new IllegalArgumentException("A part in double quotes must be a JSON string, but " + text + " is not.");
    }

    /** If the position has no kind or several, quoted text is a string, and other text gets the first kind that it fits. */
    private Object parsePart(List<@Nullable Object> before, String text, boolean isQuoted) {
        ViewQuery<?> notNull = all.prefix(before.toArray()).after(new Object[1]);
        Optional<Object> lowest = firstPart(notNull, before.size());
        Optional<Kind> kind = lowest.map(KeyParser::kindOf);
        if (kind.isEmpty()
                || !kind.equals(firstPart(notNull.descending(), before.size()).map(KeyParser::kindOf))) {
            return isQuoted
                    ? text
                    : KINDS.stream()
                            .filter(each -> each.type() != Instant.class || text.contains(":")) // "now" is a string.
                            .flatMap(each -> each.parse(text).stream())
                            .findFirst()
                            .orElseThrow();
        }
        String mismatch = "Part " + (before.size() + 1) + " of this view's keys is "
                + kind.get().name() + ", such as " + lowest.orElseThrow() + ", but \"" + text + "\" is not.";
        if (kind.get().type() != Instant.class) {
            return kind.get().parse(text).orElseThrow(() -> new IllegalArgumentException(mismatch));
        }
        try {
            return parseTime(text);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException(mismatch + " " + e.getMessage(), e);
        }
    }

    private Optional<Object> firstPart(ViewQuery<?> query, int position) {
        return query.page(1, timeout).toCompletableFuture().join().rows().stream()
                .findFirst()
                .map(row -> row.key().parts().get(position));
    }

    private static Kind kindOf(Object part) {
        return KINDS.stream()
                .filter(kind -> kind.type().isInstance(part))
                .findFirst()
                .orElseThrow();
    }
}
