package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** An application of one top-level class in a process of its own, which can have another release of Uitto. */
final class ReleasedProcess implements AutoCloseable {
    private final Path output;
    private final Process process;

    /** Starts the process, with its classes and its output in a new folder below {@code parent}. */
    ReleasedProcess(Path parent, String classPath, Class<?> application, String... arguments) throws IOException {
        Path folder = Files.createTempDirectory(parent, "process");
        for (Class<?> type : application.getNestMembers()) {
            String name = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(folder.resolve(name).resolveSibling(""));
            try (InputStream code = Objects.requireNonNull(type.getResourceAsStream("/" + name))) {
                Files.copy(code, folder.resolve(name));
            }
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath + File.pathSeparator + folder,
                application.getName()));
        command.addAll(List.of(arguments));
        output = folder.resolve("output");
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    void send(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
    }

    void awaitOutput(String expected) {
        waitAtMost(Duration.ofMinutes(1)).until(() -> Files.readString(output), text -> text.contains(expected));
    }

    /** Stops the node gracefully. */
    void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertEquals(0, process.waitFor());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
