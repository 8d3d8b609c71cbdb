package org.uitto.tools.commandline;

import io.opentelemetry.api.GlobalOpenTelemetry;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.tracing.UittoTracing;

/** Enables tracing in a process that was started with the OpenTelemetry Java agent. */
public final class JavaAgentTracing {
    private JavaAgentTracing() {}

    /** Traces {@code system} if the agent is present. */
    public static void bindIfPresent(ActorSystem<?> system) {
        if (GlobalOpenTelemetry.isSet()) {
            UittoTracing.bind(system, GlobalOpenTelemetry.get());
        }
    }
}
