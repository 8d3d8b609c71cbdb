package org.uitto.tools.terminal;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Whom this process talks to. */
public final class Terminal {
    private static final Path OUTPUT = Path.of("/proc/self/fd/1");
    private static final Path ERRORS = Path.of("/proc/self/fd/2");

    private Terminal() {}

    /** Whether standard output is a terminal, wherever standard input comes from, as far as the system tells. */
    public static boolean isOutput() {
        try {
            return isTerminal(OUTPUT);
        } catch (IOException e) {
            return isThere(); // Not Linux.
        }
    }

    /** Whether standard error is a terminal; no where the system does not tell. */
    public static boolean isErrors() {
        try {
            return isTerminal(ERRORS);
        } catch (IOException e) {
            return false; // Not Linux.
        }
    }

    /** Whether {@code descriptor}, a link of {@code /proc}, leads to a device that is no file. */
    static boolean isTerminal(Path descriptor) throws IOException {
        String target = Files.readSymbolicLink(descriptor).toString();
        return target.startsWith("/dev/")
                && !target.equals("/dev/null")
                && Files.readAttributes(descriptor, BasicFileAttributes.class, new LinkOption[0])
                        .isOther();
    }

    /** Whether a person sits there, who sees what is printed and can type. */
    @SuppressWarnings("SystemConsoleNull") // Up to Java 21 it is null without a terminal; from 22 on one can ask.
    public static boolean isThere() {
        Console console = System.console();
        if (console == null) {
            return false;
        }
        try {
            return (boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }
}
