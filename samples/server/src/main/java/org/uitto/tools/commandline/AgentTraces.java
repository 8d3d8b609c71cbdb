package org.uitto.tools.commandline;

import io.opentelemetry.api.GlobalOpenTelemetry;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.tracing.UittoTracing;

/** Traces of a process that was started with OpenTelemetry's Java agent. */
public final class AgentTraces {
    private AgentTraces() {}

    /** Traces what {@code system} asks and does, if there is an agent to tell. */
    public static void begin(ActorSystem<?> system) {
        if (GlobalOpenTelemetry.isSet()) {
            UittoTracing.bind(system, GlobalOpenTelemetry.get());
        }
    }
}
