package org.uitto.samples.redis.commands;

import java.util.List;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.RankRange;
import org.uitto.samples.redis.types.RankRange.By;
import org.uitto.samples.redis.types.RedisSortedSet;
import org.uitto.samples.redis.types.RedisSortedSet.Scored;

/** {@code ZRANGE} and its older forms, which read, count, store or remove a range of a sorted set. */
final class SortedSetRangeCommands {
    private final CommandInvocation call;
    private final int at;
    private By by;
    private boolean isBackwards;
    private boolean isWithScores;
    private long skipped;
    private long max = -1;

    static void addTo(CommandTable all) {
        all.add("zrange", -4, "readonly", call -> new SortedSetRangeCommands(call, 1, By.RANK, false, true).read());
        all.add(
                "zrangestore",
                -5,
                "write denyoom",
                1,
                2,
                1,
                call -> new SortedSetRangeCommands(call, 2, By.RANK, false, true).store());
        add(all, "zrevrange", By.RANK, true);
        add(all, "zrangebyscore", By.SCORE, false);
        add(all, "zrevrangebyscore", By.SCORE, true);
        add(all, "zrangebylex", By.TEXT, false);
        add(all, "zrevrangebylex", By.TEXT, true);
        addBounded(all, "count", By.SCORE, false);
        addBounded(all, "lexcount", By.TEXT, false);
        addBounded(all, "remrangebyrank", By.RANK, true);
        addBounded(all, "remrangebyscore", By.SCORE, true);
        addBounded(all, "remrangebylex", By.TEXT, true);
    }

    private static void add(CommandTable all, String name, By by, boolean isBackwards) {
        all.add(name, -4, "readonly", call -> new SortedSetRangeCommands(call, 1, by, isBackwards, false).read());
    }

    private static void addBounded(CommandTable all, String name, By by, boolean isRemoving) {
        all.add("z" + name, 4, isRemoving ? "write" : "readonly fast", call -> {
            RankRange.Bounds bounds = RankRange.of(by, call.arg(2), call.arg(3));
            RedisSortedSet scores = SortedSetCommands.scores(call, call.arg(1));
            RankRange range = bounds.in(scores);
            return Reply.of(
                    isRemoving
                            ? SortedSetCommands.remove(
                                    call,
                                    call.arg(1),
                                    scores,
                                    range.of(scores).stream()
                                            .map(Scored::member)
                                            .toList())
                            : range.size());
        });
    }

    /** @param at the index of the source key; the bounds follow it */
    private SortedSetRangeCommands(CommandInvocation call, int at, By by, boolean isBackwards, boolean isOpen) {
        this.call = call;
        this.at = at;
        this.by = by;
        this.isBackwards = isBackwards;
        boolean isLimited = false;
        for (int i = at + 3; i < call.count(); i++) {
            if (at == 1 && call.is(i, "WITHSCORES")) {
                isWithScores = true;
            } else if (call.is(i, "LIMIT") && i + 2 < call.count()) {
                skipped = call.integer(++i);
                max = call.integer(++i);
                isLimited = true;
            } else if (isOpen && call.is(i, "REV")) {
                this.isBackwards = true;
            } else if (isOpen && call.is(i, "BYSCORE")) {
                this.by = By.SCORE;
            } else if (isOpen && call.is(i, "BYLEX")) {
                this.by = By.TEXT;
            } else {
                throw RedisError.syntax();
            }
        }
        if (isLimited && this.by == By.RANK) {
            throw new RedisError(
                    "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
        } else if (isWithScores && this.by == By.TEXT) {
            throw new RedisError("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
    }

    private List<Scored> find() {
        boolean isHighestFirst = isBackwards && by != By.RANK;
        RankRange.Bounds bounds = RankRange.of(
                by, call.arg(isHighestFirst ? at + 2 : at + 1), call.arg(isHighestFirst ? at + 1 : at + 2));
        RedisSortedSet scores = SortedSetCommands.scores(call, call.arg(at));
        RankRange range = bounds.in(scores);
        return (isBackwards && by == By.RANK ? range.reversed(scores.size()) : range)
                .of(scores, isBackwards, skipped, max);
    }

    private Reply read() {
        List<Scored> found = find();
        return isWithScores
                ? SortedSetCommands.withScores(found)
                : Reply.bulks(found.stream().map(Scored::member).toList());
    }

    private Reply store() {
        RedisSortedSet stored = RedisSortedSet.NONE;
        for (Scored each : find()) {
            stored = stored.plus(each.member(), each.score(), call::setting);
        }
        return SortedSetOperations.store(call, stored);
    }
}
