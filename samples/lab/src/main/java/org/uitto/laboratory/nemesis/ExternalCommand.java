package org.uitto.laboratory.nemesis;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs system programs and waits for them. */
final class ExternalCommand {
    private ExternalCommand() {}

    /**
     * Runs {@code command}, and returns its output.
     *
     * @throws UnsupportedFaultException with the program's output, if it is missing or fails
     */
    static String run(String... command) throws UnsupportedFaultException {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            int exitCode = process.waitFor();
            if (exitCode != 0) {
                throw new UnsupportedFaultException("\"" + String.join(" ", command) + "\" failed"
                        + (output.isEmpty() ? " with exit code " + exitCode : ": " + output.replace('\n', ' ')));
            }
            return output;
        } catch (IOException _) {
            throw new UnsupportedFaultException("\"" + command[0] + "\" can't be run: is it installed?");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new UnsupportedFaultException("interrupted while \"" + command[0] + "\" ran");
        }
    }

    /**
     * Runs {@code command}, which is known to have worked during preparation, and returns its output.
     *
     * @throws IllegalStateException with the program's output, if it fails
     */
    static String mustRun(String... command) {
        try {
            return run(command);
        } catch (UnsupportedFaultException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /** Runs a cleanup command, ignoring failure. */
    static void tryToRun(String... command) {
        try {
            run(command);
        } catch (UnsupportedFaultException _) {
            // There was nothing to clean up.
        }
    }

    /**
     * Compiles a C source file of this package.
     *
     * @param source its resource name
     * @param options compiler options, placed after the source
     * @return the binary, in {@code folder}
     */
    static Path compile(String source, Path folder, String... options) throws UnsupportedFaultException {
        Path binary = folder.resolve(source.replace(".c", ".bin"));
        Path copy = folder.resolve(source);
        try (InputStream text = ExternalCommand.class.getResourceAsStream(source)) {
            Files.copy(Objects.requireNonNull(text, source + " is missing in the jar"), copy);
        } catch (IOException e) {
            throw new UnsupportedFaultException("cannot write to the directory " + folder + ": " + e.getMessage());
        }
        try {
            List<String> command = new ArrayList<>(List.of("cc", "-O2", "-o", binary.toString(), copy.toString()));
            command.addAll(List.of(options));
            run(command.toArray(String[]::new));
        } catch (UnsupportedFaultException e) {
            throw new UnsupportedFaultException("no working C compiler (package gcc): " + e.getMessage());
        }
        return binary;
    }
}
