package org.uitto.samples.redis.server;

import java.util.Set;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.scripting.RunningScripts;

/**
 * Refuses commands with {@code BUSY} while a script has been running on this node for too long, and implements {@code SCRIPT KILL}. By
 * default, scripts reach their time limit first. Confined to the {@link RedisServer}'s thread.
 */
final class BusyScriptGuard {
    private static final String BUSY =
            "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";

    private static final Set<String> ALLOWED =
            Set.of("script|kill", "multi", "discard", "watch", "unwatch", "auth", "hello", "reset", "quit");

    /** The parameter {@code busy-reply-threshold}, also named {@code lua-time-limit}; 0 to refuse nothing. */
    long thresholdMillis = 5000;

    private final RunningScripts scripts;

    BusyScriptGuard(RunningScripts scripts) {
        this.scripts = scripts;
    }

    void addTo(LocalCommands all) {
        all.addSubcommand("script", "kill", 2, (_, _) -> {
            if (!scripts.kill()) {
                throw new RedisError("NOTBUSY No scripts in execution right now.");
            }
            return Reply.OK;
        });
    }

    /** @throws RedisError if the node is busy; a refused {@code EXEC} also ends the client's transaction */
    void check(Client client, Command command) {
        if (thresholdMillis == 0 || scripts.elapsedMillis() < thresholdMillis || ALLOWED.contains(command.name())) {
            return;
        } else if (command.name().equals(TransactionCommands.EXEC)) {
            TransactionCommands.reset(client);
            throw new RedisError("EXECABORT Transaction discarded because of: " + BUSY);
        }
        throw new RedisError(BUSY);
    }
}
