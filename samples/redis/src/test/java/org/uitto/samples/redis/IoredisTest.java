package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.Ioredis;

/** The ioredis client from npm against an embedded node. */
@Timeout(120)
@Tag("thorough")
class IoredisTest {

    @Test
    void runsTheCommonClientOperations(@TempDir Path folder) throws Exception {
        try (EmbeddedRedis redis = EmbeddedRedis.start(folder)) {
            Process client = Ioredis.start(
                    IoredisTest.class,
                    "client.js",
                    List.of(String.valueOf(redis.uri().getPort())));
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
