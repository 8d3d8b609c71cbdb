package org.uitto.samples.redis;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides what becomes of a command: it is refused, queued, answered here or by another node, or brought to the store. */
final class Router {
    private static final Reply NO_PASSWORD = new Reply.Error("NOAUTH Authentication required.");
    private static final Reply QUEUED = new Reply.Simple("QUEUED");

    private final CommandTable commands;
    private final LocalCommands local;
    private final ClusterView cluster;
    private final ChannelCommands channels;
    private final PendingRequests questions;
    private final CallCounts calls;
    private final Store store;
    private final ScatterGather gathering;

    Router(RedisServer server, LocalCommands local) {
        this.commands = server.commands();
        this.local = local;
        this.cluster = server.cluster();
        this.channels = server.channels();
        this.questions = server.questions();
        this.calls = server.statistics().calls;
        this.store = server.store();
        this.gathering = new ScatterGather(store.slots(), cluster, questions);
    }

    void take(Client client, List<Bytes> arguments) {
        if (arguments.get(0).is("POST") || arguments.get(0).is("HOST:")) {
            client.isClosing =
                    true; // A browser, whose page may want to be taken for somebody who speaks this protocol.
            return;
        }
        Command running = null;
        client.skippedReplies = Math.max(0, client.skippedReplies - 1);
        try {
            Command command = commands.of(arguments);
            if (command.name().startsWith(StoreCommands.PREFIX)) {
                throw new RedisError("ERR unknown command '" + command.name() + "'");
            }
            client.lastCommand = command.name();
            if (client.needsAuth && !command.has(Command.Flag.NO_AUTH)) {
                client.reply(NO_PASSWORD);
                return;
            }
            ConnectionCommands.checkIsAllowed(client, command);
            if (client.transaction != null && command.has(Command.Flag.NO_MULTI)) {
                throw new RedisError("ERR Command not allowed inside a transaction");
            }
            int slot = cluster.isCluster() ? store.slots().of(command, arguments) : Slots.NONE;
            boolean isAnywhere = client.isReadOnly && command.has(Command.Flag.READONLY);
            Optional<Reply> moved = isAnywhere ? Optional.empty() : cluster.moved(slot);
            if (moved.isPresent()) {
                refuseTransaction(client);
                client.reply(moved.get());
            } else if (client.transaction != null && !ConnectionCommands.isNeverQueued(command)) {
                queue(client.transaction, command, arguments, slot);
                client.reply(QUEUED);
            } else {
                running = command;
                run(client, command, arguments, store.slots().groupOf(slot));
            }
        } catch (RedisError refusal) {
            client.reply(refusal.reply());
            if (running == null) {
                refuseTransaction(client);
                calls.rejected(commands.find(arguments.get(0)), refusal);
            } else {
                calls.executed(running.name(), ReplyWriter.write(refusal.reply(), false));
            }
        } catch (RuntimeException failure) { // One client's trouble is not that of all.
            refuseTransaction(client);
            client.reply(new Reply.Error("ERR internal error: " + failure));
        }
    }

    private static void refuseTransaction(Client client) {
        if (client.transaction != null) {
            client.transaction.abort();
        }
    }

    private void queue(Client.Transaction transaction, Command command, List<Bytes> arguments, int slot) {
        if (command.has(Command.Flag.DENYOOM) && store.bytes() > store.maxBytes()) {
            throw RedisError.outOfMemory();
        } else if (gathering.isFor(command)) {
            throw new RedisError("ERR Command not allowed inside a transaction: it is about several groups");
        }
        transaction.slot = store.slots().together(transaction.slot, slot);
        transaction.add(arguments);
    }

    private void run(Client client, Command command, List<Bytes> arguments, int group) {
        List<Bytes> stored = forStore(client, command, arguments);
        LocalCommands.Body body = local.find(command);
        if (stored == null && body != null) {
            Reply reply = body.run(client, arguments);
            calls.executed(command.name(), Bytes.EMPTY);
            if (reply != null && ChannelCommands.isSubscribing(command)) {
                client.replyAlways(reply);
            } else if (reply != null) {
                client.reply(reply);
            }
        } else if (stored != null && gathering.isFor(command)) {
            gathering.ask(client, command, stored);
            calls.executed(command.name(), Bytes.EMPTY);
        } else if (stored != null && command.name().equals(StoreCommands.PUBLISH)) {
            questions.askInTurn(client, stored).command = command.name(); // Who hears it finds what it tells of.
        } else if (stored != null) {
            boolean isBlocking = command.has(Command.Flag.BLOCKING)
                    && (!command.name().startsWith("xread")
                            || arguments.stream().anyMatch(word -> word.is("BLOCK")));
            boolean isReading = command.has(Command.Flag.READONLY) && !isBlocking;
            PendingRequest question =
                    questions.ask(client, group, Request.Kind.COMMAND, List.of(stored), List.of(), isReading);
            question.command = command.name();
            if (isBlocking) {
                client.stalledOn = question;
            }
        }
    }

    /** What the store is to run for a command; null if this node answers it by itself. */
    private @Nullable List<Bytes> forStore(Client client, Command command, List<Bytes> arguments) {
        if (command.name().equals(StoreCommands.PUBLISH)) {
            return StoreCommands.publish(arguments, channels.receivers(arguments.get(1)));
        } else if (command.name().equals(StoreCommands.CONFIG_SET)) {
            List<Bytes> agreed = StoreCommands.config(arguments, true);
            List<Bytes> rest = agreed == null ? null : StoreCommands.config(arguments, false);
            LocalCommands.Body body = local.find(command);
            if (rest != null && body != null) {
                body.run(client, rest); // If it is refused, so is all of it.
            }
            return agreed;
        }
        return local.find(command) == null ? arguments : null;
    }

    /** What the store is to run for a command in a transaction: for one that this node answers by itself, the answer. */
    List<Bytes> inTransaction(Client client, List<Bytes> arguments) {
        Command command = commands.of(arguments);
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
        return StoreCommands.answer(ReplyWriter.write(reply == null ? Reply.NULL : reply, client.isResp3));
    }
}
