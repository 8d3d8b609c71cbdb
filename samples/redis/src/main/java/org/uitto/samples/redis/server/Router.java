package org.uitto.samples.redis.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.DatabaseCommands;
import org.uitto.samples.redis.commands.Glob;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.commands.SubscriptionRegistry;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.replica.Request;

/**
 * Routes each command: rejects it, queues it in a transaction, runs it locally, redirects it, or sends it to the store.
 */
final class Router {
    private static final Reply NO_AUTH_ERROR = new Reply.Error("NOAUTH Authentication required.");
    private static final Reply QUEUED = new Reply.Simple("QUEUED");

    /** The local commands whose effect or reply shows whether the client's earlier requests to the store have completed. */
    private static final Set<String> ORDERED = Set.of(
            "time", "info", "subscribe", "psubscribe", "unsubscribe", "punsubscribe", "slowlog|get", "slowlog|len");

    private final CommandTable commands;
    private final LocalCommands local;
    private final ClusterView cluster;
    private final ChannelCommands channels;
    private final PendingRequests requests;
    private final Statistics statistics;
    private final BusyScriptGuard busy;
    private final RedisServer server;
    private final KeyspaceReplicaRefs store;
    private final ScatterGather scatterGather;

    Router(RedisServer server, LocalCommands local) {
        this.commands = server.commands();
        this.server = server;
        this.local = local;
        this.busy = server.busy();
        this.cluster = server.cluster();
        this.channels = server.channels();
        this.requests = server.requests();
        this.statistics = server.statistics();
        this.store = server.store();
        this.scatterGather = new ScatterGather(store.slots(), cluster, requests);
    }

    void route(Client client, List<Bytes> arguments) {
        if (arguments.getFirst().is("POST") || arguments.getFirst().is("HOST:")) {
            client.isClosing = true; // An HTTP request, possibly a cross-protocol attack from a web page.
            return;
        }
        Command running = null;
        client.skippedReplies = Math.max(0, client.skippedReplies - 1);
        try {
            Command command = commands.of(arguments);
            if (command.name().startsWith(InternalCommands.PREFIX)) {
                throw new RedisError("ERR unknown command '" + command.name() + "'");
            }
            client.lastCommand = command.name();
            if (client.needsAuth && !command.has(Command.Flag.NO_AUTH)) {
                client.reply(NO_AUTH_ERROR);
                return;
            }
            if (command.name().startsWith("eval") || command.name().equals("script|load")) {
                server.loadInterpreter();
            }
            ConnectionCommands.checkIsAllowed(client, command);
            busy.check(client, command);
            if (client.transaction != null && command.has(Command.Flag.NO_MULTI)) {
                throw new RedisError("ERR Command not allowed inside a transaction");
            }
            int slot = cluster.isCluster() ? store.slots().of(command, arguments) : Slots.NONE;
            boolean allowsReplica = client.isReadOnly && command.has(Command.Flag.READONLY);
            Optional<Reply> moved = allowsReplica ? Optional.empty() : cluster.moved(slot);
            if (moved.isPresent()) {
                abortTransaction(client);
                client.reply(moved.get());
            } else if (client.transaction != null && !ConnectionCommands.isNeverQueued(command)) {
                queue(client.transaction, command, arguments, slot);
                client.reply(QUEUED);
            } else if (ChannelCommands.QUERIES.contains(command.name())) {
                stall(client, server.reporter()::whenReported, () -> run(client, command, arguments, 0));
            } else if (client.pendingBytes > 0 && ORDERED.contains(command.name())) {
                Executor condition = command.name().equals("time") ? server::execute : store::whenCaughtUp;
                stall(client, condition, () -> run(client, command, arguments, 0));
            } else {
                running = command;
                run(client, command, arguments, store.slots().groupOf(slot));
            }
        } catch (RedisError refusal) {
            client.reply(refusal.reply());
            if (running == null) {
                abortTransaction(client);
                statistics.calls.rejected(commands.find(arguments.getFirst()), refusal);
            } else {
                statistics.executed(client, running, arguments, refusal.reply(), 0);
            }
        } catch (RuntimeException failure) { // A failure must affect only this client.
            abortTransaction(client);
            client.reply(new Reply.Error("ERR internal error: " + failure));
        }
    }

    static void abortTransaction(Client client) {
        if (client.transaction != null) {
            client.transaction.abort();
        }
    }

    private void queue(Client.Transaction transaction, Command command, List<Bytes> arguments, int slot) {
        if (command.has(Command.Flag.DENYOOM) && store.bytes() > store.maxBytes()) {
            throw RedisError.outOfMemory();
        } else if (scatterGather.handles(command)) {
            throw new RedisError("ERR Command not allowed inside a transaction: it spans several groups");
        }
        transaction.slot = store.slots().common(transaction.slot, slot);
        transaction.add(arguments);
    }

