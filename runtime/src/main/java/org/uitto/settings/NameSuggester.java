package org.uitto.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** The name that was meant by one that there is not. */
final class NameSuggester {
    private NameSuggester() {}

    /** The path among {@code known} that {@code path} most likely stands for; empty if it is like none. */
    static Optional<String> to(String path, Collection<String> known) {
        return known.stream()
                .filter(candidate -> isLike(path, candidate))
                .min(Comparator.<String>comparingInt(candidate -> distance(plain(path), plain(candidate)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** A slip of the pen, the beginning of the name, or the right name in another block. */
    private static boolean isLike(String path, String candidate) {
        String name = plain(last(path));
        String candidateName = plain(last(candidate));
        boolean isSameBlock = block(path).equals(block(candidate));
        int slips = Math.max(1, Math.min(3, candidateName.length() / 4));
        return name.equals(candidateName)
                || distance(plain(path), plain(candidate)) <= slips
                || (isSameBlock && name.length() >= 3 && candidateName.startsWith(name));
    }

    private static String last(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private static String block(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('.')));
    }

    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_\" ]", "");
    }

    /** How many letters are too many, missing, or others (Levenshtein); two that changed places count once. */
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
