package org.uitto.tools.commandline;

/**
 * Signals that a process cannot run with the given configuration or arguments. The message is complete, and is printed
 * without a stack trace.
 */
public final class SettingsRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the location, the problem and the fix
     */
    public SettingsRefused(String message) {
        super(message);
    }
}
