package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.ReplicatedConfig;
import org.uitto.samples.redis.types.ScriptCache;

/** Internal commands that nodes send to the store, so that they are ordered with the commands on keys. */
public final class InternalCommands {
    public static final String PREFIX = "uitto.";
    public static final String PUBLISH = "publish";
    public static final String CONFIG_SET = "config|set";

    private static final Bytes PUBLISH_COUNTED = Bytes.of(PREFIX + PUBLISH);
    private static final Bytes SET = Bytes.of(PREFIX + "config");
    private static final Bytes FIXED_REPLY = Bytes.of(PREFIX + "answer");
    private static final Bytes GROUPS = Bytes.of(PREFIX + "groups");

    private static final Bytes SCRIPT = Bytes.of(PREFIX + "script");

    /** Empties the script cache. */
    public static final List<Bytes> FLUSH_SCRIPTS = List.of(SCRIPT, Bytes.of("FLUSH"));

    /** Removes expired keys. */
    public static final List<Bytes> EXPIRE = List.of(Bytes.of(PREFIX + "expire"));

    /** Keeps each run short. */
    private static final int MAX_EXPIRED_PER_RUN = 10_000;

    private InternalCommands() {}

    static void addTo(CommandTable all) {
        all.addUnkeyed(PUBLISH, 3, "pubsub loading stale fast", InternalCommands::publishAndCount);
        all.addUnkeyed(PUBLISH_COUNTED.toString(), 4, "pubsub", InternalCommands::publishAndCount);
        SubscriptionRegistry.addTo(all);
        all.addUnkeyed(SET.toString(), -4, "admin", InternalCommands::configSet);
        all.addUnkeyed(EXPIRE.getFirst().toString(), 1, "write", InternalCommands::removeExpired);
        all.addUnkeyed(FIXED_REPLY.toString(), 2, "noscript", call -> new Reply.Encoded(call.arg(1)));
        all.addUnkeyed(GROUPS.toString(), 2, "write", InternalCommands::groups);
        all.addUnkeyed(SCRIPT.toString(), -2, "noscript", InternalCommands::changeScripts);
    }

    /** Builds the command that caches the script of a {@code SCRIPT LOAD}. */
    public static List<Bytes> loadScript(Bytes source) {
        return List.of(SCRIPT, Bytes.of("LOAD"), source);
    }

    /** Builds the command that caches the script of an {@code EVAL}. */
    public static List<Bytes> cacheScript(Bytes source) {
        return List.of(SCRIPT, Bytes.of("EVAL"), source);
    }

    /** Returns whether a command changes only the script cache. Release 0.2 does not know such commands. */
    public static boolean changesScripts(List<Bytes> arguments) {
        return arguments.getFirst().equals(SCRIPT);
    }

    private static Reply changeScripts(CommandInvocation call) {
        ScriptCache scripts = call.context().isVersion3()
                ? call.keyspace().scripts().durable()
                : call.keyspace().scripts();
        if (call.is(1, "FLUSH")) {
            call.context().set(scripts.cleared());
        } else {
            call.context()
                    .set(call.is(1, "LOAD") ? scripts.plusLoaded(call.arg(2)) : scripts.plusEvaluated(call.arg(2)));
        }
        return Reply.OK;
    }

    private static Reply removeExpired(CommandInvocation call) {
        int left = MAX_EXPIRED_PER_RUN;
        for (int database = 0; database < Keyspace.DATABASES; database++) {
            for (Bytes key : call.keyspace().database(database).expired(call.nowMillis(), left)) {
                call.remove(new DatabaseKey(database, key));
                left--;
            }
        }
        return Reply.OK;
    }

    /** Builds the command that returns the number of groups; a new store first records {@code configured}. */
    public static List<Bytes> groups(int configured) {
        return List.of(GROUPS, Bytes.of(configured));
    }

    private static Reply groups(CommandInvocation call) {
        Long stored = call.keyspace().settings().get(ReplicatedConfig.GROUPS);
        if (stored != null) {
            return Reply.of(stored);
        } else if (call.keyspace().changes() > 0) {
            return Reply.ONE; // The store predates this command.
        }
        call.set(ReplicatedConfig.GROUPS, call.integer(1));
        return Reply.of(call.integer(1));
    }

    private static Reply publishAndCount(CommandInvocation call) {
        call.publish(call.arg(1), call.arg(2));
        return Reply.of(SubscriptionRegistry.of(call).receivers(call));
    }

    /** Builds a {@code PUBLISH} with the number of subscribers on the publisher's node. */
    public static List<Bytes> publish(List<Bytes> arguments, long receivers) {
        return List.of(PUBLISH_COUNTED, arguments.get(1), arguments.get(2), Bytes.of(receivers));
    }

    /**
     * Returns the replicated part of a {@code CONFIG SET}, or its local part.
     *
     * @return null if that part is empty
     */
    public static @Nullable List<Bytes> config(List<Bytes> arguments, boolean isReplicated) {
        if (arguments.size() % 2 != 0) {
            return null;
        }
        Set<String> names = new HashSet<>();
        List<Bytes> part = new ArrayList<>(List.of(isReplicated ? SET : arguments.get(0), arguments.get(1)));
        for (int i = 2; i < arguments.size(); i += 2) {
            String name = arguments.get(i).toString().toLowerCase(Locale.ROOT);
            if (!names.add(name)) {
                throw new RedisError(
                        "ERR CONFIG SET failed (possibly related to argument '" + name + "') - duplicate parameter");
            }
            if ((ReplicatedConfig.named(arguments.get(i)) != null) == isReplicated) {
                part.addAll(arguments.subList(i, i + 2));
            }
        }
        return part.size() == 2 ? null : part;
    }

    /** Builds a command that returns a reply computed by the node, for use in a transaction. */
    public static List<Bytes> fixedReply(Bytes reply) {
        return List.of(FIXED_REPLY, reply);
    }

    /** Implements {@code CONFIG SET}. */
    static Reply configSet(CommandInvocation call) {
        if (!call.is(1, "SET") || call.count() % 2 != 0) {
            throw RedisError.syntax();
        }
        for (int i = 2; i < call.count(); i += 2) {
            ReplicatedConfig setting = ReplicatedConfig.named(call.arg(i));
            if (setting == ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS) {
                setNotifications(call, KeyspaceNotifier.parse(call.arg(i + 1).toString()));
                continue;
            }
            long value = ReplicatedConfig.number(call.arg(i + 1).toString().toLowerCase(Locale.ROOT));
            if (setting == null || value < 0) {
                throw new RedisError("ERR CONFIG SET failed (possibly related to argument '" + call.arg(i)
                        + "') - argument must be a number of 0 or more");
            }
            call.set(setting, value);
        }
        return Reply.OK;
    }

    private static void setNotifications(CommandInvocation call, long flags) {
        if (flags == call.setting(ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS)) {
            return;
        }
        call.context().useVersion3();
        call.set(ReplicatedConfig.NOTIFY_KEYSPACE_EVENTS, flags);
    }
}
