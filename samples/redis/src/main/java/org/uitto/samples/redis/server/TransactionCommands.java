package org.uitto.samples.redis.server;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.DatabaseCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.EncodedReplies;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.replica.Request;
import org.uitto.samples.redis.types.DatabaseKey;

/**
 * {@code MULTI} and related commands. A transaction is queued on this node until {@code EXEC}, then sent to the store
 * as one request, with the versions of its watched keys.
 */
final class TransactionCommands {
    static final String EXEC = "exec";

    private final RedisServer server;

    private TransactionCommands(RedisServer server) {
        this.server = server;
    }

    static void addTo(LocalCommands all, RedisServer server) {
        TransactionCommands transactions = new TransactionCommands(server);
        all.add("multi", 1, "noscript loading stale fast", transactions::begin);
        all.add(EXEC, 1, "noscript loading stale", transactions::execute);
        all.add("discard", 1, "noscript loading stale fast", (client, _) -> {
            if (client.transaction == null) {
                throw new RedisError("ERR DISCARD without MULTI");
            }
            reset(client);
            return Reply.OK;
        });
        all.add("watch", -2, "noscript loading stale fast", true, transactions::watch);
        all.add("unwatch", 1, "noscript loading stale fast", (client, _) -> {
            client.watched = List.of();
            return Reply.OK;
        });
    }

    static void reset(Client client) {
        client.transaction = null;
        client.watched = List.of();
    }

    private Reply begin(Client client, List<Bytes> arguments) {
        if (client.transaction != null) {
            throw new RedisError("ERR MULTI calls can not be nested");
        }
        client.transaction = new Client.Transaction(client.watchedSlot(), client.reader.maxBytes());
        return Reply.OK;
    }

    private @Nullable Reply execute(Client client, List<Bytes> arguments) {
        Client.Transaction transaction = client.transaction;
        List<Request.Watched> watched = client.watched;
        if (transaction == null) {
            throw new RedisError("ERR EXEC without MULTI");
        }
        reset(client);
        if (transaction.isAborted()) {
            throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
        }
        if (transaction.isTooLarge()) {
            throw new RedisError("EXECABORT Transaction discarded because it has more than " + transaction.maxBytes
                    + " bytes (uitto-redis.max-request-bytes).");
        }
        List<List<Bytes>> commands = new ArrayList<>();
        boolean isReading = true;
        int selected = client.database;
        for (List<Bytes> each : transaction.commands) {
            Command command = server.commands().of(each);
            commands.add(server.router().inTransaction(client, each));
            isReading &= command.has(Command.Flag.READONLY);
            server.statistics().calls.executed(command.name(), Reply.OK, 0);
            if (command.name().equals(DatabaseCommands.SELECT)) {
                selected = selectedBy(each).orElse(selected);
            }
        }
        int group = server.store().slots().groupOf(transaction.slot);
        PendingRequest pending = server.requests()
                .send(client, group, Request.Kind.TRANSACTION, commands, watched, isReading)
                .countAs(server.commands().of(arguments), arguments);
        if (selected != client.database) {
            selectIfExecuted(pending, selected);
        }
        return null;
    }

    /** Returns the database that a queued {@code SELECT} selects; empty if the store will reject it. */
    private OptionalInt selectedBy(List<Bytes> command) {
        try {
            int database = DatabaseCommands.parse(command.get(1));
            boolean isUsable = database == 0 || server.store().slots().groups() == 1;
            return isUsable ? OptionalInt.of(database) : OptionalInt.empty();
        } catch (RedisError invalid) {
            return OptionalInt.empty();
        }
    }

    /** The client's next commands depend on whether the transaction is executed, so reading stalls until that is known. */
    private static void selectIfExecuted(PendingRequest transaction, int database) {
        transaction.client.stalledOn = transaction;
        transaction.onReply = reply -> {
            if (reply.at(0) == '*' && EncodedReplies.number(reply) > 0) {
                transaction.client.database = database;
            }
            return new Reply.Encoded(reply);
        };
    }

    private @Nullable Reply watch(Client client, List<Bytes> arguments) {
        if (client.transaction != null) {
            throw new RedisError("ERR WATCH inside MULTI is not allowed");
        }
        List<Bytes> keys = arguments.subList(1, arguments.size());
        Slots slots = server.store().slots();
        int group = slots.groupOf(slots.common(client.watchedSlot(), Slots.of(keys.getFirst())));
        // EXEC needs the result, so reading stalls until it arrives.
        PendingRequest pending =
                server.requests().send(client, group, Request.Kind.WATCH, List.of(keys), List.of(), true);
        pending.onReply = versions -> watched(client, keys, versions);
        client.stalledOn = pending;
        return null;
    }

    /** Records the versions of the watched keys, and returns the client's reply. */
    private static Reply watched(Client client, List<Bytes> keys, Bytes versions) {
        if (EncodedReplies.isError(versions)) {
            return new Reply.Encoded(versions); // The store rejected the request.
        }
        List<Request.Watched> all = new ArrayList<>(client.watched);
        Set<DatabaseKey> known = new HashSet<>();
        all.forEach(each -> known.add(each.key()));
        ByteBuffer numbers = ByteBuffer.wrap(versions.shared());
        for (Bytes name : keys) {
            DatabaseKey key = new DatabaseKey(client.database, name);
            long version = numbers.getLong();
            if (known.add(key)) {
                all.add(new Request.Watched(key, version));
            }
        }
        client.watched = List.copyOf(all);
        return Reply.OK;
    }
}
