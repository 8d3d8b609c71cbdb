package org.uitto.laboratory.nemesis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A preloaded library that intercepts each node's fsync calls, controlled by a file. */
final class FsyncInterceptor {
    private final Path library;
    private final Path folder;

    private FsyncInterceptor(Path library, Path folder) {
        this.library = library;
        this.folder = folder;
    }

    /**
     * Compiles the library.
     *
     * @param folder the output directory
     * @throws UnsupportedFaultException if it cannot be compiled
     */
    static FsyncInterceptor compile(Path folder) throws UnsupportedFaultException {
        return new FsyncInterceptor(
                ExternalCommand.compile("sync-faults.c", folder, "-shared", "-fPIC", "-ldl"), folder);
    }

    /** Returns the environment variables for the process of {@code node}. */
    Map<String, String> environment(String node) {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "UITTO_SYNC_FAULTS",
                control(node).toString());
    }

    void fail(String node) {
        write(node, "fail");
    }

    void delay(String node, Duration delay) {
        write(node, "delay " + delay.toMillis());
    }

    void heal(String node) {
        try {
            Files.deleteIfExists(control(node));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot clear the fsync fault of node " + node, e);
        }
    }

    private Path control(String node) {
        return folder.resolve("sync-" + node);
    }

    private void write(String node, String instruction) {
        try {
            Files.writeString(control(node), instruction);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot inject an fsync fault into node " + node, e);
        }
    }
}
