package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.function.Executable;

/** Assertions on the text of a failure. */
public final class Failures {
    private Failures() {}

    /** Asserts that {@code call} throws an exception of this type whose text contains each of {@code texts}. */
    public static void assertFails(Class<? extends Throwable> type, Executable call, String... texts) {
        String failure = assertThrows(type, call).toString();
        List.of(texts).forEach(text -> assertTrue(failure.contains(text), failure));
    }

    /** Asserts that {@code call} joins a stage that has failed with {@code text}. */
    public static void assertFails(String text, Executable call) {
        assertFails(CompletionException.class, call, text);
    }
}
