package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A {@link PaymentNode} in a process of its own, which can have another release of Uitto. */
final class PaymentProcess implements AutoCloseable {
    private final Path output;
    private final Process process;

    /** Starts the process, with its classes and its output in a new folder below {@code parent}. */
    PaymentProcess(Path parent, String classPath, String... arguments) throws IOException {
        Path folder = Files.createTempDirectory(parent, "process");
        for (Class<?> type : PaymentNode.class.getNestMembers()) {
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
                PaymentNode.class.getName()));
        command.addAll(List.of(arguments));
        output = folder.resolve("output");
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    void awaitOutput(String expected) {
        waitAtMost(PaymentNode.TIMEOUT).until(() -> Files.readString(output), text -> text.contains(expected));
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
