package org.uitto.tools.terminal;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The whole terminal for a picture that changes, and single keys without Enter. The terminal is as it was before once this is closed, or
 * the process ends by itself, by Ctrl-C or by SIGTERM.
 */
public final class FullScreen implements AutoCloseable {
    private static final File TERMINAL = new File("/dev/tty");
    private static final Pattern SIZE = Pattern.compile("([1-9]\\d*) ([1-9]\\d*)");
    private static final Size USUAL = new Size(24, 80);
    private static final String ENTER =
            "\u001b[?1049h\u001b[?25l\u001b[?7l"; // Another page, no cursor, no broken lines.
    private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";

    private final PrintWriter out;
    private final InputStream keys;
    private final String before;
    private final boolean coloured = Colours.inOutput();
    private final Thread hook = new Thread(this::restore, "terminal-restore");
    private boolean isClosed;

    /** How many lines and columns there are. */
    public record Size(int rows, int columns) {}

    private FullScreen(PrintWriter out, InputStream keys, String before) {
        this.out = out;
        this.keys = keys;
        this.before = before;
    }

    /** Takes the terminal over; empty if there is none, or none that can show a picture. */
    public static Optional<FullScreen> open(PrintWriter out) {
        if (!Terminal.isOutput() || "dumb".equals(System.getenv("TERM"))) {
            return Optional.empty();
        }
        try {
            FullScreen screen = new FullScreen(out, new FileInputStream(TERMINAL), stty("-g"));
            screen.enter();
            return Optional.of(screen);
        } catch (IOException e) {
            return Optional.empty(); // No Unix, or no terminal of its own.
        }
    }

    /** Ctrl-C still ends the process; Ctrl-Z would leave a terminal that shows nothing typed. */
    private void enter() throws IOException {
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            stty("-icanon", "-echo", "min", "1", "time", "0", "susp", "undef");
        } catch (IOException e) {
            close();
            throw e;
        }
        out.print(ENTER);
        out.flush();
    }

    private static String stty(String... arguments) throws IOException {
        Process process = new ProcessBuilder(
                        Stream.concat(Stream.of("stty"), Stream.of(arguments)).toList())
                .redirectInput(TERMINAL)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException("stty failed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted", e);
        }
        return said;
    }

    /** How large it is now. */
    public Size size() {
        try {
            Matcher size = SIZE.matcher(stty("size"));
            return size.matches() ? new Size(Integer.parseInt(size.group(1)), Integer.parseInt(size.group(2))) : USUAL;
        } catch (IOException e) {
            return USUAL;
        }
    }

    /** Shows {@code lines} in place of what was there, as far as there is room. */
    public void show(List<ScreenLine> lines, Size size) {
        StringBuilder picture = new StringBuilder("\u001b[H");
        for (int row = 0; row < Math.min(lines.size(), size.rows()); row++) {
            picture.append(row == 0 ? "" : "\r\n")
                    .append(lines.get(row).painted(size.columns(), coloured))
                    .append("\u001b[K");
        }
        picture.append("\u001b[J");
        synchronized (this) {
            if (!isClosed) { // The process may be ending.
                out.print(picture);
                out.flush();
            }
        }
    }

    /** The next key that is pressed; -1 if there will be none. */
    public int key() throws IOException {
        return keys.read();
    }

    private synchronized void restore() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        out.print(LEAVE);
        out.flush();
        try {
            stty(before);
        } catch (IOException e) {
            // The terminal is gone.
        }
    }

    @Override
    public void close() {
        restore();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process ends already.
        }
    }
}
