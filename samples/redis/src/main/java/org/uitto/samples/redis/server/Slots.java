package org.uitto.samples.redis.server;

import java.util.List;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.SortCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.replica.ReplicatedRedis;

/**
 * Maps keys to Redis Cluster hash slots, and equal ranges of slots to the store's groups. Stored data depends on this
 * mapping.
 *
 * @param groups the number of groups
 */
public record Slots(int groups) {
    static final int COUNT = 16_384;

    /** The slot of a command without keys. */
    static final int NONE = -1;

    /** Returns the slot of a key, or of its hash tag if it has a non-empty one. */
    public static int of(Bytes key) {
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
     * Returns the slot of a command's first key.
     *
     * @throws RedisError if the command may need keys of several groups
     */
    int of(Command command, List<Bytes> arguments) {
        List<Bytes> keys = command.keys(arguments);
        int slot = keys.isEmpty() ? NONE : of(keys.getFirst());
        if (groups > 1) {
            for (int i = 1; i < keys.size(); i++) {
                slot = common(slot, of(keys.get(i)));
            }
            SortCommands.checkNamesAllKeys(command, arguments);
        }
        return slot;
    }

    /**
     * Returns the common slot of two keys or commands. As in Redis, different slots are rejected even if they belong to
     * one group; otherwise a program would work or fail depending on how its keys hash.
     *
     * @throws RedisError if there are several groups and the slots differ
     */
    int common(int one, int other) {
        if (groups > 1 && one != other && one != NONE && other != NONE) {
            throw new RedisError("CROSSSLOT Keys in request don't hash to the same slot");
        }
        return one == NONE ? other : one;
    }

    /** Returns the 0-based group of a slot; commands without keys go to group 0. */
    public int groupOf(int slot) {
        return slot == NONE ? 0 : slot * groups / COUNT;
    }

    public int first(int group) {
        return (group * COUNT + groups - 1) / groups;
    }

    public int last(int group) {
        return first(group + 1) - 1;
    }

    /** Returns the group name that operators see. */
    public static String nameOf(int group) {
        return group == 0 ? ReplicatedRedis.NAME : ReplicatedRedis.NAME + "-" + (group + 1);
    }
}
