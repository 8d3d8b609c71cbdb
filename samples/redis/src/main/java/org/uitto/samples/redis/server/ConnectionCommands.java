package org.uitto.samples.redis.server;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Set;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.DatabaseCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/** The connection commands, except those of {@link ClientCommands}. */
final class ConnectionCommands {
    /** The Redis version that this server reports; clients use it to detect features. */
    static final String REDIS_VERSION = "7.0.15";

    private static final Set<String> ALLOWED_IN_SUBSCRIBER_MODE =
            Set.of("subscribe", "psubscribe", "unsubscribe", "punsubscribe", "ping", "quit", "reset");

    private static final Set<String> NOT_QUEUED = Set.of("multi", "exec", "discard", "watch", "quit", "reset");

    private final RedisServer server;
    private final RedisSettings settings;

    private ConnectionCommands(RedisServer server, RedisSettings settings) {
        this.server = server;
        this.settings = settings;
    }

    static void addTo(LocalCommands all, RedisServer server, RedisSettings settings) {
        ConnectionCommands commands = new ConnectionCommands(server, settings);
        String preAuthFlags = "noscript loading stale fast no_auth";
        all.add("hello", -1, preAuthFlags, commands::hello);
        all.add("auth", -2, preAuthFlags, commands::authenticate);
        all.add("quit", -1, preAuthFlags, (client, _) -> {
            client.isClosing = true;
            return Reply.OK;
        });
        all.add("reset", 1, preAuthFlags, commands::reset);
        all.add("ping", -1, "fast", ConnectionCommands::ping);
        all.add("echo", 2, "fast", (_, arguments) -> Reply.of(arguments.get(1)));
        all.add(DatabaseCommands.SELECT, 2, "loading stale fast", commands::select);
        ClientCommands.addTo(all, server);
        all.add("readonly", 1, "loading stale fast", (client, _) -> setReadOnly(client, true));
        all.add("readwrite", 1, "loading stale fast", (client, _) -> setReadOnly(client, false));
        all.add("asking", 1, "fast", (_, _) -> Reply.OK);
    }

    private Reply select(Client client, List<Bytes> arguments) {
        int database = DatabaseCommands.parse(arguments.get(1));
        if (database != 0 && settings.slots().groups() > 1) {
            throw new RedisError("ERR SELECT is not allowed in cluster mode");
        }
        client.database = database;
        return Reply.OK;
    }

    private static Reply setReadOnly(Client client, boolean isReadOnly) {
        client.isReadOnly = isReadOnly;
        return Reply.OK;
    }

    /** @throws RedisError if the client is in subscriber mode and the command is not allowed there */
    static void checkIsAllowed(Client client, Command command) {
        if (client.isInSubscriberMode() && !ALLOWED_IN_SUBSCRIBER_MODE.contains(command.name())) {
            throw new RedisError("ERR Can't execute '" + command.name()
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
    }

    static boolean isNeverQueued(Command command) {
        return NOT_QUEUED.contains(command.name());
    }

    private static Reply ping(Client client, List<Bytes> arguments) {
        if (arguments.size() > 2) {
            throw new RedisError("ERR wrong number of arguments for 'ping' command");
        }
        Bytes text = arguments.size() == 2 ? arguments.get(1) : Bytes.EMPTY;
        return client.isInSubscriberMode()
                ? Reply.array(Reply.of("pong"), Reply.of(text))
                : arguments.size() == 2 ? Reply.of(text) : new Reply.Simple("PONG");
    }

    private Reply hello(Client client, List<Bytes> arguments) {
        int next = 2;
        long version = client.isResp3 ? 3 : 2;
        if (arguments.size() > 1) {
            if (!Numbers.isInteger(arguments.get(1))) {
                throw new RedisError("ERR Protocol version is not an integer or out of range");
            }
            version = Numbers.integer(arguments.get(1));
            if (version != 2 && version != 3) {
                throw new RedisError("NOPROTO unsupported protocol version");
            }
        }
        String name = client.name;
        while (next < arguments.size()) {
            if (arguments.get(next).is("AUTH") && next + 2 < arguments.size()) {
                authenticate(client, arguments.get(next + 1), arguments.get(next + 2));
                next += 3;
            } else if (arguments.get(next).is("SETNAME") && next + 1 < arguments.size()) {
                name = checkedName(arguments.get(next + 1));
                next += 2;
            } else {
                throw new RedisError("ERR Syntax error in HELLO option '" + arguments.get(next) + "'");
            }
        }
        if (client.needsAuth) {
            throw new RedisError(
                    "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
                            + " <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP"
                            + " protocol version at the same time");
        }
        client.name = name;
        client.isResp3 = version == 3;
        return new Reply.Map(List.of(
                Reply.of("server"), Reply.of("redis"),
                Reply.of("version"), Reply.of(REDIS_VERSION),
                Reply.of("proto"), Reply.of(version),
                Reply.of("id"), Reply.of(client.id),
                Reply.of("mode"), Reply.of(server.cluster().isCluster() ? "cluster" : "standalone"),
                Reply.of("role"), Reply.of(server.cluster().isMaster() ? "master" : "replica"),
                Reply.of("modules"), Reply.EMPTY_ARRAY));
    }

    private Reply authenticate(Client client, List<Bytes> arguments) {
        if (arguments.size() > 3) {
            throw RedisError.syntax();
        } else if (settings.password().isEmpty() && arguments.size() == 2) {
            throw new RedisError(
                    "ERR AUTH <password> called without any password configured for the default user. Are you"
                            + " sure your configuration is correct?");
        }
        boolean hasUser = arguments.size() == 3;
        authenticate(client, hasUser ? arguments.get(1) : Bytes.of("default"), arguments.get(hasUser ? 2 : 1));
        return Reply.OK;
    }

    private void authenticate(Client client, Bytes user, Bytes password) {
        byte[] expected = settings.password().getBytes(StandardCharsets.UTF_8);
        boolean matches = expected.length == 0 || MessageDigest.isEqual(expected, password.shared());
        if (!user.equals(Bytes.of("default")) || !matches) {
            throw new RedisError("WRONGPASS invalid username-password pair or user is disabled.");
        }
        client.needsAuth = false;
    }

    private Reply reset(Client client, List<Bytes> arguments) {
        TransactionCommands.reset(client);
        server.channels().unsubscribeAll(client);
        client.name = "";
        client.database = 0;
        client.isResp3 = false;
        client.isReadOnly = false;
        client.isSilent = false;
        client.skippedReplies = 0;
        client.needsAuth = !settings.password().isEmpty();
        return new Reply.Simple("RESET");
    }

    static String checkedName(Bytes name) {
        for (int i = 0; i < name.length(); i++) {
            if (name.at(i) < '!' || name.at(i) > '~') {
                throw new RedisError("ERR Client names cannot contain spaces, newlines or special characters.");
            }
        }
        return name.toString();
    }
}
