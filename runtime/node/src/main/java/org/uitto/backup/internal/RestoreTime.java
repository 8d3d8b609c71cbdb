package org.uitto.backup.internal;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses a time as an operator types it, for a restore and for every other command. */
public final class RestoreTime {
    /** The name of a zone may follow an offset, as Java and Go print it. */
    private static final Pattern ABSOLUTE = Pattern.compile(
            "(\\d{4}-\\d\\d-\\d\\d)(?:T|\\s+)(\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d+)?)?)\\s*([^\\d\\s:.,][^\\s\\[]*)(?:\\[\\S+]|(?<=\\d)\\s+(?![AP]M)[A-Z]{3,5})?",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern AMOUNT = Pattern.compile(
            "(\\d{1,6}(?:\\.\\d{1,3})?|an?\\s)\\s*(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?)(?![a-z]),?\\s*(?:and\\s+)?");
    private static final Pattern AGO = Pattern.compile("(?:-|pt)?(?:" + AMOUNT + "){1,5}(?:ago)?");
    private static final Map<Character, Long> UNIT_SECONDS =
            Map.of('s', 1L, 'm', 60L, 'h', 3_600L, 'd', 86_400L, 'w', 604_800L);

    /** A capital M also means months, except after hours or in an ISO duration. */
    private static final Pattern MINUTES_OR_MONTHS = Pattern.compile("(?!(?i:pt))[^hH]*[\\d\\s]M(?![A-Za-z]).*");

    /** The timestamps in the names of backups, restore points and files of a journal repair, which are in UTC. */
    private static final Pattern FILE_STAMP =
            Pattern.compile("(?=\\d{8}-|.*Z)(\\d{4})(\\d\\d)(\\d\\d)[T-](\\d\\d)(\\d\\d)(\\d\\d)(?:[.-](\\d{3}))?Z?");

    /** The output of {@code date} in English locales, and of {@code date -R}. Its zone follows the time, and may precede the year. */
    private static final Pattern DATE_OUTPUT = Pattern.compile(
            "([A-Za-z]{3},? .* \\d\\d?:\\d\\d:\\d\\d(?: [AP]M)?) (\\S+)((?: \\d{4})?)", Pattern.CASE_INSENSITIVE);

    private static final DateTimeFormatter DATE_OUTPUT_WITHOUT_ZONE = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("EEE[,] [MMM d][d MMM] [uuuu ][h:mm:ss a][H:mm:ss][ uuuu]")
            .toFormatter(Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);

    /** Common abbreviations that have one meaning in the time zone database. CST, CDT, PST and IST have several. */
    private static final Map<String, String> ZONE_OFFSETS = Stream.of(
                    "WET+00 WEST+01 BST+01 CET+01 CEST+02 EET+02 EEST+03 JST+09 AEST+10 AEDT+11 EST-05 EDT-04 MST-07 MDT-06 PDT-07"
                            .split(" ", -1))
            .collect(Collectors.toMap(
                    zone -> zone.substring(0, zone.length() - 3), zone -> zone.substring(zone.length() - 3)));

    /** People also write these names of standard time in summer, when they mean the region's clocks. {@code date} does not. */
    private static final Map<String, String> REGIONS = Map.of(
            "WET",
            "Europe/Lisbon",
            "CET",
            "Europe/Berlin",
            "EET",
            "Europe/Helsinki",
            "AEST",
            "Australia/Sydney",
            "EST",
            "America/New_York",
            "MST",
            "America/Denver");

    private RestoreTime() {}

    /** Returns whether {@code text} is a duration such as {@code 2h}, which means the past only where the future is impossible. */
    public static boolean lacksDirection(String text) {
        String lowerCase = text.strip().toLowerCase(Locale.ROOT);
        return AGO.matcher(lowerCase).matches() && !lowerCase.startsWith("-") && !lowerCase.endsWith("ago");
    }

    /** Rewrites the timestamp of a file name or the output of {@code date} in the order of {@link #ABSOLUTE}. */
    private static String inIsoOrder(String text) {
        String spaced = text.replaceAll("\\h+", " ").strip();
        Matcher stamp = FILE_STAMP.matcher(spaced);
        Matcher date = DATE_OUTPUT.matcher(spaced);
        if (stamp.matches()) {
            return stamp.replaceFirst(stamp.group(7) == null ? "$1-$2-$3T$4:$5:$6Z" : "$1-$2-$3T$4:$5:$6.$7Z");
        }
        try {
            return date.matches()
                    ? LocalDateTime.parse(date.group(1) + date.group(3), DATE_OUTPUT_WITHOUT_ZONE) + " "
                            + ZONE_OFFSETS.getOrDefault(date.group(2), date.group(2))
                    : spaced;
        } catch (DateTimeException _) {
            throw invalid(text, "has an invalid date, weekday or time, or no zone");
        }
    }

    /**
     * Parses "now", a time with a zone, or a duration before {@code now}.
     *
     * @throws IllegalArgumentException if it is none of these
     */
    public static Instant parse(String text, Instant now) {
        String lowerCase = text.strip().toLowerCase(Locale.ROOT);
        Matcher absolute = ABSOLUTE.matcher(inIsoOrder(text));
        if (lowerCase.equals("now")) {
            return now;
        } else if (AGO.matcher(lowerCase).matches()) {
            if (MINUTES_OR_MONTHS.matcher(text.strip()).matches()) {
                throw invalid(text, "is ambiguous: M can mean minutes or months");
            }
            return now.minusSeconds(Math.round(AMOUNT.matcher(lowerCase)
                    .results()
                    .mapToDouble(amount -> (amount.group(1).startsWith("a") ? 1 : Double.parseDouble(amount.group(1)))
                            * UNIT_SECONDS.getOrDefault(amount.group(2).charAt(0), 0L))
                    .sum()));
        } else if (!absolute.matches()) {
            throw invalid(text, "is not a date and time with a zone");
        }
        try {
            String clock = absolute.group(2).replace(',', '.').replaceFirst("^\\d:", "0$0");
            LocalDateTime local = LocalDateTime.parse(absolute.group(1) + "T" + clock);
            String zone = ZONE_OFFSETS.getOrDefault(absolute.group(3), absolute.group(3));
            // An abbreviation such as CST has several meanings, and is refused.
            String offset = zone.toUpperCase(Locale.ROOT).replaceFirst("^(UTC|GMT)", "");
            ZoneId id = zone.contains("/") ? ZoneId.of(zone) : ZoneOffset.of(offset.isEmpty() ? "Z" : offset);
            List<ZoneOffset> offsets = id.getRules().getValidOffsets(local);
            if (offsets.size() != 1) {
                throw invalid(text, "is skipped or repeated when the clocks change, and needs an offset");
            }
            String region = REGIONS.get(absolute.group(3));
            if (region != null && !ZoneId.of(region).getRules().isValidOffset(local, offsets.getFirst())) {
                throw invalid(
                        text, "is ambiguous: it names standard time, but " + region + " has daylight saving time then");
            }
            return local.toInstant(offsets.getFirst());
        } catch (DateTimeException _) {
            throw invalid(text, "has an invalid date, time or zone offset, or an ambiguous zone name");
        }
    }

    private static IllegalArgumentException invalid(String text, String problem) {
        return new IllegalArgumentException("\"" + text + "\" " + problem
                + ". Write 2026-12-29T14:05:00Z, \"2026-12-29 16:05 +02:00\" or \"90m ago\".");
    }
}
