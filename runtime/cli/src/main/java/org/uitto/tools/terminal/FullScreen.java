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
 * Full-screen terminal output with unbuffered key input. The terminal is restored on close, and when the process exits
 * normally, by Ctrl-C or by SIGTERM.
 */
public final class FullScreen implements AutoCloseable {
    private static final File TERMINAL = new File("/dev/tty");
    private static final Pattern SIZE = Pattern.compile("([1-9]\\d*) ([1-9]\\d*)");
    private static final Size DEFAULT_SIZE = new Size(24, 80);
    private static final String ENTER =
            "\u001b[?1049h\u001b[?25l\u001b[?7l"; // Alternate screen, hidden cursor, no line wrapping.
    private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";

    private final PrintWriter out;
    private final InputStream keys;
    private final String savedMode;
    private final boolean coloured = Colours.inOutput();
    private final Thread hook = new Thread(this::restore, "terminal-restore");
    private boolean isClosed;

    /** The size of the terminal. */
    public record Size(int rows, int columns) {}

    private FullScreen(PrintWriter out, InputStream keys, String savedMode) {
        this.out = out;
        this.keys = keys;
        this.savedMode = savedMode;
    }

    /** Takes over the terminal; empty if there is none, or it does not support full-screen output. */
    public static Optional<FullScreen> open(PrintWriter out) {
        if (!Terminal.isOutput() || "dumb".equals(System.getenv("TERM"))) {
            return Optional.empty();
        }
        try {
            FullScreen screen = new FullScreen(out, new FileInputStream(TERMINAL), stty("-g"));
            screen.enter();
            return Optional.of(screen);
        } catch (IOException _) {
            return Optional.empty(); // Not Unix, or no controlling terminal.
        }
    }

    /** Ctrl-C still stops the process. Ctrl-Z is disabled, because it would leave the terminal without echo. */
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
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException("stty failed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted", e);
        }
        return output;
    }

    /** Returns the current size. */
    public Size size() {
        try {
            Matcher size = SIZE.matcher(stty("size"));
            return size.matches()
                    ? new Size(Integer.parseInt(size.group(1)), Integer.parseInt(size.group(2)))
                    : DEFAULT_SIZE;
        } catch (IOException _) {
            return DEFAULT_SIZE;
        }
    }

    /** Replaces the screen's contents with {@code lines}, clipped to {@code size}. */
    public void show(List<ScreenLine> lines, Size size) {
        StringBuilder frame = new StringBuilder("\u001b[H");
        for (int row = 0; row < Math.min(lines.size(), size.rows()); row++) {
            frame.append(row == 0 ? "" : "\r\n")
                    .append(lines.get(row).render(size.columns(), coloured))
                    .append("\u001b[K");
        }
        frame.append("\u001b[J");
        synchronized (this) {
            if (!isClosed) { // The process may be exiting.
                out.print(frame);
                out.flush();
            }
        }
    }

    /** Returns the next key; -1 at the end of the input. */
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
            stty(savedMode);
        } catch (IOException _) {
            // The terminal is gone.
        }
    }

    @Override
    public void close() {
        restore();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The process is already exiting.
        }
    }
}
