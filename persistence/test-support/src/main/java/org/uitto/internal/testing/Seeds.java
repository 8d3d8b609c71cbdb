package org.uitto.internal.testing;

/**
 * Chooses how many seeds or random cases a test tries. {@code mvn verify} tries a few. A test that uses this class
 * needs the {@link #TAG}, so that the profile {@code thorough} runs it again with all of them.
 */
public final class Seeds {
    /** The tag of tests that call {@link #count}. */
    public static final String TAG = "seeds";

    static final boolean ARE_FEW = Boolean.getBoolean("uitto.test.few-seeds");

    private Seeds() {}

    /** Returns {@code few} in {@code mvn verify}, and {@code all} in every other run. */
    public static int count(int few, int all) {
        return ARE_FEW ? few : all;
    }
}
