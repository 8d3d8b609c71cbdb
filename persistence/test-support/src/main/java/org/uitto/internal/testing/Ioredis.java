package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs Node.js scripts that use the ioredis client from npm. */
public final class Ioredis {
    private Ioredis() {}

    /** Starts a script from the resources of {@code test}. Skips the test if ioredis is not installed. */
    public static Process start(Class<?> test, String script, List<String> arguments) throws Exception {
        assumeTrue(isInstalled(), "Needs Node.js, and npm's package ioredis in a folder that NODE_PATH names");
        List<String> command = new ArrayList<>(List.of("node"));
        command.add(Path.of(Objects.requireNonNull(test.getResource(script)).toURI())
                .toString());
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static boolean isInstalled() throws InterruptedException {
        try {
            return new ProcessBuilder("node", "-e", "require('ioredis')")
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException _) {
            return false; // Node.js is not installed.
        }
    }
}
