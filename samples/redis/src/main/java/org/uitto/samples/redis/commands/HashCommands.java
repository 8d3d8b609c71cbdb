package org.uitto.samples.redis.commands;

import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Hash;

/** The hash commands. */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
final class HashCommands {
    private HashCommands() {}

    static void addTo(CommandTable all) {
        all.add("hset", -4, "write denyoom fast", call -> Reply.of(set(call)));
        all.add("hmset", -4, "write denyoom fast", call -> {
            set(call);
            return Reply.OK;
        });
        all.add("hsetnx", 4, "write denyoom fast", call -> {
            boolean isNew = value(call, call.arg(2)) == null;
            return Reply.of(isNew ? set(call) : 0);
        });
        all.add("hget", 3, "readonly fast", call -> toReply(value(call, call.arg(2))));
        all.add("hmget", -3, "readonly fast", call -> {
            Hash hash = hash(call);
            return Reply.array(call.args().stream()
                    .skip(2)
                    .map(name -> toReply(value(hash, name)))
                    .toList());
        });
        all.add("hdel", -3, "write fast", HashCommands::delete);
        all.add("hlen", 2, "readonly fast", call -> Reply.of(hash(call).fields().size()));
        all.add("hstrlen", 3, "readonly fast", call -> {
            Bytes value = value(call, call.arg(2));
            return Reply.of(value == null ? 0 : value.length());
        });
        all.add("hexists", 3, "readonly fast", call -> Reply.of(value(call, call.arg(2)) == null ? 0 : 1));
        all.add("hkeys", 2, "readonly", call -> Reply.array(list(call, (name, _) -> List.of(Reply.of(name)))));
        all.add("hvals", 2, "readonly", call -> Reply.array(list(call, (_, value) -> List.of(Reply.of(value)))));
        all.add(
                "hgetall",
                2,
                "readonly",
                call -> new Reply.Map(list(call, (name, value) -> List.of(Reply.of(name), Reply.of(value)))));
        all.add("hincrby", 4, "write denyoom fast", HashCommands::add);
        all.add("hincrbyfloat", 4, "write denyoom fast", HashCommands::addDecimals);
        all.add(
                "hrandfield",
                -2,
                "readonly",
                call -> RandomElements.reply(
                        call, hash(call).fields(), "WITHVALUES", field -> Reply.of(field.value())));
        all.add(
                "hscan",
                -3,
                "readonly",
                call -> new Scan(call, 2)
                        .of(hash(call).fields(), (name, field) -> List.of(Reply.of(name), Reply.of(field.value()))));
    }

    private static Hash hash(CommandInvocation call) {
        Hash hash = call.get(call.arg(1), Hash.class);
        return hash == null ? Hash.EMPTY : hash;
    }

    private static @Nullable Bytes value(CommandInvocation call, Bytes name) {
        return value(hash(call), name);
    }

    private static @Nullable Bytes value(Hash hash, Bytes name) {
        Hash.Field field = hash.fields().get(name);
        return field == null ? null : field.value();
    }

    private static Reply toReply(@Nullable Bytes value) {
        return value == null ? Reply.NULL : Reply.of(value);
    }

    private static List<Reply> list(CommandInvocation call, BiFunction<Bytes, Bytes, List<Reply>> toReply) {
        return hash(call).listed().stream()
                .flatMap(each -> toReply.apply(each.getKey(), each.getValue().value()).stream())
                .toList();
    }

    /** Sets the fields and returns how many are new. */
    private static int set(CommandInvocation call) {
        if (call.count() % 2 != 0) {
            throw new RedisError("ERR wrong number of arguments for '"
                    + call.arg(0).toString().toLowerCase(java.util.Locale.ROOT) + "' command");
        }
        Hash before = hash(call);
        Hash after = before;
        for (int i = 2; i < call.count(); i += 2) {
            after = after.plus(call.arg(i), call.arg(i + 1), call::setting);
        }
        call.put(call.arg(1), after);
        return after.fields().size() - before.fields().size();
    }

    private static Reply delete(CommandInvocation call) {
        Hash before = hash(call);
        Hash after = before;
        for (Bytes name : call.args().subList(2, call.count())) {
            after = after.minus(name);
        }
        if (after.fields().isEmpty()) {
            call.remove(call.arg(1));
        } else if (after != before) {
            call.put(call.arg(1), after);
        }
        return Reply.of(before.fields().size() - after.fields().size());
    }

    private static Reply add(CommandInvocation call) {
        long increment = call.integer(3);
        Bytes before = value(call, call.arg(2));
        if (before != null && !Numbers.isInteger(before)) {
            throw new RedisError("ERR hash value is not an integer");
        }
        long value = before == null ? 0 : Numbers.integer(before);
        long sum = value + increment;
        if (((value ^ sum) & (increment ^ sum)) < 0) {
            throw new RedisError("ERR increment or decrement would overflow");
        }
        call.put(call.arg(1), hash(call).plus(call.arg(2), Bytes.of(sum), call::setting));
        return Reply.of(sum);
    }

    private static Reply addDecimals(CommandInvocation call) {
        if (Double.isInfinite(call.real(3))) {
            throw new RedisError("ERR value is NaN or Infinity");
        }
        Bytes before = value(call, call.arg(2));
        Bytes sum;
        try {
            sum = Numbers.sum(before == null ? Bytes.of(0) : before, call.arg(3));
        } catch (RedisError notFloat) {
            throw new RedisError("ERR hash value is not a float");
        }
        call.put(call.arg(1), hash(call).plus(call.arg(2), sum, call::setting));
        return Reply.of(sum);
    }
}
