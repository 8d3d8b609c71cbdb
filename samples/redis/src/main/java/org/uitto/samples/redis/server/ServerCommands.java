package org.uitto.samples.redis.server;

import com.esotericsoftware.kryo.io.Output;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.Glob;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;

/** The server, cluster and introspection commands. */
final class ServerCommands {
    private static final int DIGEST_LENGTH = 40;

    private final RedisServer server;
    private final ConfigParameters parameters;

    private ServerCommands(RedisServer server, RedisSettings settings) {
        this.server = server;
        this.parameters = new ConfigParameters(settings, server);
    }

    static void addTo(LocalCommands all, RedisServer server, ServerClock clock, RedisSettings settings) {
        ServerCommands commands = new ServerCommands(server, settings);
        Info info = new Info(server, clock, settings);
        all.add("info", -1, "loading stale", (_, arguments) -> info.of(arguments.subList(1, arguments.size())));
        String saving = "admin noscript no_multi";
        all.add("save", 1, saving, (_, _) -> Reply.OK); // Everything is already durable.
        all.add("bgsave", -1, saving, (_, _) -> new Reply.Simple("Background saving started"));
        all.add("lastsave", 1, "loading stale fast", (_, _) -> Reply.of(clock.nowMillis() / 1000));
        all.add(
                "bgrewriteaof",
                1,
                "admin noscript",
                (_, _) -> new Reply.Simple(
                        "Background append only file rewriting started")); // The log is compacted automatically.
        all.add("shutdown", -1, saving, (_, _) -> {
            throw new RedisError(
                    "ERR Errors trying to SHUTDOWN. SHUTDOWN is not supported: stop the node's process instead.");
        });
        all.add("time", 1, "loading stale fast", (_, _) -> clock.time());
        all.add("wait", 3, "noscript", (_, arguments) -> commands.awaitReplicas(arguments));
        all.add("role", 1, "noscript loading stale fast", (_, _) -> commands.role());
        all.addContainer("function", "noscript");
        all.addSubcommand("function", "flush", -2, (_, _) -> Reply.OK); // Functions are not supported.
        all.addSubcommand("function", "list", -2, (_, _) -> Reply.EMPTY_ARRAY);
        commands.addConfig(all);
        commands.addCommand(all);
        commands.addCluster(all);
        commands.addDebug(all);
        server.statistics().slowLog.addTo(all);
        server.statistics().latency.addTo(all, server.statistics().calls);
    }

    private void addConfig(LocalCommands all) {
        all.addContainer("config", "admin noscript loading stale");
        all.addSubcommand(
                "config",
                "get",
                -3,
                (_, arguments) -> parameters.get(
                        arguments.subList(2, arguments.size()), server.store().latest(0)));
        all.addSubcommand(
                "config", "set", -4, (_, arguments) -> parameters.set(arguments.subList(2, arguments.size())));
        all.addSubcommand("config", "rewrite", 2, (_, _) -> {
            throw new RedisError("ERR The server is running without a config file");
        });
        all.addSubcommand("config", "resetstat", 2, (_, _) -> {
            server.statistics().reset();
            return Reply.OK;
        });
    }

    /** Every acknowledged write is already durable on a majority: the leader and at least half of the other nodes. */
    private Reply awaitReplicas(List<Bytes> arguments) {
        Numbers.integer(arguments.get(1));
        if (Numbers.integer(arguments.get(2)) < 0) {
            throw new RedisError("ERR timeout is negative");
        }
        return Reply.of(server.cluster().size() / 2);
    }

    private Reply role() {
        return server.cluster().role(server.store().changes());
    }

    private void addCluster(LocalCommands all) {
        ClusterView cluster = server.cluster();
        all.addContainer("cluster", "loading stale");
        all.addSubcommand("cluster", "keyslot", 3, (_, arguments) -> Reply.of(Slots.of(arguments.get(2))));
        Map<String, Supplier<Reply>> replies = Map.of(
                "slots", cluster::slots,
                "shards", cluster::shards,
                "nodes", () -> new Reply.Verbatim(cluster.lines()),
                "info", () -> new Reply.Verbatim(cluster.info()),
                "myid", () -> Reply.of(cluster.ownId()));
        replies.forEach((name, reply) -> all.addSubcommand("cluster", name, 2, (_, _) -> {
            if (!cluster.isCluster()) {
                throw new RedisError("ERR This instance has cluster support disabled");
            }
            return reply.get();
        }));
    }

