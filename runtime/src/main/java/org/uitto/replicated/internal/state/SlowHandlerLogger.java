package org.uitto.replicated.internal.state;

import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names the application code that keeps a leader from handling further commands. Not thread-safe. */
final class SlowHandlerLogger {
    private static final Logger LOG = LoggerFactory.getLogger(SlowHandlerLogger.class);
    private static final long THRESHOLD_MILLIS = 2_000;

    private final ActorContext<?> context;
    private final LongSupplier clock;

    /** @param clock milliseconds */
    SlowHandlerLogger(ActorContext<?> context, LongSupplier clock) {
        this.context = context;
        this.clock = clock;
    }

    long nowMillis() {
        return clock.getAsLong();
    }

    /**
     * Logs a warning if the code that has just returned was slow.
     *
     * @param role the words before the class of {@code subject}, which is a command or an event
     * @param startMillis from {@link #nowMillis()}
     */
    void check(long startMillis, String role, @Nullable Object subject, @Nullable String entityId) {
        long millis = nowMillis() - startMillis;
        if (millis >= THRESHOLD_MILLIS) {
            LOG.warn(
                    "Slow handler: {} {}{} took {} ms in replica {}, and the group's other commands had to wait. Move blocking work to a dispatcher of your own, and send its result as a command.",
                    role,
                    subject == null
                            ? "a command without events"
                            : subject.getClass().getName(),
                    entityId == null ? "" : " for entity \"" + entityId.replaceAll("\\p{Cntrl}", "?") + "\"",
                    millis,
                    context.getSelf().path().name());
        }
    }
}
