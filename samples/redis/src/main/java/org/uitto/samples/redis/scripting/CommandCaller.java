package org.uitto.samples.redis.scripting;

import java.util.List;
import java.util.Set;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/** Checks and executes the commands that one run of a script calls. */
final class CommandCaller {
    /** The blocking commands that Redis 7.0 refuses in scripts. The others return at once. */
    private static final Set<String> BLOCKING =
            Set.of("blpop", "brpop", "brpoplpush", "blmove", "bzpopmin", "bzpopmax");

    /** The writes must fit in one event of 8 MiB, see {@code redis-node.conf}. */
    private static final long MAX_LOGGED_BYTES = 7 * 1024 * 1024;

    private final ExecutionContext context;
    private final ScriptHost host;
    private final Script script;
    private final ResourceMeter meter;
    private final boolean isReadOnly;
    private boolean hasWritten;
    private long loggedBytes;

    /**
     * @param isReadOnlyCommand whether the client has sent {@code EVAL_RO} or {@code EVALSHA_RO}
     * @throws RedisError if the script's flags do not allow it to run
     */
    CommandCaller(
            ExecutionContext context, ScriptHost host, Script script, ResourceMeter meter, boolean isReadOnlyCommand) {
        this.context = context;
        this.host = host;
        this.script = script;
        this.meter = meter;
        this.isReadOnly = isReadOnlyCommand || script.has(Script.Flag.NO_WRITES);
        boolean declaresWrites = script.hasShebang() && !script.has(Script.Flag.NO_WRITES);
        if (script.has(Script.Flag.NO_CLUSTER) && host.isCluster()) {
            throw new RedisError("ERR Can not run script on cluster, 'no-cluster' flag is set.");
        } else if (declaresWrites && isReadOnlyCommand) {
            throw new RedisError("ERR Can not execute a script with write flag using *_ro command.");
        } else if (declaresWrites && !script.has(Script.Flag.ALLOW_OOM) && context.isFull()) {
            throw RedisError.outOfMemory();
        }
    }

    /** Returns whether there is a command of this name. */
    boolean exists(Bytes name) {
        return host.commands().find(name) != null;
    }

    /** Executes a command, and returns its reply or the reason why it is refused. */
    Reply call(List<Bytes> arguments) {
        try {
            Command command = find(arguments);
            check(command, arguments);
            boolean isOnKeyspace = context.commands().find(arguments.getFirst()) != null;
            return isOnKeyspace ? runOnKeyspace(command, arguments) : runWithoutKeyspace(command, arguments);
        } catch (RedisError refusal) {
            return refusal.reply();
        }
    }

    private Command find(List<Bytes> arguments) {
        Command command = null;
        try {
            command = host.commands().named(arguments);
        } catch (RedisError unknown) {
            if (exists(arguments.getFirst()) && context.commands().find(arguments.getFirst()) == null) {
                throw notAllowed(); // An unsupported subcommand about the node.
            }
        }
        if (command != null && !command.accepts(arguments.size())) {
            throw new RedisError("ERR Wrong number of args calling Redis command from script");
        } else if (command == null || command.name().startsWith(InternalCommands.PREFIX)) {
            throw new RedisError("ERR Unknown Redis command called from script");
        }
        return command;
    }

    private void check(Command command, List<Bytes> arguments) {
        if (command.has(Command.Flag.NOSCRIPT) || BLOCKING.contains(command.name())) {
            throw notAllowed();
        } else if (command.name().startsWith("xread") && hasBlockOption(arguments)) {
            throw new RedisError("ERR " + command.name() + " command is not allowed with BLOCK option from scripts");
        } else if (isReadOnly
                && (command.has(Command.Flag.WRITE) || command.name().equals(InternalCommands.PUBLISH))) {
            throw new RedisError("ERR Write commands are not allowed from read-only scripts.");
        } else if (command.has(Command.Flag.DENYOOM) && !hasWritten && !script.hasShebang() && context.isFull()) {
            throw RedisError.outOfMemory(); // As in Redis, a script that has started to write may finish.
        } else if (!host.ownsKeys(command, arguments)) {
            throw new RedisError("ERR Script attempted to access a non local key in a cluster node");
        }
    }

    private static boolean hasBlockOption(List<Bytes> arguments) {
        for (int i = 1; i < arguments.size() && !arguments.get(i).is("STREAMS"); ) {
            if (arguments.get(i).is("BLOCK")) {
                return true;
            }
            i += arguments.get(i).is("GROUP") ? 3 : 1;
        }
        return false;
    }

    private static RedisError notAllowed() {
        return new RedisError("ERR This Redis command is not allowed from script");
    }

    private Reply runOnKeyspace(Command command, List<Bytes> arguments) {
        long bytesBefore = context.state().bytes();
        int changesBefore = context.changes().size();
        Reply reply = context.run(arguments);
        hasWritten |= command.has(Command.Flag.WRITE);
        if (context.changes().size() > changesBefore) {
            noteWrite(arguments, context.state().bytes() - bytesBefore);
        }
        meter.checkTime(); // A command may take long.
        return reply;
    }

    private void noteWrite(List<Bytes> arguments, long growthBytes) {
        long bytes = 0;
        for (Bytes argument : arguments) {
            bytes += argument.length();
        }
        meter.retain(Math.max(growthBytes, bytes + (long) ResourceMeter.NUMBER_BYTES * arguments.size()));
        loggedBytes += bytes + (long) Integer.BYTES * arguments.size();
        if (loggedBytes > MAX_LOGGED_BYTES) {
            throw new ScriptException(
                    ScriptException.Kind.MEMORY_LIMIT,
                    "Script exceeded the limit of " + MAX_LOGGED_BYTES
                            + " bytes of write commands; split it into several runs");
        }
    }

    /** Executes the commands of a node that need neither a connection nor the node's state. */
    private Reply runWithoutKeyspace(Command command, List<Bytes> arguments) {
        return switch (command.name()) {
            case "ping" -> arguments.size() == 1 ? new Reply.Simple("PONG") : Reply.of(arguments.get(1));
            case "echo" -> Reply.of(arguments.get(1));
            case "time" -> host.time();
            default -> throw notAllowed();
        };
    }
}
