package org.uitto.samples.redis.scripting;

import static org.luaj.vm2.LuaValue.NONE;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.ScriptCache;

/** The {@code redis} library. An instance is its state during one run. */
record RedisLibrary(CommandCaller caller, ReplyConverter converter) {
    private static final Logger LOG = LoggerFactory.getLogger(RedisLibrary.class);
    private static final List<Level> LOG_LEVELS = List.of(Level.TRACE, Level.DEBUG, Level.INFO, Level.WARN);
    private static final int MAX_LOGGED_BYTES = 1024;

    /** A log line takes about as long as this many instructions. */
    private static final int STEPS_PER_LOG_LINE = 1024;

    private static final int REPL_ALL = 3;

    static Table create() {
        Table library = new Table();
        library.define("call", in -> of(in).call(in, true));
        library.define("pcall", in -> of(in).call(in, false));
        library.define(
                "error_reply",
                in -> isOneString(in) ? errorReply(in.text(1)) : error("wrong number or type of arguments"));
        library.define(
                "status_reply",
                in -> isOneString(in)
                        ? Table.of(ReplyConverter.OK, in.get(1))
                        : error("wrong number or type of arguments"));
        library.define("sha1hex", RedisLibrary::sha1);
        library.define("log", RedisLibrary::log);
        library.define("setresp", RedisLibrary::setProtocolVersion);
        library.define("acl_check_cmd", RedisLibrary::checkPermission);
        library.define("set_repl", RedisLibrary::setReplication);
        library.define("replicate_commands", _ -> LuaValue.TRUE); // Effects are always replicated.
        library.define("breakpoint", _ -> LuaValue.FALSE); // As in Redis outside its debugger.
        library.define("debug", _ -> NONE);
        List<String> levels = List.of("LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING");
        levels.forEach(level -> library.rawset(level, LuaValue.valueOf(levels.indexOf(level))));
        List<String> targets = List.of("REPL_NONE", "REPL_AOF", "REPL_REPLICA", "REPL_ALL");
        targets.forEach(target -> library.rawset(target, LuaValue.valueOf(targets.indexOf(target))));
        library.rawset("REPL_SLAVE", library.rawget("REPL_REPLICA"));
        library.rawset("REDIS_VERSION", LuaValue.valueOf("7.0.15"));
        library.rawset("REDIS_VERSION_NUM", LuaValue.valueOf(0x07000f));
        return library;
    }

    private static RedisLibrary of(Arguments in) {
        return in.interpreter().state(RedisLibrary.class, () -> {
            throw new IllegalStateException("The script runs without a keyspace");
        });
    }

    private Varargs call(Arguments in, boolean raisesErrors) {
        List<Bytes> arguments = new ArrayList<>(in.count());
        for (int i = 1; i <= in.count(); i++) {
            if (in.get(i) instanceof LuaString text) {
                in.meter().scan(text);
                arguments.add(LuaStrings.bytes(text));
            } else if (in.get(i) instanceof LuaNumber number) {
                arguments.add(Bytes.of(Numbers.text(number.todouble())));
            }
        }
        Reply reply;
        if (in.count() == 0) {
            reply = new Reply.Error("ERR Please specify at least one argument for this redis lib call");
        } else if (arguments.size() < in.count()) {
            reply = new Reply.Error("ERR Lua redis lib command arguments must be strings or integers");
        } else {
            reply = caller.call(arguments);
        }
        if (raisesErrors && reply instanceof Reply.Error) {
            throw ScriptException.of(converter.toLua(reply));
        }
        return converter.toLua(reply);
    }

    private static boolean isOneString(Arguments in) {
        return in.count() == 1 && in.get(1) instanceof LuaString;
    }

    private static Table error(String message) {
        return Table.of(ReplyConverter.ERR, LuaStrings.of("ERR " + message));
    }

    /** The first word of a text is its error code, unless it is the only one. */
    private static Table errorReply(String given) {
        String text = (given.startsWith("-") ? given.substring(1) : given).replaceFirst("(?<![\r\n])[\r\n]++$", "");
        return text.contains(" ") ? Table.of(ReplyConverter.ERR, LuaStrings.of(text)) : error(text);
    }

    private static Varargs sha1(Arguments in) {
        if (in.count() != 1) {
            throw ScriptException.of(error("wrong number of arguments"));
        }
        LuaString text = in.get(1).isstring() ? in.string(1) : LuaValue.EMPTYSTRING;
        in.meter().scan(text);
        return LuaStrings.of(ScriptCache.digest(LuaStrings.bytes(text)));
    }

    private static Varargs log(Arguments in) {
        if (in.count() < 2) {
            throw ScriptException.of(error("redis.log() requires two arguments or more."));
        } else if (in.interpreter().toNumber(in.get(1)) == null) {
            throw ScriptException.of(error("First argument must be a number (log level)."));
        } else if (in.integer(1) < 0 || in.integer(1) >= LOG_LEVELS.size()) {
            throw ScriptException.of(error("Invalid debug level."));
        }
        StringJoiner line = new StringJoiner(" ");
        for (int i = 2; i <= in.count() && line.length() < MAX_LOGGED_BYTES; i++) {
            if (in.get(i).isstring()) {
                line.add(LuaStrings.decoded(
                        LuaStrings.slice(in.string(i), 0, Math.min(in.string(i).m_length, MAX_LOGGED_BYTES))));
            }
        }
        in.meter().step(STEPS_PER_LOG_LINE);
        LOG.atLevel(LOG_LEVELS.get(in.integer(1)))
                .log("Script: {}", line.toString().replaceAll("\\p{Cntrl}", " "));
        return NONE;
    }

    private static Varargs setProtocolVersion(Arguments in) {
        if (in.count() != 1) {
            throw ScriptException.of(error("redis.setresp() requires one argument."));
        } else if (in.integer(1) != 2 && in.integer(1) != 3) {
            throw ScriptException.of(error("RESP version must be 2 or 3."));
        }
        of(in).converter.useResp3(in.integer(1) == 3);
        return NONE;
    }

    /** The only user may run every command. */
    private static Varargs checkPermission(Arguments in) {
        if (!of(in).caller.exists(LuaStrings.bytes(in.string(1)))) {
            throw ScriptException.of(error("Invalid command passed to redis.acl_check_cmd()"));
        }
        return LuaValue.TRUE;
    }

    /** Accepts every target, but all writes are replicated, because the replicas must have the same state. */
    private static Varargs setReplication(Arguments in) {
        if (in.count() != 1) {
            throw ScriptException.of(error("redis.set_repl() requires one argument."));
        } else if ((in.integer(1) & ~REPL_ALL) != 0) {
            throw ScriptException.of(
                    error("Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE."));
        }
        return NONE;
    }
}
