package org.uitto.samples.redis.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/** The {@code CLIENT} subcommands, which inspect and control connections. */
final class ClientCommands {
    /** Only the first two types occur on this server. */
    private static final Set<String> TYPES = Set.of("normal", "pubsub", "master", "slave", "replica");

    private final RedisServer server;

    private ClientCommands(RedisServer server) {
        this.server = server;
    }

    static void addTo(LocalCommands all, RedisServer server) {
        ClientCommands commands = new ClientCommands(server);
        all.addContainer("client", "noscript loading stale");
        all.addSubcommand("client", "id", 2, (client, _) -> Reply.of(client.id));
        all.addSubcommand(
                "client", "getname", 2, (client, _) -> client.name.isEmpty() ? Reply.NULL : Reply.of(client.name));
        all.addSubcommand("client", "setname", 3, (client, arguments) -> {
            client.name = ConnectionCommands.checkedName(arguments.get(2));
            return Reply.OK;
        });
        all.addSubcommand("client", "setinfo", 4, ClientCommands::setInfo);
        all.addSubcommand("client", "info", 2, (client, _) -> new Reply.Verbatim(commands.describe(client) + "\n"));
        all.addSubcommand("client", "list", -2, (_, arguments) -> commands.list(arguments));
        all.addSubcommand("client", "kill", -3, commands::kill);
        all.addSubcommand("client", "reply", 3, (client, arguments) -> setReply(client, arguments.get(2)));
        all.addSubcommand("client", "unblock", -3, (_, arguments) -> commands.unblock(arguments));
        // No-ops: this server has neither eviction nor access tracking.
        all.addSubcommand("client", "no-evict", 3, (_, _) -> Reply.OK);
        all.addSubcommand("client", "no-touch", 3, (_, _) -> Reply.OK);
    }

    private static @Nullable Reply setReply(Client client, Bytes mode) {
        if (!mode.is("ON") && !mode.is("OFF") && !mode.is("SKIP")) {
            throw RedisError.syntax();
        }
        client.isSilent = mode.is("OFF");
        client.skippedReplies = mode.is("SKIP") ? 2 : 0;
        return mode.is("ON") ? Reply.OK : null;
    }

    private static Reply setInfo(Client client, List<Bytes> arguments) {
        if (arguments.get(2).is("LIB-NAME")) {
            client.library = ConnectionCommands.checkedName(arguments.get(3));
        } else if (arguments.get(2).is("LIB-VER")) {
            client.libraryVersion = ConnectionCommands.checkedName(arguments.get(3));
        } else {
            throw new RedisError("ERR Unrecognized option '" + arguments.get(2) + "'");
        }
        return Reply.OK;
    }

    /** Formats a client with the field order of Redis 7.0, which some parsers rely on. */
    private String describe(Client client) {
        long now = System.currentTimeMillis();
        return "id=" + client.id + " addr=" + client.address + " laddr=" + client.localAddress + " fd=0 name="
                + client.name
                + " age=" + (now - client.connectedAtMillis) / 1000 + " idle="
                + Math.max(0, now - client.lastMillis) / 1000
                + " flags=" + flags(client)
                + " db=" + client.database + " sub=" + client.channels.size() + " psub=" + client.patterns.size()
                + " ssub=0 multi=" + (client.transaction == null ? -1 : client.transaction.commands.size())
                + " qbuf=" + client.reader.bufferedBytes() + " qbuf-free=0 argv-mem=0 multi-mem="
                + (client.transaction == null ? 0 : client.transaction.bytes())
                + " rbs=0 rbp=0 obl=0 oll=0 omem=" + client.unsentBytes()
                + " tot-mem=" + (client.reader.bufferedBytes() + client.unsentBytes())
                + " events=r cmd=" + client.lastCommand + " user=default redir=-1 resp=" + (client.isResp3 ? 3 : 2)
                + " lib-name=" + client.library + " lib-ver=" + client.libraryVersion;
    }

