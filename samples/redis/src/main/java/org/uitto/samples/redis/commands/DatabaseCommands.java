package org.uitto.samples.redis.commands;

import java.util.Locale;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;

/** The commands that select, flush and exchange numbered databases, and move keys between them. */
public final class DatabaseCommands {
    public static final String SELECT = "select";

    private DatabaseCommands() {}

    static void addTo(CommandTable all) {
        all.addUnkeyed(SELECT, 2, "loading stale fast", call -> {
            call.context().select(number(call, 1));
            return Reply.OK;
        });
        all.add("move", 3, "write fast", DatabaseCommands::move);
        all.addUnkeyed("swapdb", 3, "write fast", DatabaseCommands::swap);
        all.addUnkeyed(
                "flushall",
                -1,
                "write",
                call -> flush(call, call.keyspace().isEmpty(), call.keyspace().cleared()));
        all.addUnkeyed(
                "flushdb",
                -1,
                "write",
                call -> flush(
                        call,
                        call.database().entries().isEmpty(),
                        call.keyspace().cleared(call.context().database())));
    }

    /**
     * Parses the number of a database.
     *
     * @throws RedisError if there is no such database
     */
    public static int parse(Bytes argument) {
        long number = Numbers.integer(argument);
        if (number < 0 || number >= Keyspace.DATABASES) {
            throw new RedisError("ERR DB index is out of range");
        }
        return (int) number;
    }

    /** Returns the database that the argument at {@code index} names, if this store can use it. */
    static int number(CommandInvocation call, int index) {
        int number = parse(call.arg(index));
        if (number != 0 && call.context().environment().isSharded()) {
            throw new RedisError("ERR " + call.name().toUpperCase(Locale.ROOT) + " is not allowed in cluster mode");
        } else if (number != 0) {
            call.context().useVersion3();
        }
        return number;
    }

    private static Reply move(CommandInvocation call) {
        DatabaseKey destination = new DatabaseKey(number(call, 2), call.arg(1));
        if (destination.database() == call.context().database()) {
            throw new RedisError("ERR source and destination objects are the same");
        }
        Keyspace.Entry entry = call.entry(call.arg(1));
        if (entry == null || call.context().entry(destination) != null) {
            return Reply.ZERO;
        }
        call.remove(call.arg(1));
        call.put(destination, entry.value(), entry.expiresAtMillis());
        return Reply.ONE;
    }

    private static Reply swap(CommandInvocation call) {
        for (int i = 1; i <= 2; i++) {
            if (!Numbers.isInteger(call.arg(i))) {
                throw new RedisError("ERR invalid " + (i == 1 ? "first" : "second") + " DB index");
            }
        }
        int one = number(call, 1);
        int other = number(call, 2);
        if (one != other) {
            call.context().replaceDatabases(call.keyspace().swapped(one, other));
            call.context().environment().onSwapped(one, other, call.keyspace());
        }
        return Reply.OK;
    }

    private static Reply flush(CommandInvocation call, boolean isEmpty, Keyspace flushed) {
        if (call.count() > 2 || (call.count() == 2 && !call.is(1, "SYNC") && !call.is(1, "ASYNC"))) {
            throw RedisError.syntax();
        } else if (!isEmpty) {
            call.context().replaceDatabases(flushed);
        }
        return Reply.OK;
    }
}
