package org.uitto.samples;

import org.uitto.tools.cli.OperatorCommand;

/** The main class that {@code config/uitto} of earlier releases starts. It runs {@link OperatorCommand}. */
public final class Operate {
    private Operate() {}

    /** Runs the command in {@code args} and exits the process with its exit code. */
    public static void main(String[] args) {
        OperatorCommand.main(args);
    }
}
