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
import org.uitto.concurrent.internal.Stages;
import org.uitto.failure.internal.UserFailures;

/**
 * Runs on each node that is traced, and has all of them know which entries of their logs are on which traces: so each tells when it has
 * written them. They talk in plain text, and only to those where this actor is found: nodes that are not traced, or of a version that
 * knows nothing of traces, hear nothing.
 */
final class TracedNodes extends AbstractBehavior<Object> {
    /**
     * Has the actor do its work.
     *
     * @param members where nodes would have this actor, this one included
     */
    record Begin(List<ActorSelection> members, LogProgressObserver times, DiskWrites writes)
            implements NoSerializationVerificationNeeded {}

    /** Has the actor rest until it is to begin again. */
    enum End implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private static final String NAME = "uitto-traces";
    private static final Id ID = new Id();

    private enum Look implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private enum Flush implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private record Found(ActorSelection node, boolean isThere) implements NoSerializationVerificationNeeded {}

    private record OnDisk(TracedEntry entry) implements NoSerializationVerificationNeeded {}

    /** What a node says to another that it has just found, so that it is found too. */
    private static final String HERE = "here";

    private static final Duration LOOK_EVERY = Duration.ofSeconds(10);
    private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(3);

    /** Well below the smallest frame. */
    private static final int MOST_CHARACTERS = 16 * 1024;

    private final TimerScheduler<Object> timers;
    private final List<ActorSelection> members;
    private final LogProgressObserver times;
    private final DiskWrites writes;
    private final Set<ActorSelection> traced = new LinkedHashSet<>();
    private final List<TracedEntry> onDisk = new ArrayList<>();
    private StringBuilder news = new StringBuilder();
    private boolean flushScheduled;

    private TracedNodes(ActorContext<Object> context, TimerScheduler<Object> timers, Begin given) {
        super(context);
        this.timers = timers;
        this.members = given.members();
        this.times = given.times();
        this.writes = given.writes();
        timers.startTimerWithFixedDelay(Look.INSTANCE, Duration.ZERO, LOOK_EVERY);
    }

    /** The actor of {@code system}, at rest if it is new; an {@link TracedEntry} that it is told is committed. */
    static ActorRef<Object> of(ActorSystem<?> system) {
        return ID.apply(system).actor;
    }

    /** Where the actor of the node at {@code contact} is, if it has one. */
    static ActorSelection at(String contact, ActorSystem<?> system, String systemName) {
        return Adapter.toClassic(system).actorSelection("pekko://" + systemName + "@" + contact + "/system/" + NAME);
    }

    private static Behavior<Object> atRest() {
        return Behaviors.receive(Object.class)
                .onMessage(
                        Begin.class,
                        begin -> Behaviors.setup(
                                context -> Behaviors.withTimers(timers -> new TracedNodes(context, timers, begin))))
                .onAnyMessage(unheard -> Behaviors.same())
                .build();
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(TracedEntry.class, this::onCommitted)
                .onMessage(String.class, this::onNews)
                .onMessage(OnDisk.class, this::onDisk)
                .onMessage(Found.class, this::onFound)
                .onMessageEquals(Flush.INSTANCE, this::onFlush)
                .onMessageEquals(Look.INSTANCE, this::onLook)
                .onMessageEquals(End.INSTANCE, this::onEnd)
                .build();
    }

    private Behavior<Object> onEnd() {
        timers.cancelAll();
        return atRest();
    }

    private Behavior<Object> onLook() {
        times.keepOnly(Set.copyOf(Raft.get(getContext().getSystem()).groups()));
        for (ActorSelection member : members) {
            getContext()
                    .pipeToSelf(
                            Stages.direct(member.resolveOne(ANSWERED_WITHIN)),
                            (found, failure) -> new Found(member, failure == null && isElsewhere(found)));
        }
        return this;
    }

    private static boolean isElsewhere(org.apache.pekko.actor.ActorRef found) {
        return !found.path().address().hasLocalScope();
    }

    private Behavior<Object> onFound(Found found) {
        if (!found.isThere()) {
            traced.remove(found.node());
        } else if (traced.add(found.node())) {
            tell(found.node(), HERE);
        }
        return this;
    }

    private Behavior<Object> onNews(String text) {
        if (text.equals(HERE)) {
            return onLook();
        }
        text.lines().forEach(line -> TracedEntry.ofText(line).ifPresent(this::awaitDisk));
        return this;
    }

    private Behavior<Object> onCommitted(TracedEntry entry) {
        awaitDisk(entry);
        if (news.length() > MOST_CHARACTERS) {
            tellNews();
        }
        news.append(entry.toText()).append('\n');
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

    /** Behind what is already in the mailbox, so that it all goes together. */
    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            getContext().getSelf().tell(Flush.INSTANCE);
        }
    }

    private Behavior<Object> onFlush() {
        flushScheduled = false;
        tellNews();
        try {
            writes.trace(onDisk);
        } catch (Throwable e) { // Of a sampler or processor that a user has given to OpenTelemetry.
            getContext().getLog().debug("Writes to the disk can't be traced", UserFailures.contain(e));
        }
        onDisk.clear();
        return this;
    }

    private void tellNews() {
        if (news.length() > 0) {
            String text = news.toString();
            traced.forEach(node -> tell(node, text));
            news = new StringBuilder();
        }
    }

    private static void tell(ActorSelection node, String text) {
        node.tell(text, org.apache.pekko.actor.ActorRef.noSender());
    }

    /** Keeps the one actor of an actor system: others know it by its name, which no second can have. */
    private record Kept(ActorRef<Object> actor) implements Extension {}

    private static final class Id extends ExtensionId<Kept> {
        @Override
        public Kept createExtension(ActorSystem<?> system) {
            return new Kept(system.systemActorOf(atRest(), NAME, DispatcherSelector.defaultDispatcher()));
        }
    }
}