    private String flags(Client client) {
        String flags = (server.requests().isBlocked(client) ? "b" : "")
                + (client.transaction == null ? "" : "x")
                + (client.subscriptions() > 0 ? "P" : "");
        return flags.isEmpty() ? "N" : flags;
    }

    private Reply list(List<Bytes> arguments) {
        Predicate<Client> matches = _ -> true;
        if (arguments.size() == 4 && arguments.get(2).is("TYPE")) {
            matches = filter(arguments.get(2), arguments.get(3).toString());
        } else if (arguments.size() > 3 && arguments.get(2).is("ID")) {
            matches = arguments.stream()
                    .skip(3)
                    .map(id -> filter(arguments.get(2), id.toString()))
                    .reduce(_ -> false, Predicate::or);
        } else if (arguments.size() > 2) {
            throw RedisError.syntax();
        }
        return new Reply.Verbatim(server.clients().stream()
                .filter(matches)
                .map(client -> describe(client) + "\n")
                .collect(Collectors.joining()));
    }

    /** Returns a filter for the clients whose {@code option} has this value. */
    private static Predicate<Client> filter(Bytes option, String value) {
        if (option.is("ID")) {
            if (!Numbers.isInteger(Bytes.of(value)) || Numbers.integer(Bytes.of(value)) < 1) {
                throw new RedisError("ERR client-id should be greater than 0");
            }
            return client -> value.equals(Long.toString(client.id));
        } else if (option.is("ADDR")) {
            return client -> value.equals(client.address);
        } else if (option.is("LADDR")) {
            return client -> value.equals(client.localAddress);
        } else if (option.is("USER")) {
            if (!value.equals("default")) {
                throw new RedisError("ERR No such user '" + value + "'");
            }
            return _ -> true;
        } else if (option.is("TYPE")) {
            String type = value.toLowerCase(Locale.ROOT);
            if (!TYPES.contains(type)) {
                throw new RedisError("ERR Unknown client type '" + value + "'");
            }
            return client -> type.equals(client.subscriptions() > 0 ? "pubsub" : "normal");
        }
        throw RedisError.syntax();
    }

    private Reply kill(Client self, List<Bytes> arguments) {
        List<Client> victims = new ArrayList<>(server.clients());
        boolean isOldForm = arguments.size() == 3;
        boolean skipsSelf = !isOldForm;
        if (isOldForm) {
            victims.removeIf(client -> !client.address.equals(arguments.get(2).toString()));
            if (victims.isEmpty()) {
                throw new RedisError("ERR No such client");
            }
        } else if (arguments.size() % 2 != 0) {
            throw RedisError.syntax();
        }
        for (int i = 2; i + 1 < arguments.size(); i += 2) {
            Bytes value = arguments.get(i + 1);
            if (arguments.get(i).is("SKIPME") && (value.is("YES") || value.is("NO"))) {
                skipsSelf = value.is("YES");
            } else {
                victims.removeIf(filter(arguments.get(i), value.toString()).negate());
            }
        }
        if (skipsSelf) {
            victims.remove(self);
        }
        for (Client victim : victims) {
            if (victim == self) {
                self.isClosing = true;
            } else {
                server.close(victim);
            }
        }
        return isOldForm ? Reply.OK : Reply.of(victims.size());
    }

    private Reply unblock(List<Bytes> arguments) {
        long id = Numbers.integer(arguments.get(2));
        boolean isError = arguments.size() > 3 && arguments.get(3).is("ERROR");
        if (arguments.size() > 3 && !isError && !arguments.get(3).is("TIMEOUT")) {
            throw new RedisError("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        }
        for (Client client : server.clients()) {
            if (client.id == id && client.stalledOn != null && server.requests().isBlocked(client)) {
                client.stalledOn.isUnblocked = isError;
                server.requests().cancel(client.stalledOn);
                return Reply.ONE;
            }
        }
        return Reply.ZERO;
    }
}
