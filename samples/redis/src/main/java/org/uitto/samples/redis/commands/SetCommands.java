package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.RedisSet;

/** The set commands. */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
final class SetCommands {
    private SetCommands() {}

    /** An operation on several sets. */
    private enum SetOperation {
        UNION,
        INTERSECTION,
        DIFFERENCE
    }

    static void addTo(CommandTable all) {
        all.add("sadd", -3, "write denyoom fast", call -> {
            RedisSet before = members(call);
            return change(call, before, with(before, call.args().subList(2, call.count())));
        });
        all.add("srem", -3, "write fast", call -> {
            RedisSet before = members(call);
            return change(call, before, without(before, call.args().subList(2, call.count())));
        });
        all.add("scard", 2, "readonly fast", call -> Reply.of(members(call).size()));
        all.add("smembers", 2, "readonly", call -> toReply(members(call).listed()));
        all.add("sismember", 3, "readonly fast", call -> contains(members(call), call.arg(2)));
        all.add("smismember", -3, "readonly fast", call -> {
            RedisSet members = members(call);
            return Reply.array(call.args().stream()
                    .skip(2)
                    .map(each -> contains(members, each))
                    .toList());
        });
        all.add("smove", 4, "write fast", 1, 2, 1, SetCommands::move);
        all.add("spop", -2, "write fast", SetCommands::pop);
        all.add(
                "srandmember",
                -2,
                "readonly",
                call -> RandomElements.reply(call, members(call).all(), "", _ -> Reply.ONE));
        all.add(
                "sscan",
                -3,
                "readonly",
                call -> new Scan(call, 2).of(members(call).all(), (member, _) -> List.of(Reply.of(member))));
        all.addUnkeyed("sintercard", -3, "readonly movablekeys", SetCommands::countCommon);
        add(all, "sunion", SetOperation.UNION);
        add(all, "sinter", SetOperation.INTERSECTION);
        add(all, "sdiff", SetOperation.DIFFERENCE);
    }

    private static void add(CommandTable all, String name, SetOperation operation) {
        all.add(
                name,
                -2,
                "readonly",
                1,
                -1,
                1,
                call -> toReply(join(call, operation, call.args().subList(1, call.count()))
                        .listed()));
        all.add(name + "store", -3, "write denyoom", 1, -1, 1, call -> {
            RedisSet joined = join(call, operation, call.args().subList(2, call.count()));
            return call.store(call.arg(1), joined, joined.size());
        });
    }

    private static RedisSet members(CommandInvocation call) {
        return members(call, call.arg(1));
    }

    private static RedisSet members(CommandInvocation call, Bytes key) {
        RedisSet members = call.get(key, RedisSet.class);
        return members == null ? RedisSet.NONE : members;
    }

    private static Reply toReply(List<Bytes> members) {
        return new Reply.Set(members.stream().map(Reply::of).toList());
    }

    private static Reply contains(RedisSet members, Bytes member) {
        return members.contains(member) ? Reply.ONE : Reply.ZERO;
    }

    private static RedisSet with(RedisSet before, List<Bytes> added) {
        RedisSet after = before;
        for (Bytes each : added) {
            after = after.plus(each);
        }
        return after;
    }

    private static RedisSet without(RedisSet before, List<Bytes> removed) {
        RedisSet after = before;
        for (Bytes each : removed) {
            after = after.minus(each);
        }
        return after;
    }

    private static Reply change(CommandInvocation call, RedisSet before, RedisSet after) {
        if (after != before) {
            putOrRemove(call, call.arg(1), after);
        }
        return Reply.of(Math.abs(after.size() - before.size()));
    }

    private static void putOrRemove(CommandInvocation call, Bytes key, RedisSet members) {
        if (members.size() == 0) {
            call.remove(key);
        } else {
            call.put(key, members);
        }
    }

    private static Reply move(CommandInvocation call) {
        RedisSet from = members(call);
        if (from.size() == 0) {
            return Reply.ZERO;
        }
        RedisSet to = members(call, call.arg(2));
        if (!from.contains(call.arg(3)) || call.arg(1).equals(call.arg(2))) {
            return contains(from, call.arg(3));
        }
        putOrRemove(call, call.arg(1), from.minus(call.arg(3)));
        if (!to.contains(call.arg(3))) {
            call.put(call.arg(2), to.plus(call.arg(3)));
        }
        return Reply.ONE;
    }

    private static Reply pop(CommandInvocation call) {
        if (call.count() > 3) {
            throw RedisError.syntax();
        }
        long count = call.count() == 3 ? SortedSetPopCommands.notNegative(call.arg(2)) : 1;
        RedisSet before = members(call);
        List<Bytes> popped = RandomElements.of(before.all(), count, call.random()).stream()
                .map(Map.Entry::getKey)
                .toList();
        change(call, before, without(before, popped));
        if (call.count() == 3) {
            return toReply(popped);
        }
        return popped.isEmpty() ? Reply.NULL : Reply.of(popped.getFirst());
    }

    private static RedisSet join(CommandInvocation call, SetOperation operation, List<Bytes> keys) {
        List<RedisSet> sets = new ArrayList<>();
        for (Bytes key : keys) {
            sets.add(members(call, key));
        }
        RedisSet first = sets.removeFirst();
        Set<Bytes> joined = new HashSet<>();
        if (operation == SetOperation.INTERSECTION) {
            joined.addAll(common(call, first, sets, Long.MAX_VALUE));
            return RedisSet.of(joined);
        }
        first.all().forEach(each -> joined.add(each.getKey()));
        for (RedisSet set : sets) {
            call.budget().step(joined.size() + set.bytes());
            if (operation == SetOperation.UNION) {
                set.all().forEach(each -> joined.add(each.getKey()));
            } else {
                joined.removeIf(set::contains);
            }
        }
        return RedisSet.of(joined);
    }

    private static List<Bytes> common(CommandInvocation call, RedisSet first, List<RedisSet> others, long max) {
        List<RedisSet> sets = new ArrayList<>(others);
        sets.add(first);
        sets.sort(Comparator.comparingInt(RedisSet::size));
        return sets.removeFirst().listed().stream()
                .filter(member -> sets.stream().allMatch(each -> {
                    call.budget().step(1L + member.length());
                    return each.contains(member);
                }))
                .limit(max)
                .toList();
    }

    private static Reply countCommon(CommandInvocation call) {
        if (Numbers.isInteger(call.arg(1)) && call.integer(1) > call.count() - 2) {
            throw new RedisError("ERR Number of keys can't be greater than number of args");
        }
        int optionsAt = 2 + call.countedKeys(1).size();
        long limit = 0;
        for (int i = optionsAt; i < call.count(); i += 2) {
            if (!call.is(i, "LIMIT") || i + 1 == call.count()) {
                throw RedisError.syntax();
            } else if (!Numbers.isInteger(call.arg(i + 1)) || call.integer(i + 1) < 0) {
                throw new RedisError("ERR LIMIT can't be negative");
            }
            limit = call.integer(i + 1);
        }
        List<RedisSet> sets = new ArrayList<>();
        for (Bytes key : call.args().subList(2, optionsAt)) {
            sets.add(members(call, key));
        }
        return Reply.of(common(call, sets.removeFirst(), sets, limit == 0 ? Long.MAX_VALUE : limit)
                .size());
    }
}
