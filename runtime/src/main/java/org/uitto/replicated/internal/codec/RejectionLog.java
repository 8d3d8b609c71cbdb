package org.uitto.replicated.internal.codec;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Says why commands were rejected: with the whole stack the first time that one fails in this way at this place, and then in a line, since
 * whoever sends one such command sends many. Not thread-safe.
 */
public final class RejectionLog {
    private final Supplier<Logger> log;
    private final Set<String> told = new HashSet<>();

    public RejectionLog(Supplier<Logger> log) {
        this.log = log;
    }

    /** @param why follows the command's name */
    public void tell(Object command, String why, Throwable reason) {
        String name = command.getClass().getName();
        Level level = reason instanceof CodecException ? Level.ERROR : Level.WARN;
        String place = Arrays.stream(reason.getStackTrace()).limit(1).toList().toString();
        if (told.add(name + reason.getClass() + place)) {
            log.get().atLevel(level).setCause(reason).log("Command {} {}", name, why);
        } else {
            log.get().atLevel(level).log("Command {} {}: {}", name, why, reason.getMessage());
        }
    }
}
