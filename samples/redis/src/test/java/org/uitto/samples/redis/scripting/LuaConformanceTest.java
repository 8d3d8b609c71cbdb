package org.uitto.samples.redis.scripting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Resources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The language and its libraries, against replies that were recorded from Redis. */
class LuaConformanceTest {
    @Test
    void repliesAsRedisDoes() throws IOException {
        List<String> lines =
                Resources.readLines(Resources.getResource(getClass(), "replies-of-redis.txt"), UTF_8).stream()
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
        ScriptRunner redis = new ScriptRunner(ScriptRunner.GENEROUS);

        List<String> differences = new ArrayList<>();
        for (int i = 0; i < lines.size(); i += 2) {
            redis.run("FLUSHALL");
            String reply = redis.eval(lines.get(i));
            if (!reply.equals(lines.get(i + 1))) {
                differences.add(lines.get(i) + "\n  Redis: " + lines.get(i + 1) + "\n  Uitto: " + reply);
            }
        }

        assertTrue(lines.size() > 200);
        assertEquals("", String.join("\n", differences));
    }

    @Test
    void compilesLongLiterals() {
        String text = "a\\n".repeat(50_000);

        assertEquals(
                ":250000", new ScriptRunner(ScriptRunner.GENEROUS).eval("return #'" + text + "' + #[[" + text + "]]"));
    }
}
