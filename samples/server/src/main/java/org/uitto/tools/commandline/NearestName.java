package org.uitto.tools.commandline;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Suggests a known name for a misspelled one. */
public final class NearestName {
    private NearestName() {}

    /**
     * Returns a "Did you mean" sentence, with a leading space, if exactly one known name is closest to {@code given}
     * and similar enough; otherwise an empty string.
     */
    public static String didYouMean(String given, Collection<String> known) {
        return of(given, known).map(name -> " Did you mean " + name + "?").orElse("");
    }

    static Optional<String> of(String given, Collection<String> known) {
        int bound = Math.max(1, given.length() / 3);
        if (given.length() < 3 || known.contains(given)) {
            return Optional.empty(); // All very short names are similar to each other.
        }
        int minDistance =
                known.stream().mapToInt(name -> distance(given, name)).min().orElse(Integer.MAX_VALUE);
        List<String> nearest = known.stream()
                .filter(name -> distance(given, name) == minDistance)
                .toList();
        return minDistance <= bound && nearest.size() == 1 ? Optional.of(nearest.get(0)) : Optional.empty();
    }

    /** Returns the case-insensitive Levenshtein distance. */
    private static int distance(String one, String other) {
        int[] before = new int[other.length() + 1];
        for (int at = 0; at <= other.length(); at++) {
            before[at] = at;
        }
        for (int row = 1; row <= one.length(); row++) {
            int[] now = new int[other.length() + 1];
            now[0] = row;
            for (int at = 1; at <= other.length(); at++) {
                boolean same =
                        Character.toLowerCase(one.charAt(row - 1)) == Character.toLowerCase(other.charAt(at - 1));
                int replaced = before[at - 1] + (same ? 0 : 1);
                now[at] = Math.min(replaced, 1 + Math.min(before[at], now[at - 1]));
            }
            before = now;
        }
        return before[other.length()];
    }
}
