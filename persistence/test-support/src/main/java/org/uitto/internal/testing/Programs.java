package org.uitto.internal.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** Skips a test, with the reason, on a machine that lacks the programs that it runs. */
public final class Programs {
    private Programs() {}

    /** Returns whether {@code program} is on the PATH, or is the absolute path of a program. */
    public static boolean isInstalled(String program) {
        return Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder).resolve(program)));
    }

    /** Skips the test unless each program {@linkplain #isInstalled is installed}. */
    public static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(isInstalled(program), "Needs the program " + program);
        }
    }

    /** Like {@link #assumeInstalled}, for programs that have other options or effects on other systems. */
    public static void assumeLinuxWith(String... programs) {
        assumeTrue(OS.LINUX.isCurrentOs(), "Needs Linux");
        assumeInstalled(programs);
    }

    /** Skips the test without OpenSSL 3 or later. Earlier versions and LibreSSL lack some of its options. */
    public static void assumeOpenSsl() throws IOException {
        assumeInstalled("sh", "openssl");
        Process process = new ProcessBuilder("openssl", "version").start();
        String version = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assumeTrue(version.matches("OpenSSL [3-9].*"), "Needs OpenSSL 3 or later, not " + version);
    }
}
