package org.uitto.tracing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.failure.internal.ApplicationExceptionPolicy;

/**
 * The actor on each traced node that announces which log entries belong to which traces, so that every node can report
 * its own disk write. The actors exchange plain strings, and only with nodes where this actor exists: untraced nodes
 * and older versions receive nothing.
 */
final class TraceContextPropagator extends AbstractBehavior<Object> {
    /**
     * Activates the actor.
     *
     * @param members this actor's path on each node, including this one
     */
    record Start(List<ActorSelection> members, LogProgressObserver times, DiskWriteSpans writes)
            implements NoSerializationVerificationNeeded {}

    /** Deactivates the actor until the next {@link Start}. */
    enum Stop implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private static final String NAME = "uitto-traces";
    private static final Id ID = new Id();

    private enum Discover implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private enum Flush implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private record Discovered(ActorSelection node, boolean isThere) implements NoSerializationVerificationNeeded {}

    private record OnDisk(TracedEntry entry) implements NoSerializationVerificationNeeded {}

    /** Sent to a newly discovered node, so that it discovers the sender too. */
    private static final String HELLO = "here";

    private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(3);

    /** Well below the smallest frame size. */
    private static final int MAX_BATCH_CHARACTERS = 16 * 1024;

    private final TimerScheduler<Object> timers;
    private final List<ActorSelection> members;
    private final LogProgressObserver times;
    private final DiskWriteSpans writes;
    private final Set<ActorSelection> traced = new LinkedHashSet<>();
    private final List<TracedEntry> onDisk = new ArrayList<>();
    private StringBuilder announcements = new StringBuilder();
    private boolean flushScheduled;

    private TraceContextPropagator(ActorContext<Object> context, TimerScheduler<Object> timers, Start start) {
        super(context);
        context.setLoggerName(TraceContextPropagator.class);
        this.timers = timers;
        this.members = start.members();
        this.times = start.times();
        this.writes = start.writes();
        timers.startTimerWithFixedDelay(Discover.INSTANCE, Duration.ZERO, DISCOVERY_INTERVAL);
    }

    /**
     * Returns the actor of {@code system}, which starts inactive. Send it each {@link TracedEntry} once that is
     * committed.
     */
    static ActorRef<Object> of(ActorSystem<?> system) {
        return ID.apply(system).actor;
    }

    /** Returns a selection of this actor on the node at {@code contact}. */
    static ActorSelection at(String contact, ActorSystem<?> system, String systemName) {
        return Adapter.toClassic(system).actorSelection("pekko://" + systemName + "@" + contact + "/system/" + NAME);
    }

    private static Behavior<Object> inactive() {
        return Behaviors.receive(Object.class)
                .onMessage(
                        Start.class,
                        start -> Behaviors.setup(context ->
                                Behaviors.withTimers(timers -> new TraceContextPropagator(context, timers, start))))
                .onAnyMessage(_ -> Behaviors.same())
                .build();
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(TracedEntry.class, this::onCommitted)
                .onMessage(String.class, this::onAnnouncements)
                .onMessage(OnDisk.class, this::onDisk)
                .onMessage(Discovered.class, this::onDiscovered)
                .onMessageEquals(Flush.INSTANCE, this::onFlush)
                .onMessageEquals(Discover.INSTANCE, this::onDiscover)
                .onMessageEquals(Stop.INSTANCE, this::onStop)
                .build();
    }

    private Behavior<Object> onStop() {
        timers.cancelAll();
        return inactive();
    }

    private Behavior<Object> onDiscover() {
        times.keepOnly(Set.copyOf(Raft.get(getContext().getSystem()).groups()));
        for (ActorSelection member : members) {
            getContext()
                    .pipeToSelf(
                            CompletionStageConverter.direct(member.resolveOne(RESOLVE_TIMEOUT)),
                            (found, failure) -> new Discovered(member, failure == null && isRemote(found)));
        }
        return this;
    }

    private static boolean isRemote(org.apache.pekko.actor.ActorRef found) {
        return !found.path().address().hasLocalScope();
    }

    private Behavior<Object> onDiscovered(Discovered found) {
        if (!found.isThere()) {
            traced.remove(found.node());
        } else if (traced.add(found.node())) {
            tell(found.node(), HELLO);
        }
        return this;
    }

    private Behavior<Object> onAnnouncements(String text) {
        if (text.equals(HELLO)) {
            return onDiscover();
        }
        text.lines().forEach(line -> TracedEntry.ofText(line).ifPresent(this::awaitDisk));
        return this;
    }

    private Behavior<Object> onCommitted(TracedEntry entry) {
        awaitDisk(entry);
        if (announcements.length() > MAX_BATCH_CHARACTERS) {
            sendAnnouncements();
        }
        announcements.append(entry.toText()).append('\n');
        scheduleFlush();
        return this;
    }

    private void awaitDisk(TracedEntry entry) {
        ActorRef<Object> self = getContext().getSelf();
        times.find(entry.group())
                .ifPresent(log -> log.whenDurable(entry.position(), () -> self.tell(new OnDisk(entry))));
    }

    private Behavior<Object> onDisk(OnDisk written) {
        onDisk.add(written.entry());
        scheduleFlush();
        return this;
    }

    /** Flushes after the messages that are already in the mailbox, so that they form one batch. */
    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            getContext().getSelf().tell(Flush.INSTANCE);
        }
    }

    private Behavior<Object> onFlush() {
        flushScheduled = false;
        sendAnnouncements();
        try {
            writes.trace(onDisk);
        } catch (Throwable e) { // Thrown by a user's OpenTelemetry sampler or processor.
            getContext()
                    .getLog()
                    .debug(
                            "Cannot record the OpenTelemetry spans of disk writes",
                            ApplicationExceptionPolicy.contain(e));
        }
        onDisk.clear();
        return this;
    }

    private void sendAnnouncements() {
        if (announcements.length() > 0) {
            String text = announcements.toString();
            traced.forEach(node -> tell(node, text));
            announcements = new StringBuilder();
        }
    }

    private static void tell(ActorSelection node, String text) {
        node.tell(text, org.apache.pekko.actor.ActorRef.noSender());
    }

    /** Holds the system's single instance of the actor, whose name must be unique. */
    private record ActorHolder(ActorRef<Object> actor) implements Extension {}

    private static final class Id extends ExtensionId<ActorHolder> {
        @Override
        public ActorHolder createExtension(ActorSystem<?> system) {
            return new ActorHolder(system.systemActorOf(inactive(), NAME, DispatcherSelector.defaultDispatcher()));
        }
    }
}
