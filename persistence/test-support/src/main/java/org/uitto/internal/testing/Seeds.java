package org.uitto.internal.testing;

import java.util.OptionalLong;

/**
 * Chooses how many seeds or random cases a test tries, and which. {@code mvn verify} tries a few. A test that calls
 * {@link #count} needs the {@link #TAG}, so that the profile {@code thorough} runs it again with all of them.
 *
 * <p>The scripts in {@code .ci} pass the hash of the commit as {@code -Duitto.test.commit}, so that each commit tries
 * other cases, and the same ones on every run.
 */
public final class Seeds {
    /** The tag of tests that call {@link #count}. */
    public static final String TAG = "seeds";

    /** The seeds from 1 to this one run on every commit. They detect all injected bugs that a simulation detects. */
    public static final int FIXED = 20;

    static final boolean ARE_FEW = Boolean.getBoolean("uitto.test.few-seeds");

    private static final OptionalLong COMMIT = parse(System.getProperty("uitto.test.commit", ""));

    private Seeds() {}

    /** Returns {@code few} in {@code mvn verify}, and {@code all} in every other run. */
    public static int count(int few, int all) {
        return ARE_FEW ? few : all;
    }

    /**
     * Returns the seed at a 1-based position of a search. Those after the {@link #FIXED} ones are consecutive, from a
     * start that the commit selects. Without a commit, the seed is the position.
     */
    public static long at(long position) {
        return at(position, COMMIT);
    }

    static long at(long position, OptionalLong commit) {
        return position <= FIXED ? position : position + commit.orElse(0);
    }

    /** Returns whether the commit selects this 1-based one of {@code count} cases. Without a commit, all are selected. */
    public static boolean isTurnOf(int number, int count) {
        return isTurnOf(number, count, COMMIT);
    }

    static boolean isTurnOf(int number, int count, OptionalLong commit) {
        return commit.isEmpty() || commit.getAsLong() % count == number - 1;
    }

    static OptionalLong parse(String hash) {
        if (!hash.matches("([0-9a-f]{7,})?")) {
            throw new IllegalArgumentException("-Duitto.test.commit=" + hash
                    + " is not the hash of a commit. Give at least its first 7 hexadecimal digits.");
        }
        return hash.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(hash.substring(0, 7), 16));
    }
}
