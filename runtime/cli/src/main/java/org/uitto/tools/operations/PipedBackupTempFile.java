package org.uitto.tools.operations;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.terminal.StandardOutput;

/**
 * Passes a backup to or from a pipe through a temporary file in a private folder. A pipe can't be rewound, but a backup starts a group again
 * if its source fails, and a restore checks every byte before it writes any.
 */
final class PipedBackupTempFile implements AutoCloseable {
    private static final Set<String> STANDARD_STREAMS = Set.of("-", "/dev/stdin", "/dev/stdout");

    private final Path pipe;
    private final Path folder;
    private final PrintStream standardOutput = System.out;
    private final Thread cleanup = new Thread(this::delete, "uitto-backup-cleanup");

    private PipedBackupTempFile(Path pipe, Path folder) {
        this.pipe = pipe;
        this.folder = folder;
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    /** Returns whether {@code name} is standard input or output, a named pipe, or a shell's process substitution. */
    static boolean isPipe(Path name) {
        return isStandardStream(name) || StandardOutput.isPipe(name);
    }

    static boolean isStandardStream(Path name) {
        return STANDARD_STREAMS.contains(name.toString());
    }

    /**
     * Creates the temporary folder for {@code pipe}.
     *
     * @throws SettingsRefused if it can't be created
     */
    static PipedBackupTempFile open(Path pipe) {
        String named = System.getenv().getOrDefault("TMPDIR", "");
        Path parent = Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
        try {
            return new PipedBackupTempFile(pipe, Files.createTempDirectory(parent, "uitto-backup-"));
        } catch (IOException _) {
            throw new SettingsRefused("A backup passes through a temporary file on its way to or from a pipe, and none"
                    + " can be created in " + parent + ". Set TMPDIR to a writable folder with enough free space.");
        }
    }

    /** Redirects anything else that this process prints to standard error until {@link #close}, so that it can't corrupt the backup. */
    void reserveStandardOutput() {
        System.setOut(System.err);
    }

    /** Returns the temporary file. */
    Path file() {
        return folder.resolve("backup");
    }

    /** Copies the temporary file to the pipe. */
    void send() throws IOException {
        if (isStandardStream(pipe)) {
            Files.copy(file(), standardOutput);
            if (standardOutput.checkError()) {
                throw new IOException("standard output did not accept the whole backup");
            }
        } else {
            try (OutputStream output = Files.newOutputStream(pipe, StandardOpenOption.WRITE)) {
                Files.copy(file(), output);
            }
        }
    }

    /** Copies the pipe to the temporary file. */
    void receive() throws IOException {
        if (isStandardStream(pipe)) {
            Files.copy(System.in, file());
        } else {
            try (InputStream input = Files.newInputStream(pipe)) {
                Files.copy(input, file());
            }
        }
    }

    private void delete() {
        try {
            Files.deleteIfExists(folder.resolve(file().getFileName() + ".part"));
            Files.deleteIfExists(file());
            Files.deleteIfExists(folder);
        } catch (IOException _) {
            System.err.println("The temporary copy of the backup could not be deleted. Delete " + folder + ".");
        }
    }

    @Override
    public void close() {
        System.setOut(standardOutput);
        delete();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException _) {
            // The process is exiting, and the hook is running.
        }
    }
}
