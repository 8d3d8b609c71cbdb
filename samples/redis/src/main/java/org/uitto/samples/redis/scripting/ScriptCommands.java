package org.uitto.samples.redis.scripting;

import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaString;
import org.uitto.samples.redis.commands.BatchTimer;
import org.uitto.samples.redis.commands.CommandInvocation;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.ScriptCache;

/**
 * {@code EVAL}, its variants and {@code SCRIPT}, for one replica. Only the leader runs them. The log holds the commands that a script
 * has called, so followers need no interpreter and scripts need not be deterministic.
 */
public final class ScriptCommands {
    private static final int DIGEST_LENGTH = 40;
    private static final long MAX_COMPILED_BYTES = 32 * 1024 * 1024;

    private static final Bytes WARM_UP_SCRIPT = Bytes.of("""
            local function wrap(...) return {name = 'job:' .. select('#', ...), size = 0.5, ...} end
            for i = 1, 20 do
              local job = cmsgpack.unpack(cmsgpack.pack(cjson.decode(cjson.encode(wrap(i)))))
              for key, value in pairs(job) do redis.pcall('hset', job.name, key, tostring(value)) end
              redis.pcall('zadd', 'jobs', tonumber('1.5') + i, string.format('%d', i):match('%d+'))
            end
            return {unpack(redis.pcall('zrange', 'jobs', 0, -1))}
            """);

    private final ScriptHost host;
    private final TimeAllowance allowance = new TimeAllowance();

    /** Created by the first script, so that a server without scripts does not load the interpreter. */
    private final Supplier<Sandbox> sandbox = Suppliers.memoize(Sandbox::new);

