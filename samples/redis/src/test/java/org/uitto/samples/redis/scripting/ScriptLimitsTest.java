package org.uitto.samples.redis.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.samples.redis.CountingBlockContext;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import scala.concurrent.BlockContext;

/** A script that exceeds a limit fails without an effect, whichever way it spends the resource. */
@Timeout(300)
class ScriptLimitsTest {
    private static final ScriptLimits SHORT = new ScriptLimits(Duration.ofMillis(30), 1 << 30);
    private static final ScriptLimits SMALL = new ScriptLimits(Duration.ofSeconds(60), 1 << 20);

    private static void assertIsUndone(ScriptLimits limits, String script, String reason) {
        ScriptRunner redis = new ScriptRunner(limits);

        String reply = redis.eval("redis.call('set', 'written', 1) redis.call('publish', 'news', 1) " + script);

        assertTrue(reply.startsWith("-ERR") && reply.contains(reason), reply);
        assertEquals(":0", redis.run("DBSIZE"));
        assertEquals(0, redis.state().backlog().count());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(function() while true do end end) end",
                "while true do xpcall(function() while true do end end, function() while true do end end) end",
                "while true do coroutine.resume(coroutine.create(function() while true do end end)) end",
                "local function f() return f() end f()",
                "while true do redis.pcall('get', 'k') end",
                "string.find(('a'):rep(100), ('.-'):rep(30) .. 'b')",
                "string.find(('a'):rep(1e6), ('a'):rep(5e5) .. 'b', 1, true)",
                "table.insert({}, -2^31, 1)",
                "local t = {} t[1], t[2] = t, t return t",
                "redis.call('set', ('a'):rep(2e5), 1) redis.pcall('keys', '*' .. ('a'):rep(1e5) .. 'b')",
                "local t = {} t.a, t.b, t.c, t.d = t, t, t, t cmsgpack.pack(t)"
            })
    void endsAtTheTimeLimit(String script) {
        assertIsUndone(SHORT, script, "exceeded the time limit");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "string.rep('ab', 2^31)",
                "pcall(string.rep, 'a', 1e9)",
                "local s = 'a' while true do s = s .. s end",
                "local t = {} while true do t[#t + 1] = 0.5 end",
                "local t = {} for i = 1, 1e9 do rawset(t, -i, true) end",
                "local t while true do t = {t} end",
                "local f while true do local g = f f = function() return g end end",
                "local s = ('a'):rep(1e5) for i = 1, 1e9 do KEYS[i] = s:gsub('^a', 'b') end",
                "local s = ('a'):rep(1e5) for i = 1, 1e9 do ARGV[i] = (s .. i):gmatch('.') end",
                "local t = {} for i = 1, 1e9 do t[i] = coroutine.wrap(function(s) coroutine.yield() end) t[i](('a'):rep(1e4)) end",
                "local s = ('a'):rep(1e4) s:gsub('.', s)",
                "local s = ('a'):rep(1e5) table.concat({s, s, s, s, s, s, s, s, s, s, s, s, s})",
                "cjson.decode('[' .. ('{},'):rep(5e4) .. '1]')",
                "local t = {1} for i = 1, 40 do t = {t, t} end cjson.encode(t)",
                "local t = {1} for i = 1, 40 do t = {t, t} end return t",
                "for i = 1, 1e9 do redis.call('setrange', i, 1e5, 'a') end",
                "while true do redis.call('incr', 'counter') end"
            })
    void endsAtTheMemoryLimit(String script) {
        assertIsUndone(SMALL, script, "exceeded the memory limit");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local function f() return 1 + f() end f()",
                "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) return t[1]",
                "local function f() string.gsub('a', '.', f) end f()",
                "local function f() coroutine.wrap(f)() end f()"
            })
    void endsAtTheRecursionLimit(String script) {
        assertIsUndone(ScriptRunner.GENEROUS, script, "stack overflow");
    }

    @Test
    void refusesDeeplyNestedSource() {
        assertIsUndone(
                ScriptRunner.GENEROUS,
                "return " + "(".repeat(10_000) + "1" + ")".repeat(10_000),
                "Error compiling script");
    }

    @Test
    void garbageDoesNotCountAsMemory() {
        assertEquals(
                ":100003",
                new ScriptRunner(SMALL).eval("local s for i = 1, 200 do s = {('a'):rep(1e5) .. i} end return #s[1]"));
    }

    @Test
    void aBatchOfEndlessScriptsIsCutShort() {
        ScriptRunner redis = new ScriptRunner(SHORT);

        List<String> replies = redis.runBatch(Collections.nCopies(1000, List.of("EVAL", "while true do end", "0")));

        assertEquals(
                992, replies.stream().filter(reply -> reply.startsWith("-BUSY")).count());
        assertEquals(":1", redis.eval("return 1"));
    }

    @Test
    void aTransactionWhoseScriptsTakeTooLongHasNoEffect() {
        ExecutionContext batch = new ScriptRunner(SHORT).newBatch();
        batch.timer().addScriptNanos(Duration.ofMillis(2990).toNanos());

        Reply reply = batch.runAll(List.of(
                List.of(Bytes.of("SET"), Bytes.of("key"), Bytes.of(1)), eval("while true do end"), eval("return 1")));

        assertTrue(reply instanceof Reply.Error error && error.text().matches("EXECABORT .* BUSY .*"), reply::toString);
        assertEquals(List.of(), batch.changes());
        assertTrue(batch.state().isEmpty());
    }

    private static List<Bytes> eval(String script) {
        return List.of(Bytes.of("EVAL"), Bytes.of(script), Bytes.of(0));
    }

    @Test
    void aSlowBatchReleasesTheEventLoopOnce() {
        CountingBlockContext loop = new CountingBlockContext();
        ExecutionContext batch = new ScriptRunner(SHORT).newBatch();

        BlockContext.withBlockContext(loop, () -> batch.runAll(Collections.nCopies(2, eval("while true do end"))));

        assertEquals(1, loop.releases());
    }

    @Test
    void aKilledScriptHasNoEffect() throws Exception {
        ScriptRunner redis = new ScriptRunner(ScriptRunner.GENEROUS);
        assertFalse(redis.running().kill());
        CompletableFuture<String> reply = CompletableFuture.supplyAsync(
                () -> redis.eval("redis.call('set', 'k', 1) while true do pcall(type, 1) end"),
                task -> new Thread(task).start());

        await().pollInterval(Duration.ofMillis(1)).until(() -> redis.running().elapsedMillis() >= 0);
        assertTrue(redis.running().kill());

        assertTrue(reply.get().contains("Script killed by user with SCRIPT KILL"), reply.get());
        assertEquals(":0", redis.run("DBSIZE"));
        assertEquals(-1, redis.running().elapsedMillis());
    }
}
