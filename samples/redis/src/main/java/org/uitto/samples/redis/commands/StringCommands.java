package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.StringValue;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.RedisString;

/** The string commands. */
final class StringCommands {
    /** The maximum string size; every replica and snapshot holds each string in full. */
    static final int MAX_BYTES = 64 * 1024 * 1024;

    private StringCommands() {}

    static void addTo(CommandTable all) {
        all.add("get", 2, "readonly fast", call -> content(call.get(call.arg(1), RedisString.class)));
        all.add("set", -3, "write denyoom", StringCommands::set);
        all.add("setnx", 3, "write denyoom fast", call -> {
            boolean isNew = !call.exists(call.arg(1));
            if (isNew) {
                call.put(call.arg(1), new RedisString(call.arg(2)));
            }
            return Reply.of(isNew ? 1 : 0);
        });
        all.add("setex", 4, "write denyoom", call -> setFor(call, true));
        all.add("psetex", 4, "write denyoom", call -> setFor(call, false));
        all.add("getset", 3, "write denyoom fast", call -> {
            RedisString before = call.get(call.arg(1), RedisString.class);
            call.put(call.arg(1), new RedisString(call.arg(2)), Keyspace.NEVER);
            return content(before);
        });
        all.add("getdel", 2, "write fast", call -> {
            RedisString before = call.get(call.arg(1), RedisString.class);
            call.remove(call.arg(1));
            return content(before);
        });
        all.add("getex", -2, "write fast", StringCommands::getAndExpire);
        all.add("mget", -2, "readonly fast", 1, -1, 1, StringCommands::getAll);
        all.add("mset", -3, "write denyoom", 1, -1, 2, call -> {
            setAll(call, false);
            return Reply.OK;
        });
        all.add("msetnx", -3, "write denyoom", 1, -1, 2, call -> Reply.of(setAll(call, true) ? 1 : 0));
        all.add("incr", 2, "write denyoom fast", call -> add(call, 1));
        all.add("decr", 2, "write denyoom fast", call -> add(call, -1));
        all.add("incrby", 3, "write denyoom fast", call -> add(call, call.integer(2)));
        all.add("decrby", 3, "write denyoom fast", call -> {
            if (call.integer(2) == Long.MIN_VALUE) {
                throw new RedisError("ERR decrement would overflow");
            }
            return add(call, -call.integer(2));
        });
        all.add("incrbyfloat", 3, "write denyoom fast", call -> {
            RedisString before = call.get(call.arg(1), RedisString.class);
            Bytes sum = Numbers.sum(before == null ? Bytes.of(0) : before.content(), call.arg(2));
            call.put(call.arg(1), new RedisString(sum));
            return Reply.of(sum);
        });
        all.add("append", 3, "write denyoom fast", call -> {
            StringValue before = RedisString.partsOf(call.get(call.arg(1), RedisString.class));
            Bytes more = call.arg(2);
            checkLength((long) before.length() + more.length());
            call.put(
                    call.arg(1),
                    before.length() == 0 ? new RedisString(more) : RedisString.patched(before, before.length(), more));
            return Reply.of(before.length() + more.length());
        });
        all.add(
                "strlen",
                2,
                "readonly fast",
                call -> Reply.of(RedisString.partsOf(call.get(call.arg(1), RedisString.class))
                        .length()));
        all.add("getrange", 4, "readonly", StringCommands::range);
        all.add("substr", 4, "readonly", StringCommands::range);
        all.add("setrange", 4, "write denyoom", StringCommands::setRange);
        all.add("lcs", -3, "readonly", 1, 2, 1, CommonSubsequence::of);
    }

    private static Reply content(@Nullable RedisString text) {
        return text == null ? Reply.NULL : Reply.of(text.content());
    }