    private void run(Client client, Command command, List<Bytes> arguments, int group) {
        List<Bytes> stored = forStore(client, command, arguments);
        LocalCommands.Body body = local.find(command);
        if (stored == null && body != null) {
            long startNanos = System.nanoTime();
            Reply reply = body.run(client, arguments);
            if (!command.name().equals(TransactionCommands.EXEC)) { // It is counted when the store replies.
                statistics.executed(
                        client,
                        command,
                        arguments,
                        Reply.OK,
                        TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos));
            }
            if (reply != null && ChannelCommands.isSubscribing(command)) {
                confirm(client, reply);
            } else if (reply != null) {
                client.reply(reply);
            }
        } else if (stored != null && scatterGather.handles(command)) {
            scatterGather.execute(client, command, stored);
            statistics.executed(client, command, arguments, Reply.OK, 0);
        } else if (stored != null && command.name().equals(InternalCommands.PUBLISH)) {
            // In order, so that subscribers can see the client's earlier writes.
            requests.sendInOrder(client, stored).countAs(command, arguments);
        } else if (stored != null) {
            boolean isBlocking = command.has(Command.Flag.BLOCKING)
                    && (!command.name().startsWith("xread")
                            || arguments.stream().anyMatch(word -> word.is("BLOCK")));
            boolean isReading = command.has(Command.Flag.READONLY) && !isBlocking;
            PendingRequest pending =
                    requests.send(client, group, Request.Kind.COMMAND, List.of(stored), List.of(), isReading);
            pending.countAs(command, arguments);
            if (isBlocking) {
                client.stalledOn = pending;
            }
        }
        if (stored != null && command.name().equals(InternalCommands.CONFIG_SET)) {
            stall(client, store::whenCaughtUp, () -> {}); // CONFIG GET reads from this node's replica.
        }
    }

    /** Confirms a change of subscriptions once a {@code PUBLISH} on any node would count it. */
    private void confirm(Client client, Reply reply) {
        PendingRequest confirmation = client.add(null);
        confirmation.isSilent = false;
        client.unconfirmed++;
        server.reporter().whenReported(() -> {
            confirmation.reply = reply;
            client.unconfirmed--;
            server.resume(client);
        });
    }

    /** Stalls a client until its earlier requests have completed and {@code condition} has called back, and then runs an action. */
    private void stall(Client client, Executor condition, Runnable action) {
        PendingRequest barrier = client.add(null);
        barrier.isSilent = true;
        barrier.whenFirst = () -> condition.execute(() -> {
            barrier.reply = Reply.OK;
            client.stalledOn = null;
            try {
                if (!client.isClosed) {
                    action.run();
                }
            } catch (RedisError refusal) {
                client.reply(refusal.reply());
            }
            server.resume(client);
        });
        client.stalledOn = barrier;
    }

    /** Returns the command that the store must run; null for a local command. */
    private @Nullable List<Bytes> forStore(Client client, Command command, List<Bytes> arguments) {
        if (command.name().equals(InternalCommands.PUBLISH)) {
            return InternalCommands.publish(arguments, channels.counts().receivers(arguments.get(1), Glob::new));
        } else if (ChannelCommands.QUERIES.contains(command.name())
                && server.reporter().isCountedByLeader()) {
            List<Bytes> query = new ArrayList<>(arguments);
            query.set(0, SubscriptionRegistry.QUERY);
            return query;
        } else if (command.name().equals(InternalCommands.CONFIG_SET)) {
            List<Bytes> replicated = InternalCommands.config(arguments, true);
            List<Bytes> rest = replicated == null ? null : InternalCommands.config(arguments, false);
            LocalCommands.Body body = local.find(command);
            if (rest != null && body != null) {
                body.run(client, rest); // If the local part is rejected, the whole command is.
            }
            return replicated;
        }
        return local.find(command) == null ? arguments : null;
    }

    /**
     * Returns the command that the store must run inside a transaction; for a local command, one that returns its
     * precomputed reply.
     */
    List<Bytes> inTransaction(Client client, List<Bytes> arguments) {
        Command command = commands.of(arguments);
        if (command.name().equals(DatabaseCommands.SELECT)) {
            return arguments;
        }
        List<Bytes> stored = forStore(client, command, arguments);
        LocalCommands.Body body = local.find(command);
        if (stored != null || body == null) {
            return stored == null ? arguments : stored;
        }
        Reply reply;
        try {
            reply = body.run(client, arguments);
        } catch (RedisError refusal) {
            reply = refusal.reply();
        }
        return InternalCommands.fixedReply(ReplyWriter.write(reply == null ? Reply.NULL : reply, client.isResp3));
    }
}
