package org.uitto.tools.terminal;

/** A command ends because nobody gets what it prints any more. There is nothing to say of it. */
public final class BrokenPipeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BrokenPipeException() {
        super("Standard output is closed or full");
    }
}
