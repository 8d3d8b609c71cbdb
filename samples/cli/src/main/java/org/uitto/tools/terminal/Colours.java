package org.uitto.tools.terminal;

import java.util.Map;

/** Whether what a command prints is coloured: only on a terminal, and only if its user has not said no. */
public final class Colours {
    private Colours() {}

    /** Whether standard output is. */
    public static boolean inOutput() {
        return areWanted(System.getenv()) && Terminal.isOutput();
    }

    /** Whether standard error is. */
    public static boolean inErrors() {
        return areWanted(System.getenv()) && Terminal.isErrors();
    }

    /** What {@code environment} says, by <a href="https://no-color.org">NO_COLOR</a> or a terminal that knows none. */
    static boolean areWanted(Map<String, String> environment) {
        return environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "").equals("dumb");
    }
}
