package org.uitto.tools.terminal;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.uitto.internal.testing.Programs;

/** A pseudo-terminal, provided by the {@code script} program. */
public final class PseudoTerminal {
    private static final Path RECORDER = Path.of("/usr/bin/script");

    /** The prefix of a command for {@link #running} that starts this process's Java with its class path. */
    public static final String JAVA = "\"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp \"$CLASSES\" ";

    private PseudoTerminal() {}

    /** Returns a process that runs the shell command {@code command} in {@code folder} on a pseudo-terminal. */
    public static ProcessBuilder running(String command, Path folder) {
        Programs.assumeLinuxWith(RECORDER.toString());
        ProcessBuilder builder = new ProcessBuilder(RECORDER.toString(), "-qec", command, "/dev/null")
                .directory(folder.toFile())
                .redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.put(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
        environment.put(
                "CLASSES",
                Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toAbsolutePath().toString())
                        .collect(Collectors.joining(File.pathSeparator)));
        environment.put("TERM", "xterm");
        environment.remove("NO_COLOR");
        return builder;
    }
}
