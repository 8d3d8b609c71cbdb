package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.RankRange;
import org.uitto.samples.redis.types.RedisSortedSet;
import org.uitto.samples.redis.types.RedisSortedSet.Scored;

/** The commands that pop the lowest or highest members of sorted sets, including the blocking ones. */
final class SortedSetPopCommands {
    private SortedSetPopCommands() {}

    @SuppressWarnings("ReferenceEquality") // The constant replies are single instances.
    static void addTo(CommandTable all) {
        for (boolean isMax : new boolean[] {false, true}) {
            String name = "zpop" + (isMax ? "max" : "min");
            all.add(name, -2, "write fast", call -> pop(call, isMax));
            all.add("b" + name, -3, "write noscript fast blocking", 1, -2, 1, call -> {
                long timeout = Timeout.seconds(call.arg(call.count() - 1));
                List<Bytes> keys = call.args().subList(1, call.count() - 1);
                for (Bytes key : keys) {
                    List<Scored> popped = pop(call, key, isMax, 1);
                    if (!popped.isEmpty()) {
                        Scored only = popped.getFirst();
                        return Reply.array(Reply.of(key), Reply.of(only.member()), Reply.of(only.score()));
                    }
                }
                return call.waitFor(keys, timeout, Reply.NULL_ARRAY);
            });
        }
        all.addUnkeyed("zmpop", -4, "write movablekeys", call -> popFirst(call, 1));
        all.addUnkeyed("bzmpop", -5, "write blocking movablekeys", call -> {
            long timeout = Timeout.seconds(call.arg(1));
            Reply reply = popFirst(call, 2);
            return reply == Reply.NULL_ARRAY ? call.waitFor(call.countedKeys(2), timeout, reply) : reply;
        });
    }

    private static Reply pop(CommandInvocation call, boolean isMax) {
        if (call.count() > 3) {
            throw RedisError.syntax();
        } else if (call.count() == 2) {
            List<Reply> only = new ArrayList<>();
            for (Scored each : pop(call, call.arg(1), isMax, 1)) {
                only.add(Reply.of(each.member()));
                only.add(Reply.of(each.score()));
            }
            return Reply.array(only);
        }
        return SortedSetCommands.withScores(pop(call, call.arg(1), isMax, notNegative(call.arg(2))));
    }

    static long notNegative(Bytes text) {
        if (!Numbers.isInteger(text) || Numbers.integer(text) < 0) {
            throw new RedisError("ERR value is out of range, must be positive");
        }
        return Numbers.integer(text);
    }

    private static List<Scored> pop(CommandInvocation call, Bytes key, boolean isMax, long max) {
        RedisSortedSet found = call.await(key, RedisSortedSet.class);
        RedisSortedSet scores = found == null ? RedisSortedSet.NONE : found;
        List<Scored> popped = new RankRange(0, scores.size()).of(scores, isMax, 0, max);
        if (!popped.isEmpty()) {
            SortedSetCommands.remove(
                    call, key, scores, popped.stream().map(Scored::member).toList());
        }
        return popped;
    }

    /** The end and count arguments of {@code ZMPOP}, {@code LMPOP} and their blocking forms. */
    record PopOptions(boolean isFromEnd, long max) {
        /** @param at the index of the argument that names the end */
        static PopOptions of(CommandInvocation call, int at, String beginning, String end) {
            boolean hasCount = call.count() == at + 3 && call.is(at + 1, "COUNT");
            if ((!call.is(at, beginning) && !call.is(at, end)) || (call.count() != at + 1 && !hasCount)) {
                throw RedisError.syntax();
            } else if (hasCount && (!Numbers.isInteger(call.arg(at + 2)) || call.integer(at + 2) < 1)) {
                throw new RedisError("ERR count should be greater than 0");
            }
            return new PopOptions(call.is(at, end), hasCount ? call.integer(at + 2) : 1);
        }
    }

    private static Reply popFirst(CommandInvocation call, int at) {
        List<Bytes> keys = call.countedKeys(at);
        PopOptions portion = PopOptions.of(call, at + keys.size() + 1, "MIN", "MAX");
        for (Bytes key : keys) {
            List<Reply> popped = new ArrayList<>();
            for (Scored each : pop(call, key, portion.isFromEnd, portion.max)) {
                popped.add(Reply.array(Reply.of(each.member()), Reply.of(each.score())));
            }
            if (!popped.isEmpty()) {
                return Reply.array(Reply.of(key), Reply.array(popped));
            }
        }
        return Reply.NULL_ARRAY;
    }
}
