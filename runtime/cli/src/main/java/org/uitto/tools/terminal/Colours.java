package org.uitto.tools.terminal;

import java.util.Map;

/** Decides whether output is coloured: only on a terminal, and only if the user has not disabled it. */
public final class Colours {
    private Colours() {}

    /** Returns whether standard output is coloured. */
    public static boolean inOutput() {
        return areEnabled(System.getenv()) && Terminal.isOutput();
    }

    /** Returns whether standard error is coloured. */
    public static boolean inErrors() {
        return areEnabled(System.getenv()) && Terminal.isErrors();
    }

    /**
     * Returns false if {@code environment} sets <a href="https://no-color.org">NO_COLOR</a> or names a dumb terminal.
     */
    static boolean areEnabled(Map<String, String> environment) {
        return environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "").equals("dumb");
    }
}
