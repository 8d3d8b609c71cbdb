package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.HashTrie;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.RedisString;
import org.uitto.samples.redis.types.Value;

/** The commands that apply to keys of any type. */
final class KeyCommands {
    private KeyCommands() {}

    static void addTo(CommandTable all) {
        all.add("del", -2, "write", 1, -1, 1, KeyCommands::remove);
        all.add("unlink", -2, "write fast", 1, -1, 1, KeyCommands::remove);
        all.add("exists", -2, "readonly fast", 1, -1, 1, KeyCommands::count);
        all.add("touch", -2, "readonly fast", 1, -1, 1, KeyCommands::count);
        all.add("type", 2, "readonly fast", call -> new Reply.Simple(typeOf(call.entry(call.arg(1)))));
        all.add("rename", 3, "write", 1, 2, 1, call -> {
            rename(call, false);
            return Reply.OK;
        });
        all.add("renamenx", 3, "write fast", 1, 2, 1, call -> Reply.of(rename(call, true) ? 1 : 0));
        all.add("copy", -3, "write denyoom", 1, 2, 1, KeyCommands::copy);
        all.addUnkeyed("keys", 2, "readonly", KeyCommands::keys);
        all.addUnkeyed("scan", -2, "readonly", KeyCommands::scan);
        all.addUnkeyed("randomkey", 1, "readonly", KeyCommands::randomKey);
        all.addUnkeyed(
                "dbsize",
                1,
                "readonly fast",
                call -> Reply.of(call.database().entries().size()));
        all.addContainer("memory", "readonly", 2);
        all.addSubcommand("memory", "usage", -3, call -> {
            Keyspace.Entry entry = call.entry(call.arg(2));
            return entry == null
                    ? Reply.NULL
                    : Reply.of(call.arg(2).length() + entry.value().bytes());
        });
        all.addContainer("object", "readonly", 2);
        describe(all, "encoding", entry -> Reply.of(entry.value().encoding()));
        describe(all, "refcount", entry -> Reply.of(isShared(entry.value()) ? Integer.MAX_VALUE : 1));
        describe(all, "idletime", _ -> Reply.ZERO);
        describe(all, "freq", _ -> {
            throw new RedisError(
                    "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when"
                            + " switching between policies at runtime LRU and LFU data will take some time to adjust.");
        });
        all.addContainer("config", "admin noscript", 0);
        all.addSubcommand("config", "set", -4, InternalCommands::configSet);
        ExpiryCommands.addTo(all);
        DatabaseCommands.addTo(all);
    }

    static String typeOf(Keyspace.@Nullable Entry entry) {
        return entry == null ? "none" : entry.value().kind().name();
    }

    private static Reply remove(CommandInvocation call) {
        return Reply.of(call.args().stream().skip(1).filter(call::remove).count());
    }

    private static Reply count(CommandInvocation call) {
        return Reply.of(call.args().stream().skip(1).filter(call::exists).count());
    }

    private static Keyspace.Entry existing(CommandInvocation call, Bytes key) {
        Keyspace.Entry entry = call.entry(key);
        if (entry == null) {
            throw new RedisError("ERR no such key");
        }
        return entry;
    }

    private static boolean rename(CommandInvocation call, boolean onlyToNew) {
        Keyspace.Entry entry = existing(call, call.arg(1));
        boolean isSame = call.arg(1).equals(call.arg(2));
        if (onlyToNew && call.exists(call.arg(2))) {
            return false;
        } else if (!isSame) {
            call.remove(call.arg(1));
            call.put(call.arg(2), entry.value(), entry.expiresAtMillis());
        }
        return true;
    }

    private static Reply copy(CommandInvocation call) {
        boolean isReplacing = false;
        DatabaseKey destination = call.selected(call.arg(2));
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "REPLACE")) {
                isReplacing = true;
            } else if (call.is(i, "DB") && i + 1 < call.count()) {
                destination = new DatabaseKey(DatabaseCommands.number(call, ++i), call.arg(2));
            } else {
                throw RedisError.syntax();
            }
        }
        if (call.selected(call.arg(1)).equals(destination)) {
            throw new RedisError("ERR source and destination objects are the same");
        }
        Keyspace.Entry entry = call.entry(call.arg(1));
        if (entry == null || (!isReplacing && call.context().entry(destination) != null)) {
            return Reply.ZERO;
        }
        call.put(destination, entry.value(), entry.expiresAtMillis());
        return Reply.ONE;
    }

    private static Reply keys(CommandInvocation call) {
        Glob pattern = call.glob(call.arg(1));
        List<Reply> found = new ArrayList<>();
        for (Map.Entry<Bytes, Keyspace.Entry> each : call.database().entries()) {
            if (each.getValue().expiresAtMillis() > call.nowMillis() && pattern.matches(each.getKey())) {
                found.add(Reply.of(each.getKey()));
            }
        }
        return Reply.array(found);
    }

    private static Reply scan(CommandInvocation call) {
        Scan scan = new Scan(call, 1);
        String type = scan.type().map(Bytes::toString).orElse("");
        return scan.of(
                call.database().entries().size(),
                call.database().entries()::from,
                (key, entry) -> entry.expiresAtMillis() > call.nowMillis()
                                && (type.isEmpty() || typeOf(entry).equalsIgnoreCase(type))
                        ? List.of(Reply.of(key))
                        : List.of());
    }

    private static Reply randomKey(CommandInvocation call) {
        HashTrie<Keyspace.Entry> entries = call.database().entries();
        Random random = call.random();
        for (int tries = 0; tries < 100 && !entries.isEmpty(); tries++) {
            Bytes key = entries.from(random.nextInt(entries.size())).next().getKey();
            if (call.context().entry(call.selected(key)) != null) {
                return Reply.of(key);
            }
        }
        return Reply.NULL; // Nearly all keys have expired and are about to be removed.
    }

    /** Returns whether Redis would use a shared object for the value: an integer of up to four digits. */
    private static boolean isShared(Value value) {
        return value instanceof RedisString text
                && text.encoding().equals("int")
                && text.bytes() < 5
                && text.parts().at(0) != '-';
    }

    private static void describe(CommandTable all, String what, Function<Keyspace.Entry, Reply> description) {
        all.addSubcommand("object", what, 3, call -> {
            Keyspace.Entry entry = call.entry(call.arg(2));
            return entry == null ? Reply.NULL : description.apply(entry);
        });
    }
}
