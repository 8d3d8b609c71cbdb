package org.uitto.samples.redis.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Bytes;

class KeyspaceTest {
    private static final int COUNT = 1000;

    /** @param taken the heap bytes used by the objects that each command adds */
    @ParameterizedTest
    @CsvSource({
        "SET %d 1, 184",
        "SET %d 1 PX 1000, 240",
        "RPUSH k %d, 88",
        "SADD k %d, 80",
        "HSET k %d 1, 152",
        "ZADD k 1 %d, 152",
        "XADD k * %d 1, 204"
    })
    void countsAtLeastAQuarterOfTheMemoryOfSmallValues(String command, long taken) {
        ExecutionContext context = new ExecutionContext(CommandTable.ofKeyspace(), Keyspace.EMPTY, 1, 1);
        for (int i = 0; i < COUNT; i++) {
            context.run(Arrays.stream(command.formatted(i).split(" "))
                    .map(Bytes::of)
                    .toList());
        }

        long counted = context.state().bytes() / COUNT;

        assertTrue(counted * 4 >= taken, () -> counted + " for " + taken);
    }

    @Test
    void aSnapshotRevealsThatMessagesAreMissing() {
        PubSubBacklog backlog = PubSubBacklog.EMPTY;
        for (int i = 0; i < 10_001; i++) {
            backlog = backlog.plus(new PubSubBacklog.Message(Bytes.EMPTY, Bytes.of(i)), false);
        }
        Output output = new Output(64, -1);
        backlog.write(output);

        PubSubBacklog installed = PubSubBacklog.read(new Input(output.toBytes()));

        assertEquals(backlog, installed);
        assertEquals(10_000, installed.after(1).orElseThrow().size());
        assertEquals(Optional.empty(), installed.after(0));
    }
}
