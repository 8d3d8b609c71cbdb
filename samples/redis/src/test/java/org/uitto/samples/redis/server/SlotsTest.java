package org.uitto.samples.redis.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;

class SlotsTest {
    private static int slotOf(int groups, String command) {
        List<Bytes> arguments = Arrays.stream(command.split(" ")).map(Bytes::of).toList();
        return new Slots(groups).of(CommandTable.ofKeyspace().of(arguments), arguments);
    }

    @Test
    void hashesKeysAsRedisDoes() {
        assertEquals(12_182, Slots.of(Bytes.of("foo")));
        assertEquals(12_739, Slots.of(Bytes.of("123456789")));
        assertEquals(Slots.of(Bytes.of("user")), Slots.of(Bytes.of("a{user}b{c}")));
    }

    @Test
    void groupsPartitionTheSlotsIntoContiguousRanges() {
        for (int groups = 1; groups <= 64; groups++) {
            Slots slots = new Slots(groups);
            int next = 0;
            for (int group = 0; group < groups; group++) {
                assertEquals(next, slots.first(group));
                assertEquals(group, slots.groupOf(slots.first(group)));
                assertEquals(group, slots.groupOf(slots.last(group)));
                next = slots.last(group) + 1;
            }
            assertEquals(Slots.COUNT, next);
        }
    }

    @Test
    void slotRangesAndGroupNamesAreStable() {
        assertEquals(
                List.of(5461, 10_922, 16_383),
                List.of(0, 1, 2).stream().map(new Slots(3)::last).toList());
        assertEquals(List.of("redis", "redis-2"), List.of(Slots.nameOf(0), Slots.nameOf(1)));
    }

    @ParameterizedTest
    @CsvSource({
        "MSET foo 1 bar 2, CROSSSLOT",
        "ZUNIONSTORE foo 1 bar, CROSSSLOT",
        "SORT foo STORE bar, CROSSSLOT",
        "XREAD STREAMS foo bar 0 0, CROSSSLOT",
        "SORT foo BY weight*, ERR BY option",
        "SORT_RO foo LIMIT 0 1 get name*, ERR GET option"
    })
    void rejectsCrossSlotCommandsOnlyWithSeveralGroups(String command, String refusal) {
        RedisError error = assertThrows(RedisError.class, () -> slotOf(2, command));

        assertEquals(refusal, String.valueOf(error.getMessage()).substring(0, refusal.length()));
        assertEquals(12_182, slotOf(1, command));
    }

    @ParameterizedTest
    @CsvSource({"MSET foo 1 {foo}x 2, 12182", "SORT foo BY nosort GET #, 12182", "DBSIZE, -1"})
    void aCommandHasTheSlotOfItsKeys(String command, int slot) {
        assertEquals(slot, slotOf(2, command));
    }
}
