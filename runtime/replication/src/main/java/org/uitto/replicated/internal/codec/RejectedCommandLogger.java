package org.uitto.replicated.internal.codec;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.part.InPart;

/**
 * Logs rejected commands: with a stack trace the first time that a command class fails with this exception at this
 * location, and as a single line afterwards, because such commands usually repeat. Not thread-safe.
 */
public final class RejectedCommandLogger {
    private final Supplier<Logger> log;
    private final Set<String> logged = new HashSet<>();

    public RejectedCommandLogger(Supplier<Logger> log) {
        this.log = log;
    }

    /**
     * Logs that a command was rejected.
     *
     * @param problem the text that follows the command's class name
     */
    public void logRejection(Object command, String problem, Throwable reason) {
        String name = command instanceof InPart inPart
                ? inPart.message().getClass().getName() + " of " + inPart.part()
                : command.getClass().getName();
        Level level = reason instanceof CodecException ? Level.ERROR : Level.WARN;
        String location =
                Arrays.stream(reason.getStackTrace()).limit(1).toList().toString();
        if (logged.add(name + reason.getClass() + location)) {
            log.get().atLevel(level).setCause(reason).log("Command {} {}", name, problem);
        } else {
            log.get().atLevel(level).log("Command {} {}: {}", name, problem, reason.getMessage());
        }
    }
}
