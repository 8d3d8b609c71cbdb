package org.uitto.samples.redis.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.types.ScriptCache;

class ScriptCommandsTest {
    private static final String ONE = "return 1";
    private static final String ONE_DIGEST = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    private static final String WRITE = "return redis.call('set', 'k', 'v')";

    private final ScriptRunner redis = new ScriptRunner(ScriptRunner.GENEROUS);

    private static void assertStarts(String start, String reply) {
        assertTrue(reply.startsWith(start), reply);
    }

    @Test
    void passesKeysAndArguments() {
        assertEquals("*3 $1 a $1 b :2", redis.run("EVAL", "return {KEYS[1], ARGV[1], #ARGV}", "1", "a", "b", "c"));
        assertStarts("-ERR Number of keys can't be greater", redis.run("EVAL", ONE, "1"));
        assertStarts("-ERR Number of keys can't be negative", redis.run("EVAL", ONE, "-1"));
        assertStarts("-ERR value is not an integer", redis.run("EVAL", ONE, "x"));
    }

    @Test
    void replicatesTheEffectsOfARandomScript() {
        assertEquals(":45", redis.eval("""
                for i = 1, 50 do redis.call('sadd', 'set', i .. ':' .. math.random()) end
                for i = 1, 5 do redis.call('xadd', 'log', '*', 'taken', redis.call('spop', 'set')) end
                return redis.call('scard', 'set')
                """));
    }

    @Test
    void anErrorKeepsEarlierWrites() {
        assertEquals(
                "-ERR user_script:2: late, on @user_script:2.",
                redis.eval("redis.call('set', 'k', 'v')\nerror('late')"));
        assertEquals("$1 v", redis.run("GET", "k"));
    }

    @Test
    void reportsTheLineOfASyntaxError() {
        assertStarts(
                "-ERR Error compiling script (new function): user_script:2: ", redis.eval("local a = 1\nreturn +"));
        assertStarts("-ERR Error compiling script", redis.eval("return 1e+"));
        assertStarts("-ERR Error compiling script", redis.eval("\033Lua"));
    }

    @Test
    void aSelectedDatabaseEndsWithTheScript() {
        List<String> replies =
                redis.runBatch(List.of(List.of("EVAL", "redis.call('select', 1) " + WRITE, "0"), List.of("DBSIZE")));

        assertEquals(List.of("+OK", ":0"), replies);
        assertEquals("$1 v", redis.eval("redis.call('select', 1) return redis.call('get', 'k')"));
    }

    @Test
    void readOnlyScriptsCannotWrite() {
        assertEquals(":1", redis.run("EVAL_RO", ONE, "0"));
        assertEquals(":1", redis.run("EVALSHA_RO", ONE_DIGEST, "0"));
        assertStarts("-ERR Write commands are not allowed", redis.run("EVAL_RO", WRITE, "0"));
        assertStarts("-ERR Write commands are not allowed", redis.eval("#!lua flags=no-writes\n" + WRITE));
        assertStarts("-ERR Can not execute a script with write flag", redis.run("EVAL_RO", "#!lua\n" + ONE, "0"));
        assertStarts("-ERR Unexpected flag in script shebang: x", redis.eval("#!lua flags=x\n" + ONE));
    }

    @Test
    void aFullStoreRefusesTheFirstWrite() {
        redis.isFull = true;

        assertStarts("-OOM", redis.eval(WRITE));
        assertStarts("-OOM", redis.eval("#!lua\n" + ONE));
        assertEquals("+OK", redis.eval("redis.call('del', 'k') " + WRITE));
        assertEquals("+OK", redis.eval("#!lua flags=allow-oom\n" + WRITE));
    }

    @Test
    void repliesWithTheTypesOfResp3() {
        redis.isResp3 = true;

        assertEquals("*2 :1 _", redis.eval("return {true, false}"));
        assertEquals(
                "*5 #t ,0.5 %1 $1 a :1 (12 =6 md :hi",
                redis.eval("redis.setresp(3) return {true, {double = 0.5}, {map = {a = 1}}, {big_number = '12'},"
                        + " {verbatim_string = {format = 'md', string = 'hi'}}}"));
    }

    @Test
    void nothingPassesFromOneScriptToTheNext() {
        redis.eval("cjson.encode_number_precision(2) redis.setresp(3) KEYS[1] = 'left'");

        assertEquals(
                "*3 $5 0.125 $5 false :0",
                redis.eval("return {cjson.encode(0.125), tostring(redis.call('get', 'k')), #KEYS}"));
    }

    @Test
    void cachesScriptsUntilTheyAreFlushed() {
        assertStarts("-NOSCRIPT", redis.run("EVALSHA", ONE_DIGEST, "0"));
        assertEquals("$40 " + ONE_DIGEST, redis.run("SCRIPT", "LOAD", ONE));
        redis.run("FLUSHALL");

        assertEquals(":1", redis.run("EVALSHA", ONE_DIGEST.toUpperCase(Locale.ROOT), "0"));
        assertEquals("*2 :1 :0", redis.run("SCRIPT", "EXISTS", ONE_DIGEST, "other"));

        assertEquals("+OK", redis.run("SCRIPT", "FLUSH", "ASYNC"));
        assertStarts("-NOSCRIPT", redis.run("EVALSHA", ONE_DIGEST, "0"));
    }

    @Test
    void generatedScriptsEvictOnlyEachOther() {
        redis.run("SCRIPT", "LOAD", ONE);
        ScriptCache cache = redis.state().scripts();

        for (int i = 0; i < 600; i++) {
            cache = cache.plusEvaluated(Bytes.of("return -" + i));
        }

        assertEquals(501, cache.size());
        assertEquals(Bytes.of(ONE), cache.source(Bytes.of(ONE_DIGEST)));
        assertEquals(cache, ScriptCache.read(cache.write().orElseThrow()));
    }

    @Test
    void snapshotsHoldScriptsOnlyFromVersion3On() {
        redis.isVersion3 = false;
        redis.eval(ONE);
        assertEquals(":1", redis.run("EVALSHA", ONE_DIGEST, "0"));
        assertEquals(Optional.empty(), redis.state().scripts().write());

        redis.isVersion3 = true;
        redis.eval(ONE);

        assertEquals(
                Bytes.of(ONE),
                ScriptCache.read(redis.state().scripts().write().orElseThrow()).source(Bytes.of(ONE_DIGEST)));
    }
}
