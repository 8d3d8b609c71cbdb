package org.uitto.tools.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Standard output, which says once on standard error why it can't be written to, such as a full disk. Who hangs up, as {@code head}
 * does, has read enough and is told nothing.
 */
public final class StandardOutput extends OutputStream {
    /** What the type of a file is in its mode, and that of a pipe. */
    private static final int TYPE = 0170000;

    private static final int PIPE = 0010000;

    private final OutputStream target;
    private final PrintStream errors;
    private final boolean isPipe;
    private boolean isCut;

    StandardOutput(OutputStream target, PrintStream errors, boolean isPipe) {
        this.target = target;
        this.errors = errors;
        this.isPipe = isPipe;
    }

    /** Takes the place of what {@link System#out} writes to, and keeps to itself. */
    public static void begin() {
        OutputStream output = new StandardOutput(
                new FileOutputStream(FileDescriptor.out), System.err, isPipe(Path.of("/dev/stdout")));
        System.setOut(new PrintStream(output, true, Charset.defaultCharset()));
    }

    /** Returns whether {@code file} is a pipe. The message of a failed write can't tell, since the system translates it. */
    public static boolean isPipe(Path file) {
        try {
            return ((int) Files.getAttribute(file, "unix:mode") & TYPE) == PIPE;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return false; // Not on this system.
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
            if (!isCut && !isPipe) {
                errors.println(
                        "What was printed is cut, for standard output can't be written to: " + e.getMessage() + ".");
            }
            isCut = true;
            throw e;
        }
    }
}
