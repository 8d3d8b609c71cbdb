package org.uitto.tools.commandline;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds the name that was meant, when one was misspelt. */
public final class NearestName {
    private NearestName() {}

    /** A question with the one name of {@code known} that {@code wanted} differs little from, with a blank before it; else nothing. */
    public static String question(String wanted, Collection<String> known) {
        return of(wanted, known).map(name -> " Did you mean " + name + "?").orElse("");
    }

    static Optional<String> of(String wanted, Collection<String> known) {
        int bound = Math.max(1, wanted.length() / 3);
        if (wanted.length() < 3 || known.contains(wanted)) {
            return Optional.empty(); // Of such short names each is like every other.
        }
        int least =
                known.stream().mapToInt(name -> distance(wanted, name)).min().orElse(Integer.MAX_VALUE);
        List<String> nearest =
                known.stream().filter(name -> distance(wanted, name) == least).toList();
        return least <= bound && nearest.size() == 1 ? Optional.of(nearest.get(0)) : Optional.empty();
    }

    /** How many letters have to be added, left out or replaced, whatever their case. */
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
