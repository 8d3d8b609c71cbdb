package org.uitto.journal.segment;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names of the files of a journal. */
final class FileNames {
    static final String IDENTITY = "identity";
    static final String SYNCED = "synced";
    /** Exists while a repair swaps the files of the journal. */
    static final String REPAIRING = "repairing";

    static final String PREPARING = ".preparing";
    private static final Pattern SEGMENT = Pattern.compile("(\\d{16})\\.segment");
    private static final Pattern INDEX = Pattern.compile("(\\d{16})\\.index");
    /** Matches a name with the digits of any script: an early version used those of the default locale. */
    private static final Pattern ANY_DIGITS = Pattern.compile("(\\p{Nd}{16})(\\.segment|\\.index)");

    private FileNames() {}

    /** Throws if a repair was interrupted while it swapped the files, which leaves a mix of old and new ones. */
    static void failIfRepairInterrupted(Directory directory, List<String> names) {
        if (names.contains(REPAIRING)) {
            throw new JournalRefusedException("A repair of the journal in " + directory.path()
                    + " was interrupted. Run `journal repair --yes` again to resume it.");
        }
    }

    static String segment(long number) {
        return String.format(Locale.ROOT, "%016d.segment", number);
    }

    static String index(long number) {
        return String.format(Locale.ROOT, "%016d.index", number);
    }

    /** Maps each name with non-ASCII digits to its correct name. */
    static Map<String, String> withNonAsciiDigits(List<String> names) {
        Map<String, String> others = new TreeMap<>();
        for (String name : names) {
            Matcher matcher = ANY_DIGITS.matcher(name);
            if (matcher.matches()) {
                // Long.parseLong accepts the digits of all scripts.
                String correct =
                        String.format(Locale.ROOT, "%016d", Long.parseLong(matcher.group(1))) + matcher.group(2);
                if (!names.contains(correct)) {
                    others.put(name, correct);
                }
            }
        }
        return others;
    }

    /** The numbers of the segments among {@code names}, ascending. */
    static List<Long> segmentNumbers(List<String> names) {
        return numbers(names, SEGMENT);
    }

    /** The numbers of the segments that have an index among {@code names}, ascending. */
    static List<Long> indexNumbers(List<String> names) {
        return numbers(names, INDEX);
    }

    private static List<Long> numbers(List<String> names, Pattern pattern) {
        return names.stream()
                .flatMap(name -> {
                    Matcher matcher = pattern.matcher(name);
                    return matcher.matches() ? Stream.of(Long.valueOf(matcher.group(1))) : Stream.empty();
                })
                .sorted()
                .toList();
    }
}