    /** @throws RedisError if the length exceeds the maximum */
    static void checkLength(long length) {
        if (length > MAX_BYTES) {
            throw new RedisError("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        }
    }

    private static Reply set(CommandInvocation call) {
        Bytes key = call.arg(1);
        boolean onlyNew = false;
        boolean onlyOld = false;
        boolean returnsOld = false;
        boolean keepsTtl = false;
        long expiresAt = 0;
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "NX") && !onlyOld) {
                onlyNew = true;
            } else if (call.is(i, "XX") && !onlyNew) {
                onlyOld = true;
            } else if (call.is(i, "GET")) {
                returnsOld = true;
            } else if (call.is(i, "KEEPTTL") && expiresAt == 0) {
                keepsTtl = true;
            } else if (Expiry.isAt(call, i) && expiresAt == 0 && !keepsTtl) {
                expiresAt = Expiry.of(call, i++);
            } else {
                throw RedisError.syntax();
            }
        }
        Reply before = returnsOld ? content(call.get(key, RedisString.class)) : Reply.OK;
        Keyspace.Entry entry = call.entry(key);
        if (entry == null ? onlyOld : onlyNew) {
            return returnsOld ? before : Reply.NULL;
        }
        if (keepsTtl && entry != null) {
            expiresAt = entry.expiresAtMillis();
        }
        call.put(key, new RedisString(call.arg(2)), expiresAt == 0 ? Keyspace.NEVER : expiresAt);
        return before;
    }

    private static Reply setFor(CommandInvocation call, boolean isInSeconds) {
        call.put(call.arg(1), new RedisString(call.arg(3)), Expiry.of(call, call.integer(2), isInSeconds, false, true));
        return Reply.OK;
    }

    private static Reply getAndExpire(CommandInvocation call) {
        RedisString text = call.get(call.arg(1), RedisString.class);
        long expiresAt = 0;
        if (call.count() == 3 && call.is(2, "PERSIST")) {
            expiresAt = Keyspace.NEVER;
        } else if (call.count() == 4 && Expiry.isAt(call, 2)) {
            expiresAt = Expiry.of(call, 2);
        } else if (call.count() != 2) {
            throw RedisError.syntax();
        }
        Keyspace.Entry entry = call.entry(call.arg(1));
        if (text != null && entry != null && expiresAt != 0 && expiresAt != entry.expiresAtMillis()) {
            call.put(call.arg(1), text, expiresAt);
        }
        return content(text);
    }

    private static Reply getAll(CommandInvocation call) {
        List<Reply> all = new ArrayList<>();
        for (Bytes key : call.args().subList(1, call.count())) {
            Keyspace.Entry entry = call.entry(key);
            all.add(entry != null && entry.value() instanceof RedisString text ? Reply.of(text.content()) : Reply.NULL);
        }
        return Reply.array(all);
    }

    private static boolean setAll(CommandInvocation call, boolean onlyNew) {
        if (call.count() % 2 == 0) {
            throw new RedisError("ERR wrong number of arguments for '" + (onlyNew ? "msetnx" : "mset") + "' command");
        }
        for (int i = 1; onlyNew && i < call.count(); i += 2) {
            if (call.exists(call.arg(i))) {
                return false;
            }
        }
        for (int i = 1; i < call.count(); i += 2) {
            call.put(call.arg(i), new RedisString(call.arg(i + 1)), Keyspace.NEVER);
        }
        return true;
    }

    private static Reply add(CommandInvocation call, long increment) {
        RedisString before = call.get(call.arg(1), RedisString.class);
        long value = before == null ? 0 : Numbers.integer(before.content());
        long sum = value + increment;
        if (((value ^ sum) & (increment ^ sum)) < 0) {
            throw new RedisError("ERR increment or decrement would overflow");
        }
        call.put(call.arg(1), new RedisString(Bytes.of(sum)));
        return Reply.of(sum);
    }

    private static Reply range(CommandInvocation call) {
        StringValue content = RedisString.partsOf(call.get(call.arg(1), RedisString.class));
        long start = call.integer(2);
        long end = call.integer(3);
        if (start < 0 && end < 0 && start > end) {
            return Reply.of(Bytes.EMPTY);
        }
        long first = Math.max(0, start < 0 ? content.length() + start : start);
        long last = Math.min(content.length() - 1, Math.max(0, end < 0 ? content.length() + end : end));
        return Reply.of(first > last ? Bytes.EMPTY : content.slice((int) first, (int) last + 1));
    }

    private static Reply setRange(CommandInvocation call) {
        long offset = call.integer(2);
        if (offset < 0) {
            throw new RedisError("ERR offset is out of range");
        }
        StringValue before = RedisString.partsOf(call.get(call.arg(1), RedisString.class));
        Bytes part = call.arg(3);
        if (part.isEmpty()) {
            return Reply.of(before.length());
        }
        checkLength(Math.max(offset, offset + part.length()));
        RedisString after = RedisString.patched(before, (int) offset, part);
        call.put(call.arg(1), after);
        return Reply.of(after.parts().length());
    }
}
