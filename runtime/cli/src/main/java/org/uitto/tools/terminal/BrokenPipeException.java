package org.uitto.tools.terminal;

/** Ends a command whose standard output can no longer be written. It is not reported. */
public final class BrokenPipeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BrokenPipeException() {
        super("Standard output is closed or full");
    }
}
