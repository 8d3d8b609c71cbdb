package org.uitto.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** Creates the spans of this node's disk writes: one for each traced command in a write. */
record DiskWriteSpans(Tracer tracer, NodeId self, LogProgressObserver times) {
    /** The default limit of links per span in the OpenTelemetry SDK. */
    private static final int MAX_LINKS = 128;

    private record Write(GroupId group, long durableNanos) {}

    /** Creates the spans for {@code entries}, which are durable on this node. */
    void trace(List<TracedEntry> entries) {
        Map<Write, List<TracedEntry>> writes = new LinkedHashMap<>();
        for (TracedEntry entry : entries) {
            OptionalLong durable = times.of(entry.group()).durable(entry.position());
            if (durable.isPresent()) { // Otherwise the timestamp has already been evicted.
                writes.computeIfAbsent(new Write(entry.group(), durable.getAsLong()), _ -> new ArrayList<>())
                        .add(entry);
            }
        }
        long offsetNanos = times.offsetNanos();
        writes.forEach((write, batch) -> trace(write, batch, offsetNanos));
    }

    private void trace(Write write, List<TracedEntry> batch, long offsetNanos) {
        List<Context> contexts = batch.stream()
                .map(entry -> TraceContextCarrier.read(entry.context()))
                .toList();
        for (int i = 0; i < batch.size(); i++) {
            TracedEntry entry = batch.get(i);
            OptionalLong appended = times.of(entry.group()).appended(entry.position());
            if (appended.isPresent()) {
                SpanBuilder span = tracer.spanBuilder("uitto.write")
                        .setParent(contexts.get(i))
                        .setStartTimestamp(offsetNanos + appended.getAsLong(), TimeUnit.NANOSECONDS)
                        .setAttribute(SpanAttributes.GROUP, entry.group().value())
                        .setAttribute(SpanAttributes.NODE, self.value())
                        .setAttribute(SpanAttributes.TERM, entry.term())
                        .setAttribute(SpanAttributes.INDEX, entry.index());
                List<Context> others =
                        i == 0 ? contexts.subList(1, Math.min(contexts.size(), MAX_LINKS + 1)) : contexts.subList(0, 1);
                others.forEach(other -> span.addLink(Span.fromContext(other).getSpanContext()));
                span.startSpan().end(offsetNanos + write.durableNanos(), TimeUnit.NANOSECONDS);
            }
        }
    }
}
