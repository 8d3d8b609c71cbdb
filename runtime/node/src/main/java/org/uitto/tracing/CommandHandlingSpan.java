package org.uitto.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.uitto.log.LogPosition;
import org.uitto.replicated.internal.tracing.CommandTracer.CommandLocation;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * The leader's span, from the start of handling a command to its reply. The child spans of the phases are created
 * afterwards, once the command's log index is known. Not thread-safe.
 */
final class CommandHandlingSpan implements Handling {
    private static final long NO_INDEX = 0;

    private final Span span;
    private final CommandLocation place;
    private final Tracer tracer;
    private final LogProgressObserver times;
    private final Consumer<TracedEntry> onCommitted;
    private final long startNanos;
    /**
     * The offset from monotonic to epoch nanoseconds. All spans of a command use the same one, so that they keep their
     * order.
     */
    private final long offsetNanos;

    private long index = NO_INDEX;

    CommandHandlingSpan(
            Span span,
            CommandLocation place,
            Tracer tracer,
            LogProgressObserver times,
            Consumer<TracedEntry> onCommitted) {
        this.span = span;
        this.place = place;
        this.tracer = tracer;
        this.times = times;
        this.onCommitted = onCommitted;
        this.startNanos = times.now();
        this.offsetNanos = times.offsetNanos();
        span.setAttribute(SpanAttributes.NODE, place.node().value());
        span.setAttribute(SpanAttributes.TERM, place.term());
        span.setAttribute(SpanAttributes.SESSION, place.session());
        span.setAttribute(SpanAttributes.NUMBER, place.number());
    }

    @Override
    public Runnable step(String group, Object command, boolean isRead) {
        Span step = tracer.spanBuilder(isRead ? "uitto.step.read" : "uitto.step.write")
                .setParent(Context.root().with(span))
                .setStartTimestamp(offsetNanos + times.now(), TimeUnit.NANOSECONDS)
                .setAttribute(SpanAttributes.GROUP, group)
                .setAttribute(SpanAttributes.NODE, place.node().value())
                .setAttribute(SpanAttributes.COMMAND, command.getClass().getName())
                .startSpan();
        return () -> step.end(offsetNanos + times.now(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void committed(long atIndex) {
        index = atIndex;
        span.setAttribute(SpanAttributes.INDEX, atIndex);
    }

    @Override
    public void ended(String outcome) {
        long endNanos = times.now();
        span.setAttribute(SpanAttributes.OUTCOME, outcome);
        if (!outcome.equals("answered") && !outcome.equals("repeated")) {
            span.setStatus(StatusCode.ERROR, outcome);
        }
        if (index != NO_INDEX) {
            LogTimestamps log = times.of(place.group());
            OptionalLong appended = log.appended(new LogPosition(place.term(), index));
            OptionalLong committed = log.committed(index);
            recordPhase("uitto.propose", OptionalLong.of(startNanos), appended);
            recordPhase("uitto.replicate", appended, committed);
            recordPhase("uitto.apply", committed, OptionalLong.of(endNanos));
            if (span.getSpanContext().isSampled()) {

                onCommitted.accept(new TracedEntry(place.group(), place.term(), index, context()));
            }
        }
        span.end(offsetNanos + endNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public String context() {
        return TraceContextCarrier.write(Context.root().with(span));
    }

    /** Creates the span of one phase, unless one of its timestamps has already been evicted. */
    private void recordPhase(String name, OptionalLong fromNanos, OptionalLong toNanos) {
        if (fromNanos.isPresent() && toNanos.isPresent()) {
            tracer.spanBuilder(name)
                    .setParent(Context.root().with(span))
                    .setStartTimestamp(offsetNanos + fromNanos.getAsLong(), TimeUnit.NANOSECONDS)
                    .setAttribute(SpanAttributes.GROUP, place.group().value())
                    .setAttribute(SpanAttributes.NODE, place.node().value())
                    .setAttribute(SpanAttributes.TERM, place.term())
                    .setAttribute(SpanAttributes.INDEX, index)
                    .startSpan()
                    .end(offsetNanos + toNanos.getAsLong(), TimeUnit.NANOSECONDS);
        }
    }
}
