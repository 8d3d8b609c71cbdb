package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The ioredis client from npm against an embedded node. */
@Timeout(120)
@Tag("thorough")
class IoredisTest {
    /** Starts a script from this class's resources. Skips the test if ioredis is not installed. */
    static Process start(String script, List<String> arguments) throws Exception {
        assumeTrue(isInstalled(), "Needs Node.js, and npm's package ioredis in a folder that NODE_PATH names");
        List<String> command = new ArrayList<>(List.of("node"));
        command.add(Path.of(Objects.requireNonNull(IoredisTest.class.getResource(script))
                        .toURI())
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
        } catch (IOException e) {
            return false; // Node.js is not installed.
        }
    }

    @Test
    void runsTheCommonClientOperations(@TempDir Path folder) throws Exception {
        try (EmbeddedRedis redis = EmbeddedRedis.start(folder)) {
            Process client =
                    start("client.js", List.of(String.valueOf(redis.uri().getPort())));
            assertEquals("""
                    set: "OK"
                    again: null
                    get: "blue"
                    pipeline: [[null,1],[null,2],[null,null]]
                    multi: [[null,1],[null,{"a":"apple"}]]
                    buffer: {"type":"Buffer","data":[98,108,117,101]}
                    job: [["jobs",[["1-1",["do","this"]]]]]
                    acknowledged: 1
                    pending: [0,null,null,null]
                    received: ["news","good"]
                    scan: ["colour","count","fruit","jobs"]
                    """, new String(client.getInputStream().readAllBytes(), UTF_8));
        }
    }
}
