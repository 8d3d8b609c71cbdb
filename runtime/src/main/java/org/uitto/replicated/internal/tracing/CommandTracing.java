package org.uitto.replicated.internal.tracing;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Who follows the commands of an actor system, if anybody does. Thread-safe. */
public final class CommandTracing implements Extension {
    private static final Id ID = new Id();

    private volatile CommandTracer tracer = CommandTracer.NONE;

    CommandTracing() {}

    public static CommandTracing of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** At this moment. */
    public CommandTracer tracer() {
        return tracer;
    }

    /**
     * Has {@code tracer} follow the commands of {@code system}, until what is returned is run.
     *
     * @throws IllegalStateException if another does
     */
    public static Runnable begin(ActorSystem<?> system, CommandTracer tracer) {
        CommandTracing tracing = of(system);
        CommandTracer harmless = new FailSafeTracer(tracer, system.log());
        if (!tracing.replace(CommandTracer.NONE, harmless)) {
            throw new IllegalStateException(
                    "The commands of " + system.name() + " are traced already: end that first, or do without this");
        }
        return () -> tracing.replace(harmless, CommandTracer.NONE);
    }

    @SuppressWarnings("ReferenceEquality") // Each is itself.
    private synchronized boolean replace(CommandTracer before, CommandTracer after) {
        boolean isThere = tracer == before;
        tracer = isThere ? after : tracer;
        return isThere;
    }

    private static final class Id extends ExtensionId<CommandTracing> {
        @Override
        public CommandTracing createExtension(ActorSystem<?> system) {
            return new CommandTracing();
        }
    }
}
