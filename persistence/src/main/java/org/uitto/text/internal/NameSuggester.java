package org.uitto.text.internal;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Suggests a known name for a misspelled one. */
public final class NameSuggester {
    private NameSuggester() {}

    /**
     * Returns a "Did you mean" sentence, with a leading space, if exactly one known name is closest to {@code given}
     * and similar enough; otherwise an empty string.
     */
    public static String didYouMean(String given, Collection<String> known) {
        if (given.length() < 3 || known.contains(given)) {
            return ""; // All very short names are similar to each other.
        }
        ToIntFunction<String> edits = name -> distance(given.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT));
        int fewest = known.stream().mapToInt(edits).min().orElse(Integer.MAX_VALUE);
        List<String> nearest =
                known.stream().filter(name -> edits.applyAsInt(name) == fewest).toList();
        return fewest <= given.length() / 3 && nearest.size() == 1 ? " Did you mean " + nearest.getFirst() + "?" : "";
    }

    /** Returns the path of a setting in {@code known} that is closest to {@code path}; empty if none is similar. */
    public static Optional<String> suggestSetting(String path, Collection<String> known) {
        return known.stream()
                .filter(candidate -> isSimilar(path, candidate))
                .min(Comparator.<String>comparingInt(candidate -> distance(normalized(path), normalized(candidate)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Returns whether {@code path} is a typo or a prefix of the candidate, or has the same name in another block. */
    private static boolean isSimilar(String path, String candidate) {
        String name = normalized(last(path));
        String candidateName = normalized(last(candidate));
        boolean isSameBlock = block(path).equals(block(candidate));
        int maxEdits = Math.max(1, Math.min(3, candidateName.length() / 4));
        return name.equals(candidateName)
                || distance(normalized(path), normalized(candidate)) <= maxEdits
                || (isSameBlock && name.length() >= 3 && candidateName.startsWith(name));
    }

    private static String last(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private static String block(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('.')));
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_\" ]", "");
    }

    /** Returns the edit distance, in which swapping two adjacent letters counts as one edit. */
    private static int distance(String one, String other) {
        int[][] steps = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    steps[i][j] = i + j;
                    continue;
                }
                int changed = one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1;
                steps[i][j] = Math.min(steps[i - 1][j - 1] + changed, 1 + Math.min(steps[i - 1][j], steps[i][j - 1]));
                if (i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1)) {
                    steps[i][j] = Math.min(steps[i][j], steps[i - 2][j - 2] + 1);
                }
            }
        }
        return steps[one.length()][other.length()];
    }
}
