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
 * Traces commands with OpenTelemetry: {@code UittoTracing.bind(system, openTelemetry)}. Requires
 * {@code io.opentelemetry:opentelemetry-api}. The spans are listed in {@code docs/operate/tracing.md}. Thread-safe.
 *
 * <p>{@code uitto.outcome} is {@code answered}, {@code repeated}, or the reason for a failure. {@code uitto.ask} has a {@code sent} event each time
 * that the command is sent to a leader, and one {@code uitto.handle} span for each leader that replied. The {@code uitto.write} spans of a batch end
 * together. That of its first command links to the {@code uitto.handle} spans of up to 128 others, and theirs link to that of the first.
 *
 * <p>A trace can be incomplete:
 *
 * <ul>
 *   <li>A follower records writes only if it is in {@code uitto.members} or {@code uitto.contact-points}, and up to 10 s after it was bound.
 *   <li>{@code uitto.propose}, {@code uitto.replicate} and {@code uitto.write} are missing if hundreds of further writes complete before the reply.
 *   <li>For a command that a previous leader appended, {@code uitto.handle} ends immediately and has no children.
 *   <li>A command that is sent immediately after the system has obtained its first reference to the actor may start a separate trace.
 *   <li>If the sampler or a span processor throws, traces are lost, but commands are not affected. The first failure is logged.
 * </ul>
 */
public final class UittoTracing implements AutoCloseable {
    private final Runnable onClose;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private UittoTracing(Runnable onClose) {
        this.onClose = onClose;
    }

    /**
     * Traces the calls that {@code system} makes to replicated actors, and the commands that its replicas handle for
     * any caller, until the system terminates or the result is closed.
     *
     * @param system a node or a client
     * @throws IllegalStateException if the system is already traced
     */
    public static UittoTracing bind(ActorSystem<?> system, OpenTelemetry openTelemetry) {
        Raft raft = Raft.get(system);
        Operations operations = raft.operations();
        Tracer tracer = openTelemetry.getTracer("org.uitto");
        LogProgressObserver times = new LogProgressObserver(System::nanoTime);
        if (raft.node().isEmpty()) {
            return new UittoTracing(operations.follow(new OpenTelemetryTracer(tracer, times, _ -> {})));
        }
        NodeId self = raft.node().get();
        ActorRef<Object> nodes = TraceContextPropagator.of(system);
        Runnable removeTracer = operations.follow(new OpenTelemetryTracer(tracer, times, nodes::tell));
        Runnable unsubscribe = operations.tapProgress(times);
        nodes.tell(new TraceContextPropagator.Start(
                members(system, operations), times, new DiskWriteSpans(tracer, self, times)));
        return new UittoTracing(() -> {
            removeTracer.run();
            unsubscribe.run();
            nodes.tell(TraceContextPropagator.Stop.INSTANCE);
        });
    }

    private static List<ActorSelection> members(ActorSystem<?> system, Operations operations) {
        String named = system.settings().config().getString("uitto.system-name");
        return operations.contacts().stream()
                .map(contact -> TraceContextPropagator.at(contact, system, named.isEmpty() ? system.name() : named))
                .toList();
    }

    /** Stops tracing. The traces of commands in flight remain incomplete. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) { // A second close must not stop a later binding.
            onClose.run();
        }
    }
}