    /**
     * {@code COMMAND DOCS} is omitted, so that {@code redis-cli} uses its built-in documentation, which is complete.
     */
    private void addCommand(LocalCommands all) {
        CommandTable known = server.commands();
        all.add("command", -1, "loading stale", (_, _) -> describe(known.all()));
        all.addSubcommand("command", "help", 2, (_, _) -> known.help("command"));
        all.addSubcommand("command", "count", 2, (_, _) -> Reply.of(known.all().size()));
        all.addSubcommand(
                "command",
                "info",
                -2,
                (_, arguments) -> arguments.size() == 2
                        ? describe(known.all())
                        : Reply.array(
                                arguments.stream().skip(2).map(this::describe).toList()));
        all.addSubcommand("command", "list", -2, (_, arguments) -> list(arguments));
        all.addSubcommand("command", "getkeys", -3, (_, arguments) -> {
            List<Bytes> target = arguments.subList(2, arguments.size());
            List<Bytes> keys = known.of(target).keys(target);
            if (keys.isEmpty()) {
                throw new RedisError("ERR The command has no key arguments");
            }
            return Reply.bulks(keys);
        });
    }

    private Reply list(List<Bytes> arguments) {
        boolean isFiltered = arguments.size() == 5
                && arguments.get(2).is("FILTERBY")
                && arguments.get(3).is("PATTERN");
        if (arguments.size() > 2 && !isFiltered) {
            throw RedisError.syntax();
        }
        Glob pattern = new Glob(isFiltered ? arguments.get(4) : Bytes.of("*"));
        List<Bytes> names = new ArrayList<>();
        for (Command command : server.commands().all()) {
            names.add(Bytes.of(command.name()));
            server.commands().subcommands(command.name()).forEach(each -> names.add(Bytes.of(each.name())));
        }
        return Reply.bulks(names.stream().filter(pattern::matches).toList());
    }

    private Reply describe(Collection<Command> commands) {
        return Reply.array(commands.stream().map(this::describe).toList());
    }

    private Reply describe(Bytes name) {
        Command command = server.commands().find(name);
        return command == null ? Reply.NULL_ARRAY : describe(command);
    }

    private Reply describe(Command command) {
        List<Reply> flags = new ArrayList<>();
        command.flags().forEach(flag -> flags.add(new Reply.Simple(flag.toString())));
        return Reply.array(
                Reply.of(command.name()),
                Reply.of(command.arity()),
                new Reply.Set(flags),
                Reply.of(command.firstKey()),
                Reply.of(command.lastKey()),
                Reply.of(command.step()),
                new Reply.Set(List.of()),
                Reply.EMPTY_ARRAY,
                Reply.EMPTY_ARRAY,
                describe(server.commands().subcommands(command.name())));
    }

    /** Adds the harmless {@code DEBUG} subcommands that Redis' test suite uses. */
    private void addDebug(LocalCommands all) {
        all.addContainer("debug", "admin noscript loading stale");
        all.addSubcommand("debug", "digest", 2, (_, _) -> {
            Hasher hasher = Hashing.sha256().newHasher();
            for (Keyspace group : server.store().latest()) {
                for (int database = 0; database < Keyspace.DATABASES; database++) {
                    group.database(database).entries().forEach(each -> {
                        hasher.putBytes(each.getKey().shared());
                        hasher.putBytes(digest(each.getValue()).getBytes(StandardCharsets.US_ASCII));
                    });
                }
            }
            return new Reply.Simple(hasher.hash().toString().substring(0, DIGEST_LENGTH));
        });
        all.addSubcommand("debug", "digest-value", -2, (client, arguments) -> {
            List<Reply> digests = new ArrayList<>();
            for (Bytes key : arguments.subList(2, arguments.size())) {
                digests.add(new Reply.Simple(digest(server.store().entry(client.database, key))));
            }
            return Reply.array(digests);
        });
        all.addSubcommand("debug", "object", -3, (client, arguments) -> {
            Keyspace.Entry entry = server.store().entry(client.database, arguments.get(2));
            if (entry == null) {
                throw new RedisError("ERR no such key");
            }
            return new Reply.Simple(
                    "Value at:0x0 refcount:1 encoding:" + entry.value().encoding() + " serializedlength:"
                            + entry.value().bytes() + " lru:0 lru_seconds_idle:0");
        });
        // No-ops: everything is already durable, and there are no quicklists.
        for (String name : List.of("reload", "loadaof", "set-active-expire", "quicklist-packed-threshold", "jmap")) {
            all.addSubcommand("debug", name, -2, (_, _) -> Reply.OK);
        }
    }

    private static String digest(Keyspace.@Nullable Entry entry) {
        Output output = new Output(1024, -1);
        if (entry != null) {
            entry.value().kind().write(output, entry.value());
        }
        return Hashing.sha256().hashBytes(output.toBytes()).toString().substring(0, DIGEST_LENGTH);
    }
}