    private final Supplier<Cache<Bytes, Script>> compiled = Suppliers.memoize(() -> CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MAX_COMPILED_BYTES)
            .weigher((Bytes _, Script script) -> (int) script.chunk().bytes() + 1024)
            .build());

    private ScriptCommands(ScriptHost host) {
        this.host = host;
    }

    /** Adds the commands to a table that only one thread at a time executes. */
    public static void addTo(CommandTable all, ScriptHost host) {
        ScriptCommands scripts = new ScriptCommands(host);
        String flags = "noscript stale movablekeys";
        all.addUnkeyed("eval", -3, flags, call -> scripts.evaluate(call, false));
        all.addUnkeyed("eval_ro", -3, "readonly " + flags, call -> scripts.evaluate(call, true));
        all.addUnkeyed("evalsha", -3, flags, call -> scripts.evaluateCached(call, false));
        all.addUnkeyed("evalsha_ro", -3, "readonly " + flags, call -> scripts.evaluateCached(call, true));
        all.addContainer("script", "noscript", 0);
        all.addSubcommand("script", "load", 3, scripts::load);
        all.addSubcommand("script", "exists", -3, scripts::exists);
        all.addSubcommand("script", "flush", -2, ScriptCommands::flush);
        // Commands run one at a time, so no script is running.
        all.addSubcommand("script", "kill", 2, _ -> new Reply.Error("NOTBUSY No scripts in execution right now."));
        all.addSubcommand(
                "script",
                "debug",
                3,
                call -> call.arg(2).is("NO") ? Reply.OK : new Reply.Error("ERR The Lua debugger is not supported"));
    }

    /** Loads the interpreter's classes by running a script on an empty keyspace. */
    public static void warmUp(ScriptHost host) {
        CommandTable commands = CommandTable.ofKeyspace();
        addTo(commands, host);
        new ExecutionContext(commands, Keyspace.EMPTY, 0, 0)
                .run(List.of(Bytes.of("EVAL"), WARM_UP_SCRIPT, Bytes.of(0)));
    }

    private Reply load(CommandInvocation call) {
        Bytes digest = ScriptCache.digest(call.arg(2));
        compile(digest, call.arg(2), call.context());
        if (!scripts(call.context()).isLoaded(digest)) {
            call.context().run(InternalCommands.loadScript(call.arg(2)));
        }
        return Reply.of(digest);
    }

    private Reply exists(CommandInvocation call) {
        return Reply.array(call.args().stream()
                .skip(2)
                .map(digest -> source(normalize(digest), call.context()) == null ? Reply.ZERO : Reply.ONE)
                .toList());
    }

    private static Reply flush(CommandInvocation call) {
        if (call.count() > 3
                || (call.count() == 3 && !call.arg(2).is("SYNC") && !call.arg(2).is("ASYNC"))) {
            throw new RedisError("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        return call.context().run(InternalCommands.FLUSH_SCRIPTS);
    }

    /** Returns the cache as a write would find it, so that a script is added again when the cache becomes durable. */
    private static ScriptCache scripts(ExecutionContext context) {
        ScriptCache scripts = context.state().scripts();
        return scripts.isDurable() || !context.isVersion3() ? scripts : scripts.durable();
    }

    private static Bytes normalize(Bytes digest) {
        return digest.length() == DIGEST_LENGTH ? Bytes.of(Ascii.toLowerCase(digest.toString())) : Bytes.EMPTY;
    }

    private @Nullable Bytes source(Bytes digest, ExecutionContext context) {
        Bytes source = context.state().scripts().source(digest);
        return source == null ? host.sourceInOtherGroups(digest) : source;
    }

    private Reply evaluate(CommandInvocation call, boolean isReadOnly) {
        int keyCount = keyCount(call);
        Bytes digest = ScriptCache.digest(call.arg(1));
        Script script = compile(digest, call.arg(1), call.context());
        if (scripts(call.context()).source(digest) == null) {
            call.context().run(InternalCommands.cacheScript(call.arg(1)));
        }
        return run(call, digest, script, keyCount, isReadOnly);
    }

    private Reply evaluateCached(CommandInvocation call, boolean isReadOnly) {
        Bytes digest = normalize(call.arg(1));
        int keyCount = digest.isEmpty() ? 0 : keyCount(call);
        Bytes source = source(digest, call.context());
        if (source == null) {
            throw new RedisError("NOSCRIPT No matching script. Please use EVAL.");
        }
        return run(call, digest, compile(digest, source, call.context()), keyCount, isReadOnly);
    }

    private static int keyCount(CommandInvocation call) {
        long count = Numbers.integer(call.arg(2));
        if (count > call.count() - 3) {
            throw new RedisError("ERR Number of keys can't be greater than number of args");
        } else if (count < 0) {
            throw new RedisError("ERR Number of keys can't be negative");
        }
        return (int) count;
    }

    private Script compile(Bytes digest, Bytes source, ExecutionContext context) {
        Script script = compiled.get().getIfPresent(digest);
        if (script == null) {
            ResourceMeter meter = startMeter(context.timer());
            try {
                script = Script.compile(source, meter);
            } catch (ScriptException e) {
                noteTimeout(e, context);
                throw new RedisError("ERR Error compiling script (new function): " + e.getMessage());
            } catch (StackOverflowError _) {
                throw new RedisError("ERR Error compiling script (new function): stack overflow");
            } finally {
                context.timer().addScriptNanos(meter.elapsedNanos());
            }
            compiled.get().put(digest, script);
        }
        return script;
    }

    private ResourceMeter startMeter(BatchTimer timer) {
        timer.checkMayStartScript();
        return new ResourceMeter(allowance.next(host.limits()), timer::releaseEventLoopIfSlow);
    }

    private void noteTimeout(ScriptException failure, ExecutionContext context) {
        if (failure.kind() == ScriptException.Kind.TIME_LIMIT) {
            allowance.onTimeout();
            context.timer().onScriptTimeout();
        }
    }

    /** A thrown error undoes the script's writes; a returned one keeps them, as Redis does. */
    private Reply run(CommandInvocation call, Bytes digest, Script script, int keyCount, boolean isReadOnly) {
        ExecutionContext context = call.context();
        Sandbox environment = sandbox.get();
        ResourceMeter meter = startMeter(context.timer());
        ReplyConverter converter = new ReplyConverter(meter, context.isResp3());
        RedisLibrary redis = new RedisLibrary(new CommandCaller(context, host, script, meter, isReadOnly), converter);
        List<Bytes> keys = call.args().subList(3, 3 + keyCount);
        List<Bytes> arguments = call.args().subList(3 + keyCount, call.count());
        host.running().add(meter);
        context.budget().useScriptCheck(meter::checkTime);
        try {
            return converter.toReply(environment.run(script.chunk(), keys, arguments, redis, meter));
        } catch (ScriptException e) {
            String text = describe(e) + " script: " + digest + ", on @user_script:" + e.line() + ".";
            if (e.kind() == ScriptException.Kind.ERROR) {
                return new Reply.Error(text);
            }
            noteTimeout(e, context);
            throw new RedisError(text + " Its writes were undone.");
        } catch (StackOverflowError _) { // The limits on nesting assume the JVM's default stack size.
            throw new RedisError("ERR stack overflow script: " + digest + ". Its writes were undone.");
        } finally {
            host.running().remove(meter);
            context.budget().useScriptCheck(null);
            context.timer().addScriptNanos(meter.elapsedNanos());
        }
    }

    private static String describe(ScriptException failure) {
        if (failure.value() instanceof Table table) {
            return table.rawget(ReplyConverter.ERR) instanceof LuaString text
                    ? LuaStrings.decoded(text)
                    : "ERR unknown error";
        }
        return "ERR " + LuaStrings.decoded(LuaStrings.describe(failure.value()));
    }
}
