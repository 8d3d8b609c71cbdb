package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.RankRange;
import org.uitto.samples.redis.types.RedisList;

/** The list commands that push, find, read and remove items. */
final class ListCommands {
    private ListCommands() {}

    static void addTo(CommandTable all) {
        for (boolean isAtEnd : new boolean[] {false, true}) {
            String name = isAtEnd ? "rpush" : "lpush";
            all.add(name, -3, "write denyoom fast", call -> push(call, isAtEnd));
            all.add(
                    name + "x",
                    -3,
                    "write denyoom fast",
                    call -> items(call).size() == 0 ? Reply.ZERO : push(call, isAtEnd));
        }
        all.add("llen", 2, "readonly fast", call -> Reply.of(items(call).size()));
        all.add("lrange", 4, "readonly", call -> {
            RankRange range = range(call);
            return Reply.bulks(items(call).range(range, false));
        });
        all.add("ltrim", 4, "write", call -> {
            RankRange range = range(call);
            put(call, call.arg(1), items(call), items(call).trim(range.size() == 0 ? new RankRange(0, 0) : range));
            return Reply.OK;
        });
        all.add("lindex", 3, "readonly", call -> {
            int index = index(call);
            return index < 0 ? Reply.NULL : Reply.of(items(call).all().get(index));
        });
        all.add("lset", 4, "write denyoom", ListCommands::set);
        all.add("linsert", 5, "write denyoom", ListCommands::insert);
        all.add("lrem", 4, "write", ListCommands::remove);
        all.add("lpos", -3, "readonly", ListCommands::find);
        ListPopCommands.addTo(all);
    }

    private static RedisList items(CommandInvocation call) {
        RedisList items = call.get(call.arg(1), RedisList.class);
        return items == null ? RedisList.NONE : items;
    }

    /** Stores the modified list, or removes the key if the list is empty. */
    static void put(CommandInvocation call, Bytes key, RedisList before, RedisList after) {
        if (after.size() == 0) {
            call.remove(key);
        } else if (after.size() != before.size()) {
            call.put(key, after);
        }
    }

    private static Reply push(CommandInvocation call, boolean isAtEnd) {
        RedisList items = items(call);
        for (Bytes item : call.args().subList(2, call.count())) {
            items = items.plus(isAtEnd, item);
        }
        call.put(call.arg(1), items);
        return Reply.of(items.size());
    }

    private static RankRange range(CommandInvocation call) {
        long start = call.integer(2); // Parse errors take precedence over type errors.
        long end = call.integer(3);
        return RankRange.ofRanks(start, end, items(call).size());
    }

    /** Returns the index given by the second argument; -1 if it is out of range. */
    private static int index(CommandInvocation call) {
        int size = items(call).size();
        if (size == 0) {
            return -1;
        }
        long index = call.integer(2) < 0 ? call.integer(2) + size : call.integer(2);
        return index < 0 || index >= size ? -1 : (int) index;
    }

    private static Reply set(CommandInvocation call) {
        RedisList items = items(call);
        if (items.size() == 0) {
            throw new RedisError("ERR no such key");
        }
        int index = index(call);
        if (index < 0) {
            throw new RedisError("ERR index out of range");
        }
        call.put(call.arg(1), items.minus(index).plus(index, call.arg(3)));
        return Reply.OK;
    }

    private static Reply insert(CommandInvocation call) {
        if (!call.is(2, "BEFORE") && !call.is(2, "AFTER")) {
            throw RedisError.syntax();
        }
        RedisList items = items(call);
        int index = items.all().indexOf(call.arg(3));
        if (index < 0) {
            return Reply.of(items.size() == 0 ? 0 : -1);
        }
        call.put(call.arg(1), items.plus(call.is(2, "AFTER") ? index + 1 : index, call.arg(4)));
        return Reply.of(items.size() + 1);
    }

    /** Returns the indexes of {@code item}, searching from the head or from the tail. */
    private static List<Integer> positions(
            RedisList items, Bytes item, boolean isBackwards, long max, long maxScanned) {
        List<Integer> positions = new ArrayList<>();
        int position = 0;
        for (Bytes each : isBackwards ? items.range(new RankRange(0, items.size()), true) : items.all()) {
            if (positions.size() >= max || position >= maxScanned) {
                break;
            } else if (each.equals(item)) {
                positions.add(isBackwards ? items.size() - 1 - position : position);
            }
            position++;
        }
        return positions;
    }

    private static Reply remove(CommandInvocation call) {
        long count = call.integer(2);
        RedisList before = items(call);
        boolean isAll = count == 0 || count == Long.MIN_VALUE; // MIN_VALUE cannot be negated.
        List<Integer> positions =
                positions(before, call.arg(3), count < 0, isAll ? Long.MAX_VALUE : Math.abs(count), Long.MAX_VALUE);
        RedisList after = before;
        for (int i = 0;
                i < positions.size();
                i++) { // Remove from the highest index down, so that the other indexes stay valid.
            after = after.minus(positions.get(count < 0 ? i : positions.size() - 1 - i));
        }
        put(call, call.arg(1), before, after);
        return Reply.of(positions.size());
    }

    private static Reply find(CommandInvocation call) {
        long rank = 1;
        long count = -1;
        long maxScanned = 0;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw RedisError.syntax();
            } else if (call.is(i, "RANK")) {
                rank = call.integer(i + 1);
                if (rank == 0) {
                    throw new RedisError(
                            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ..."
                                    + " or use negative to start from the end of the list");
                } else if (rank == Long.MIN_VALUE) {
                    throw new RedisError("ERR value is out of range");
                }
            } else if (call.is(i, "COUNT")) {
                count = notNegative(call, i);
            } else if (call.is(i, "MAXLEN")) {
                maxScanned = notNegative(call, i);
            } else {
                throw RedisError.syntax();
            }
        }
        long skipped = Math.abs(rank) - 1;
        long max = count == 0 ? Long.MAX_VALUE : skipped + Math.abs(count);
        List<Integer> positions = positions(
                items(call),
                call.arg(2),
                rank < 0,
                max < 0 ? Long.MAX_VALUE : max,
                maxScanned == 0 ? Long.MAX_VALUE : maxScanned);
        List<Reply> found = positions.stream()
                .skip(skipped)
                .map(position -> Reply.of(position))
                .toList();
        return count >= 0 ? Reply.array(found) : found.isEmpty() ? Reply.NULL : found.getFirst();
    }

    private static long notNegative(CommandInvocation call, int option) {
        if (!Numbers.isInteger(call.arg(option + 1)) || call.integer(option + 1) < 0) {
            throw new RedisError(
                    "ERR " + call.arg(option).toString().toUpperCase(java.util.Locale.ROOT) + " can't be negative");
        }
        return call.integer(option + 1);
    }
}
