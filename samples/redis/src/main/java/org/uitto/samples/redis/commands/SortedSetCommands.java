package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.RedisSortedSet;
import org.uitto.samples.redis.types.RedisSortedSet.Scored;

/** The sorted set commands that act on individual members. */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
final class SortedSetCommands {
    private SortedSetCommands() {}

    static void addTo(CommandTable all) {
        all.add("zadd", -4, "write denyoom fast", SortedSetCommands::add);
        all.add("zincrby", 4, "write denyoom fast", call -> add(call, 2, new Options(), true));
        all.add("zrem", -3, "write fast", call -> {
            RedisSortedSet before = scores(call, call.arg(1));
            return Reply.of(remove(call, call.arg(1), before, call.args().subList(2, call.count())));
        });
        all.add(
                "zcard",
                2,
                "readonly fast",
                call -> Reply.of(scores(call, call.arg(1)).size()));
        all.add("zscore", 3, "readonly fast", call -> score(scores(call, call.arg(1)), call.arg(2)));
        all.add("zmscore", -3, "readonly fast", call -> {
            RedisSortedSet scores = scores(call, call.arg(1));
            return Reply.array(call.args().stream()
                    .skip(2)
                    .map(member -> score(scores, member))
                    .toList());
        });
        all.add("zrank", 3, "readonly fast", call -> {
            int rank = scores(call, call.arg(1)).rank(call.arg(2));
            return rank < 0 ? Reply.NULL : Reply.of(rank);
        });
        all.add("zrevrank", 3, "readonly fast", call -> {
            RedisSortedSet scores = scores(call, call.arg(1));
            int rank = scores.rank(call.arg(2));
            return rank < 0 ? Reply.NULL : Reply.of(scores.size() - 1 - rank);
        });
        all.add(
                "zrandmember",
                -2,
                "readonly",
                call -> RandomElements.reply(call, scores(call, call.arg(1)).byMember(), "WITHSCORES", Reply::of));
        all.add(
                "zscan",
                -3,
                "readonly",
                call -> new Scan(call, 2)
                        .of(
                                scores(call, call.arg(1)).byMember(),
                                (member, score) -> List.of(Reply.of(member), Reply.of(Numbers.text(score)))));
        SortedSetRangeCommands.addTo(all);
        SortedSetPopCommands.addTo(all);
        SortedSetOperations.addTo(all);
    }

    static RedisSortedSet scores(CommandInvocation call, Bytes key) {
        RedisSortedSet scores = call.get(key, RedisSortedSet.class);
        return scores == null ? RedisSortedSet.NONE : scores;
    }

    private static Reply score(RedisSortedSet scores, Bytes member) {
        Double score = scores.score(member);
        return score == null ? Reply.NULL : Reply.of(score);
    }

    /** Removes the members and returns how many existed. */
    static int remove(CommandInvocation call, Bytes key, RedisSortedSet before, List<Bytes> members) {
        RedisSortedSet after = before;
        for (Bytes member : members) {
            after = after.minus(member);
        }
        if (after.size() == 0) {
            call.remove(key);
        } else if (after != before) {
            call.put(key, after);
        }
        return before.size() - after.size();
    }

    /** Returns members and scores as a flat array, or as pairs for RESP3. */
    static Reply withScores(List<Scored> members) {
        List<Reply> all = new ArrayList<>();
        for (Scored each : members) {
            all.add(Reply.of(each.member()));
            all.add(Reply.of(each.score()));
        }
        return new Reply.Pairs(all, false);
    }

    private static final class Options {
        private boolean onlyNew;
        private boolean onlyOld;
        private boolean onlyHigher;
        private boolean onlyLower;
        private boolean isCountingChanges;
        private boolean isAdding;

        boolean allow(@Nullable Double before) {
            return before == null ? !onlyOld : !onlyNew;
        }

        boolean allow(@Nullable Double before, double after) {
            return before == null || !((onlyHigher && after <= before) || (onlyLower && after >= before));
        }
    }

    private static Reply add(CommandInvocation call) {
        Options options = new Options();
        int i = 2;
        for (; i < call.count(); i++) {
            if (call.is(i, "NX")) {
                options.onlyNew = true;
            } else if (call.is(i, "XX")) {
                options.onlyOld = true;
            } else if (call.is(i, "GT")) {
                options.onlyHigher = true;
            } else if (call.is(i, "LT")) {
                options.onlyLower = true;
            } else if (call.is(i, "CH")) {
                options.isCountingChanges = true;
            } else if (call.is(i, "INCR")) {
                options.isAdding = true;
            } else {
                break;
            }
        }
        int left = call.count() - i;
        if (left == 0 || left % 2 != 0) {
            throw RedisError.syntax();
        } else if (options.onlyNew && options.onlyOld) {
            throw new RedisError("ERR XX and NX options at the same time are not compatible");
        } else if ((options.onlyHigher && (options.onlyNew || options.onlyLower))
                || (options.onlyLower && options.onlyNew)) {
            throw new RedisError("ERR GT, LT, and/or NX options at the same time are not compatible");
        } else if (options.isAdding && left > 2) {
            throw new RedisError("ERR INCR option supports a single increment-element pair");
        }
        return add(call, i, options, options.isAdding);
    }

    /** @param start the index of the first score argument */
    private static Reply add(CommandInvocation call, int start, Options options, boolean isIncrement) {
        List<Double> given = new ArrayList<>();
        for (int i = start; i < call.count(); i += 2) {
            given.add(call.real(i));
        }
        RedisSortedSet before = scores(call, call.arg(1));
        RedisSortedSet after = before;
        int changed = 0;
        Reply sum = Reply.NULL;
        for (int i = 0; i < given.size(); i++) {
            Bytes member = call.arg(start + 2 * i + 1);
            Double old = after.score(member);
            double score = isIncrement && old != null ? old + given.get(i) : given.get(i);
            if (!options.allow(old)) {

            } else if (Double.isNaN(score)) {
                throw new RedisError("ERR resulting score is not a number (NaN)");
            } else if (options.allow(old, score)) {
                RedisSortedSet next = after.plus(member, score, call::setting);
                changed += next == after ? 0 : 1;
                after = next;
                sum = Reply.of(score);
            }
        }
        if (after != before) {
            call.put(call.arg(1), after);
        }
        return isIncrement ? sum : Reply.of(options.isCountingChanges ? changed : after.size() - before.size());
    }
}
