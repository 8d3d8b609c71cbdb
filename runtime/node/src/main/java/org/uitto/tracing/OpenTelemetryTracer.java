package org.uitto.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.tracing.CommandTracer;

/**
 * Creates the spans of sampled commands.
 *
 * @param committed receives the committed entries whose disk writes belong to a trace
 */
record OpenTelemetryTracer(Tracer tracer, LogProgressObserver times, Consumer<TracedEntry> committed)
        implements CommandTracer {

    @Override
    public Optional<Call> called(GroupId group, Object command, boolean isRead) {
        Span span = tracer.spanBuilder(isRead ? "uitto.read" : "uitto.ask")
                .setSpanKind(SpanKind.CLIENT)
                .startSpan();
        if (!span.isRecording()) { // Most commands are not sampled, and allocate nothing more.
            return Optional.empty();
        }
        span.setAttribute(SpanAttributes.GROUP, group.value());
        span.setAttribute(SpanAttributes.COMMAND, ProcedureCall.classNameOf(command));
        return Optional.of(new CallSpan(span, isRead));
    }

    @Override
    public Handling handled(CommandLocation place, byte[] context) {
        Span span = tracer.spanBuilder("uitto.handle")
                .setParent(TraceContextCarrier.read(new String(context, StandardCharsets.UTF_8)))
                .setSpanKind(SpanKind.SERVER)
                .setAttribute(SpanAttributes.GROUP, place.group().value())
                .startSpan();
        return span.isRecording() ? new CommandHandlingSpan(span, place, tracer, times, committed) : Handling.NONE;
    }
}
