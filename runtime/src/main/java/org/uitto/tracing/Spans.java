package org.uitto.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.tracing.CommandTracer;

/** Makes the spans of commands, of those that the sampler wants. */
final class Spans implements CommandTracer {
    private final Tracer tracer;
    private final LogProgressObserver times;
    private final Consumer<TracedEntry> committed;

    /** @param committed is told of entries whose writes to disks belong to a trace */
    Spans(Tracer tracer, LogProgressObserver times, Consumer<TracedEntry> committed) {
        this.tracer = tracer;
        this.times = times;
        this.committed = committed;
    }

    @Override
    public Optional<Call> called(GroupId group, Object command, boolean isRead) {
        Span span = tracer.spanBuilder(isRead ? "uitto.read" : "uitto.ask")
                .setSpanKind(SpanKind.CLIENT)
                .startSpan();
        if (!span.isRecording()) { // Most are not: nothing more is made for them.
            return Optional.empty();
        }
        span.setAttribute(Names.GROUP, group.value());
        span.setAttribute(Names.COMMAND, command.getClass().getName());
        return Optional.of(new CallSpan(span, isRead));
    }

    @Override
    public Handling handled(Place place, byte[] context) {
        Span span = tracer.spanBuilder("uitto.handle")
                .setParent(TraceContextCarrier.read(new String(context, StandardCharsets.UTF_8)))
                .setSpanKind(SpanKind.SERVER)
                .setAttribute(Names.GROUP, place.group().value())
                .startSpan();
        return span.isRecording() ? new HandlingSpan(span, place, tracer, times, committed) : Handling.NONE;
    }
}
