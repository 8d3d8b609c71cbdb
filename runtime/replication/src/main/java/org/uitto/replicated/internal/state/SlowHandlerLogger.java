package org.uitto.replicated.internal.state;

import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.protocol.DeadlockDetector;

/** Names the application code that keeps a leader from handling further commands. Not thread-safe. */
final class SlowHandlerLogger {
    private static final Logger LOG = LoggerFactory.getLogger(SlowHandlerLogger.class);
    private static final long THRESHOLD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ActorContext<?> context;
    private final Platform platform;
    private long startNanos;

    SlowHandlerLogger(ActorContext<?> context) {
        this.context = context;
        this.platform = Platform.of(context.getSystem());
    }

    /** Starts the measurement. Each {@link #check} restarts it, so that a batch reads the clock once per command. */
    void start() {
        startNanos = platform.nanoTime();
    }

    /**
     * Logs a warning if the code that has just returned was slow.
     *
     * @param role the words before the class of {@code subject}, which is a command or an event
     */
    void check(String role, @Nullable Object subject, @Nullable String entityId) {
        DeadlockDetector.onHandlerReturned();
        long nanos = platform.nanoTime() - startNanos;
        startNanos += nanos;
        if (nanos >= THRESHOLD_NANOS) {
            LOG.warn(
                    "Slow handler: {} {} took {} ms in replica {}, and the group's other commands had to wait. Move blocking work to a dispatcher of your own, and send its result as a command.",
                    role,
                    describe(subject, entityId),
                    TimeUnit.NANOSECONDS.toMillis(nanos),
                    context.getSelf().path().name());
        }
    }

    private static String describe(@Nullable Object subject, @Nullable String entityId) {
        if (subject instanceof ProcedureCall call) {
            return "a write of the procedure " + call.name(); // Its mailbox is no entity.
        }
        return (subject == null
                        ? "a command without events"
                        : subject.getClass().getName())
                + (entityId == null ? "" : " for entity \"" + entityId.replaceAll("\\p{Cntrl}", "?") + "\"");
    }
}
