package org.uitto.tracing;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Tracer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.log.NodeId;

/**
 * The ways of commands as traces of OpenTelemetry: {@code UittoTracing.bind(system, openTelemetry)}. Needs {@code
 * io.opentelemetry:opentelemetry-api}. Which spans there are, and what they say: {@code docs/operate/tracing.md}. Thread-safe.
 */
public final class UittoTracing implements AutoCloseable {
    private final Runnable ends;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    private UittoTracing(Runnable ends) {
        this.ends = ends;
    }

    /**
     * Traces what callers on {@code system} ask of replicated actors, and what its replicas do for callers anywhere, until the system
     * ends or what is returned is closed.
     *
     * @param system a node or a client
     * @throws IllegalStateException if it is traced already
     */
    public static UittoTracing bind(ActorSystem<?> system, OpenTelemetry openTelemetry) {
        Raft raft = Raft.get(system);
        Operations operations = raft.operations();
        Tracer tracer = openTelemetry.getTracer("org.uitto");
        LogProgressObserver times = new LogProgressObserver(System::nanoTime);
        if (raft.node().isEmpty()) {
            return new UittoTracing(operations.follow(new Spans(tracer, times, entry -> {})));
        }
        NodeId self = raft.node().get();
        ActorRef<Object> nodes = TracedNodes.of(system);
        Runnable endsFollowing = operations.follow(new Spans(tracer, times, nodes::tell));
        Runnable endsTap = operations.tapProgress(times);
        nodes.tell(new TracedNodes.Begin(members(system, operations), times, new DiskWrites(tracer, self, times)));
        return new UittoTracing(() -> {
            endsFollowing.run();
            endsTap.run();
            nodes.tell(TracedNodes.End.INSTANCE);
        });
    }

    private static List<ActorSelection> members(ActorSystem<?> system, Operations operations) {
        String named = system.settings().config().getString("uitto.system-name");
        return operations.contacts().stream()
                .map(contact -> TracedNodes.at(contact, system, named.isEmpty() ? system.name() : named))
                .toList();
    }

    /** Ends it. Commands that are under way are not traced to their end. */
    @Override
    public void close() {
        if (hasEnded.compareAndSet(false, true)) { // By now another may be at work.
            ends.run();
        }
    }
}
