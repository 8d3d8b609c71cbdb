package org.uitto.samples.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
            "`(pom\\.xml|src/[^`]+)`[^\\n]*\\n(?:[^`\\n][^\\n]*\\n)*\\n(?:<!--[^\\n]*-->\\n)?```[a-z]+\\n(.*?)```",
            Pattern.DOTALL);

    private static final Pattern PORT = Pattern.compile("735\\d");

    private final Map<String, String> ports = new HashMap<>();

    /** Replaces each of the page's ports in {@code text}, always by the same free one. */
    String withFreePorts(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> ports.computeIfAbsent(port.group(), page -> String.valueOf(LoopbackPorts.one())));
    }

    static String text() throws IOException {
        return Files.readString(Path.of("..", PAGE));
    }

    /** Writes its files to {@code folder}, and returns them. */
    List<Path> writeTo(Path folder) throws IOException {
        List<Path> written = new ArrayList<>();
        for (Matcher files = FILE.matcher(text()); files.find(); ) {
            Path file = folder.resolve(files.group(1));
            Files.createDirectories(file.getParent());
            written.add(Files.writeString(file, withFreePorts(files.group(2))));
        }
        return written;
    }
}
