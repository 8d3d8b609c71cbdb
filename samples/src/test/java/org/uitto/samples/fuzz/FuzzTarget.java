package org.uitto.samples.fuzz;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** A parser under test. It must not use JUnit, which is absent while it is fuzzed. */
public interface FuzzTarget {
    /** Returns valid inputs from which a search starts. */
    List<byte[]> seeds() throws IOException;

    /**
     * Parses {@code input}, and throws only if the parser misbehaves.
     *
     * @return whether the parser accepted the input
     */
    boolean parse(byte[] input) throws IOException;

    /** Fails the current input unless {@code condition} holds. */
    static void check(boolean condition, Supplier<String> finding) {
        if (!condition) {
            throw new AssertionError(finding.get());
        }
    }
}
