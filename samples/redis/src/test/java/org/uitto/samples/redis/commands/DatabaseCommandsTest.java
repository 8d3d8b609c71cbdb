package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.types.Keyspace;

class DatabaseCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    @Test
    void keepsTheKeysOfEachDatabaseApart() {
        redis.lines("SET colour blue");
        redis.lines("SELECT 15");
        redis.lines("MSET colour red size 3");

        assertEquals("2", redis.lines("DBSIZE"));
        assertEquals("red", redis.lines("GET colour"));
        redis.lines("FLUSHDB");
        assertEquals("", redis.lines("KEYS *"));
        assertEquals("ERR DB index is out of range", redis.lines("SELECT 16"));
        redis.lines("SELECT 0");
        assertEquals("blue", redis.lines("GET colour"));
    }

    @Test
    void movesAndCopiesKeysWithTheirExpiry() {
        redis.lines("SET lock mine PX 500");

        assertEquals("1", redis.lines("COPY lock lock DB 2"));
        assertEquals("1", redis.lines("MOVE lock 1"));
        assertEquals("0", redis.lines("EXISTS lock"));
        redis.lines("SELECT 1");
        assertEquals("500", redis.lines("PTTL lock"));
        assertEquals("ERR source and destination objects are the same", redis.lines("MOVE lock 1"));
        redis.advance(500).run(InternalCommands.EXPIRE);
        assertTrue(redis.state().isEmpty());
    }

    @Test
    void aBlockedClientWaitsInItsOwnDatabase() {
        CommandRunner.Client worker = redis.client().ask("BLPOP", "jobs", "0");
        redis.lines("SELECT 1");
        redis.lines("RPUSH jobs this");
        assertEquals(Optional.empty(), worker.reply());

        redis.lines("SWAPDB 0 1");

        assertEquals("jobs\nthis", CommandRunner.show(worker.reply().orElseThrow()));
    }

    @Test
    void aSnapshotHasAllDatabases() {
        redis.lines("SELECT 3");
        redis.lines("SET colour blue EX 10");
        Output output = new Output(64, -1);
        redis.state().write(output);

        Keyspace read = Keyspace.read(new Input(output.toBytes()));

        assertEquals(redis.state(), read);
        assertEquals(redis.state().bytes(), read.bytes());
        assertEquals(redis.state().nextDeadlineMillis(), read.nextDeadlineMillis());
    }
}
