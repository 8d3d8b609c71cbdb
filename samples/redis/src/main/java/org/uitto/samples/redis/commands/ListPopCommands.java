package org.uitto.samples.redis.commands;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.RankRange;
import org.uitto.samples.redis.types.RedisList;

/** The list commands that pop or move items, including the blocking ones. */
final class ListPopCommands {
    private ListPopCommands() {}

    @SuppressWarnings("ReferenceEquality") // The constant replies are single instances.
    static void addTo(CommandTable all) {
        for (boolean isFromEnd : new boolean[] {false, true}) {
            String name = isFromEnd ? "rpop" : "lpop";
            all.add(name, -2, "write fast", call -> pop(call, isFromEnd));
            all.add("b" + name, -3, "write noscript blocking", 1, -2, 1, call -> {
                long timeout = Timeout.seconds(call.arg(call.count() - 1));
                List<Bytes> keys = call.args().subList(1, call.count() - 1);
                for (Bytes key : keys) {
                    List<Bytes> popped = pop(call, key, isFromEnd, 1);
                    if (popped != null) {
                        return Reply.array(Reply.of(key), Reply.of(popped.getFirst()));
                    }
                }
                return call.waitFor(keys, timeout, Reply.NULL_ARRAY);
            });
        }
        all.addUnkeyed("lmpop", -4, "write movablekeys", call -> popFirst(call, 1));
        all.addUnkeyed("blmpop", -5, "write blocking movablekeys", call -> {
            long timeout = Timeout.seconds(call.arg(1));
            Reply reply = popFirst(call, 2);
            return reply == Reply.NULL_ARRAY ? call.waitFor(call.countedKeys(2), timeout, reply) : reply;
        });
        all.add("lmove", 5, "write denyoom", 1, 2, 1, call -> move(call, isEnd(call, 3), isEnd(call, 4)));
        all.add("rpoplpush", 3, "write denyoom", 1, 2, 1, call -> move(call, true, false));
        all.add("blmove", 6, "write denyoom noscript blocking", 1, 2, 1, call -> {
            boolean isFromEnd = isEnd(call, 3);
            boolean isToEnd = isEnd(call, 4);
            return moveOrWait(call, isFromEnd, isToEnd);
        });
        all.add("brpoplpush", 4, "write denyoom noscript blocking", 1, 2, 1, call -> moveOrWait(call, true, false));
    }

    /** Pops up to {@code max} items from one end; null if the list does not exist. */
    private static @Nullable List<Bytes> pop(CommandInvocation call, Bytes key, boolean isFromEnd, long max) {
        RedisList items = call.await(key, RedisList.class);
        if (items == null) {
            return null;
        }
        int size = items.size();
        int count = (int) Math.min(max, size);
        RankRange rest = isFromEnd ? new RankRange(0, size - count) : new RankRange(count, size);
        ListCommands.put(call, key, items, items.trim(rest));
        return items.range(isFromEnd ? new RankRange(size - count, size) : new RankRange(0, count), isFromEnd);
    }

    private static Reply pop(CommandInvocation call, boolean isFromEnd) {
        if (call.count() > 3) {
            throw new RedisError("ERR wrong number of arguments for '" + (isFromEnd ? "rpop" : "lpop") + "' command");
        }
        boolean isSingle = call.count() == 2;
        List<Bytes> popped =
                pop(call, call.arg(1), isFromEnd, isSingle ? 1 : SortedSetPopCommands.notNegative(call.arg(2)));
        if (popped == null) {
            return isSingle ? Reply.NULL : Reply.NULL_ARRAY;
        }
        return isSingle ? Reply.of(popped.getFirst()) : Reply.bulks(popped);
    }

    private static Reply popFirst(CommandInvocation call, int at) {
        List<Bytes> keys = call.countedKeys(at);
        SortedSetPopCommands.PopOptions portion =
                SortedSetPopCommands.PopOptions.of(call, at + keys.size() + 1, "LEFT", "RIGHT");
        for (Bytes key : keys) {
            List<Bytes> popped = pop(call, key, portion.isFromEnd(), portion.max());
            if (popped != null) {
                return Reply.array(Reply.of(key), Reply.bulks(popped));
            }
        }
        return Reply.NULL_ARRAY;
    }

    private static boolean isEnd(CommandInvocation call, int index) {
        if (!call.is(index, "LEFT") && !call.is(index, "RIGHT")) {
            throw RedisError.syntax();
        }
        return call.is(index, "RIGHT");
    }

    private static Reply move(CommandInvocation call, boolean isFromEnd, boolean isToEnd) {
        if (call.await(call.arg(1), RedisList.class) == null) {
            return Reply.NULL;
        }
        call.get(call.arg(2), RedisList.class); // Checks that the destination is a list or absent.
        List<Bytes> popped = pop(call, call.arg(1), isFromEnd, 1);
        RedisList to = call.get(call.arg(2), RedisList.class);
        if (popped == null) {
            return Reply.NULL;
        }
        call.put(call.arg(2), (to == null ? RedisList.NONE : to).plus(isToEnd, popped.getFirst()));
        return Reply.of(popped.getFirst());
    }

    @SuppressWarnings("ReferenceEquality") // The constant replies are single instances.
    private static Reply moveOrWait(CommandInvocation call, boolean isFromEnd, boolean isToEnd) {
        long timeout = Timeout.seconds(call.arg(call.count() - 1));
        Reply reply = move(call, isFromEnd, isToEnd);
        return reply == Reply.NULL ? call.waitFor(List.of(call.arg(1)), timeout, reply) : reply;
    }
}
