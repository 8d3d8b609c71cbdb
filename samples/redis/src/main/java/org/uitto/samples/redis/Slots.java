package org.uitto.samples.redis;

import java.util.List;

/**
 * Where keys are: each in one of the slots of a Redis Cluster, and those in equal runs in the groups of the store. Stored data depend on
 * it.
 *
 * @param groups how many there are
 */
record Slots(int groups) {
    static final int COUNT = 16_384;

    /** The slot of what has no key. */
    static final int NONE = -1;

    /** The slot of a key: of what is in its first pair of braces, if that is not empty. */
    static int of(Bytes key) {
        int start = 0;
        int end = key.length();
        for (int open = 0; open < key.length(); open++) {
            if (key.at(open) == '{') {
                for (int close = open + 1; close < key.length(); close++) {
                    if (key.at(close) == '}') {
                        start = close == open + 1 ? 0 : open + 1;
                        end = close == open + 1 ? key.length() : close;
                        break;
                    }
                }
                break;
            }
        }
        int crc = 0;
        for (int i = start; i < end; i++) {
            crc ^= key.at(i) << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
            }
            crc &= 0xffff;
        }
        return crc % COUNT;
    }

    /**
     * The slot of a command: that of its first key.
     *
     * @throws RedisError if it may need keys of several groups
     */
    int of(Command command, List<Bytes> arguments) {
        List<Bytes> keys = command.keys(arguments);
        int slot = keys.isEmpty() ? NONE : of(keys.get(0));
        if (groups > 1) {
            for (int i = 1; i < keys.size(); i++) {
                slot = together(slot, of(keys.get(i)));
            }
            SortCommands.checkNamesAllKeys(command, arguments);
        }
        return slot;
    }

    /**
     * The slot of two things that are done at once. As in Redis two slots are refused also where one group happens to have both: else a
     * program would work or not by the chance of its keys.
     *
     * @throws RedisError if there are several groups, and the two have different slots
     */
    int together(int one, int other) {
        if (groups > 1 && one != other && one != NONE && other != NONE) {
            throw new RedisError("CROSSSLOT Keys in request don't hash to the same slot");
        }
        return one == NONE ? other : one;
    }

    /** The group that has a slot, from 0; the first has what has no key. */
    int groupOf(int slot) {
        return slot == NONE ? 0 : slot * groups / COUNT;
    }

    int first(int group) {
        return (group * COUNT + groups - 1) / groups;
    }

    int last(int group) {
        return first(group + 1) - 1;
    }

    /** What operators call a group. */
    static String nameOf(int group) {
        return group == 0 ? ReplicatedRedis.NAME : ReplicatedRedis.NAME + "-" + (group + 1);
    }
}
