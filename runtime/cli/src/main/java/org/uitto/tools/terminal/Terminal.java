package org.uitto.tools.terminal;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Detects whether the standard streams are terminals. */
public final class Terminal {
    private static final Path OUTPUT = Path.of("/proc/self/fd/1");
    private static final Path ERRORS = Path.of("/proc/self/fd/2");

    private Terminal() {}

    /** Returns whether standard output is a terminal. On Linux, this does not depend on standard input. */
    public static boolean isOutput() {
        try {
            return isTerminal(OUTPUT);
        } catch (IOException _) {
            return isInteractive(); // Not Linux.
        }
    }

    /** Returns whether standard error is a terminal; false if the system cannot tell. */
    public static boolean isErrors() {
        try {
            return isTerminal(ERRORS);
        } catch (IOException _) {
            return false; // Not Linux.
        }
    }

    /** Returns whether {@code descriptor}, a link in {@code /proc}, points to a device other than {@code /dev/null}. */
    static boolean isTerminal(Path descriptor) throws IOException {
        String target = Files.readSymbolicLink(descriptor).toString();
        return target.startsWith("/dev/")
                && !target.equals("/dev/null")
                && Files.readAttributes(descriptor, BasicFileAttributes.class, new LinkOption[0])
                        .isOther();
    }

    /** Returns whether both standard input and standard output are a terminal. */
    @SuppressWarnings("SystemConsoleNull") // Without a terminal, the console may be null.
    public static boolean isInteractive() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
