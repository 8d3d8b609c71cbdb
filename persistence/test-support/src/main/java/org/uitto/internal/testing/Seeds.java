package org.uitto.internal.testing;

/**
 * Chooses how many seeds or random cases a test tries, and which. {@code mvn verify} tries a few. A test that calls
 * {@link #count} needs the {@link #TAG}, so that the profile {@code thorough} runs it again with all of them.
 *
 * <p>The seeds are the same on every run, unless {@code -Duitto.test.seed-offset} shifts them, as {@code .ci/all} does.
 */
public final class Seeds {
    /** The tag of tests that call {@link #count}. */
    public static final String TAG = "seeds";

    /** The seeds from 1 to this one are in every run. They detect all injected bugs that a simulation detects. */
    public static final int FIXED = 20;

    static final boolean ARE_FEW = Boolean.getBoolean("uitto.test.few-seeds");

    private static final long OFFSET = Long.parseLong(System.getProperty("uitto.test.seed-offset", "0"));

    private Seeds() {}

    /** Returns {@code few} in {@code mvn verify}, and {@code all} in every other run. */
    public static int count(int few, int all) {
        return ARE_FEW ? few : all;
    }

    /** Returns the seed at a 1-based position of a search: the position, plus the offset after the {@link #FIXED} ones. */
    public static long at(long position) {
        return at(position, OFFSET);
    }

    static long at(long position, long offset) {
        return position <= FIXED ? position : position + offset;
    }
}
