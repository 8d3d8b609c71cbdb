package org.uitto.tools.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A standard output that reports its first write error, such as a full disk, on standard error. A closed pipe, as with
 * {@code head}, is not reported.
 */
public final class StandardOutput extends OutputStream {
    /** The mask of the file type in a Unix mode, and the type of a pipe. */
    private static final int TYPE = 0170000;

    private static final int PIPE = 0010000;

    private final OutputStream target;
    private final PrintStream errors;
    private final boolean isPipe;
    private boolean hasFailed;

    StandardOutput(OutputStream target, PrintStream errors, boolean isPipe) {
        this.target = target;
        this.errors = errors;
        this.isPipe = isPipe;
    }

    /** Replaces {@link System#out}, which would swallow write errors. */
    public static void install() {
        OutputStream output = new StandardOutput(
                new FileOutputStream(FileDescriptor.out), System.err, isPipe(Path.of("/dev/stdout")));
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    }

    /** Returns whether {@code file} is a pipe. The message of a failed write can't tell, since the system translates it. */
    public static boolean isPipe(Path file) {
        try {
            return ((int) Files.getAttribute(file, "unix:mode") & TYPE) == PIPE;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException _) {
            return false; // Not supported on this system.
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            target.write(bytes, offset, length);
        } catch (IOException e) {
            if (!hasFailed && !isPipe) {
                errors.println(
                        "The output is truncated, because standard output cannot be written: " + e.getMessage() + ".");
            }
            hasFailed = true;
            throw e;
        }
    }
}
