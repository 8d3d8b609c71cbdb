package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.tools.server.LoopbackPorts;

/** The project that readers of {@code docs/guide/getting-started.md} create. */
final class Tutorial {
    /** The page's path, in the form that {@link Block} expects. */
    static final String PAGE = "docs/guide/getting-started.md";

    private static final Pattern FILE = Pattern.compile(
            "`(pom\\.xml|\\.mvn/jvm\\.config|src/[^`]+)`[^\\n]*\\n(?:[^`\\n][^\\n]*\\n)*\\n(?:<!--[^\\n]*-->\\n)?```[a-z]+\\n(.*?)```",
            Pattern.DOTALL);

    private static final Pattern PORT = Pattern.compile("735\\d");

    private static final Pattern REPLY = Pattern.compile("(The balance is \\d+|The deposit failed.*)\\R");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Map<String, String> ports = new HashMap<>();

    /** Replaces each of the page's ports in {@code text}, always by the same free one. */
    String withFreePorts(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> ports.computeIfAbsent(port.group(), _ -> String.valueOf(LoopbackPorts.one())));
    }

    /** Returns the option that moves the single node, whose port is a default, to a free one. */
    String freePortOption() {
        return withFreePorts("-Dpekko.remote.artery.canonical.port=7351");
    }

    /** Votes for tea at a node of the poll, once its live query shows the votes before that one. */
    static void vote(Process node, Path output, int number) throws IOException {
        awaitVotes(output, number - 1);
        node.outputWriter(StandardCharsets.UTF_8).append("tea\n").flush();
        awaitVotes(output, number);
    }

    static void awaitVotes(Path output, int count) {
        String line = count == 0 ? "Top ten: []" : "Top ten: [Choice[name=tea, votes=" + count + "]]";
        waitAtMost(TIMEOUT)
                .timeoutMessage(() -> MavenSandbox.read(output))
                .until(() -> MavenSandbox.read(output).contains(line));
    }

    /** Enters {@code cents} at a node, once it accepts deposits, and returns what it prints to {@code output} in reply. */
    static String deposit(Process node, Path output, long cents) throws IOException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!enter(node, output, 0).startsWith("The balance is ")) {
            assertTrue(System.nanoTime() < deadlineNanos, () -> MavenSandbox.read(output));
        }
        return enter(node, output, cents);
    }

    private static String enter(Process node, Path output, long cents) throws IOException {
        int before = replies(output).size();
        node.getOutputStream().write((cents + "\n").getBytes(StandardCharsets.UTF_8));
        node.getOutputStream().flush();
        waitAtMost(TIMEOUT)
                .timeoutMessage(() -> MavenSandbox.read(output))
                .until(() -> replies(output).size() > before);
        return replies(output).get(before);
    }

    private static List<String> replies(Path output) {
        return REPLY.matcher(MavenSandbox.read(output))
                .results()
                .map(reply -> reply.group(1))
                .toList();
    }

    static String text() throws IOException {
        return Files.readString(Path.of("..", PAGE));
    }

    /** Writes its files to {@code folder}, and returns them. */
    List<Path> writeTo(Path folder) throws IOException {
        return writeTo(folder, text());
    }

    /** Like {@link #writeTo(Path)}, for the text of another version of the page. */
    List<Path> writeTo(Path folder, String page) throws IOException {
        List<Path> written = new ArrayList<>();
        for (Matcher files = FILE.matcher(page); files.find(); ) {
            Path file = folder.resolve(files.group(1));
            Files.createDirectories(file.getParent());
            written.add(Files.writeString(file, withFreePorts(files.group(2))));
        }
        return written;
    }
}
