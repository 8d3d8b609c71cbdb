package org.uitto.replicated.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.apache.pekko.actor.AutoReceivedMessage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.LocalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.ProxyInput.StreamedCommands;
import scala.runtime.BoxedUnit;

/**
 * Passes commands on to one of several replicated actors, on the thread of whoever sends them. It holds them back until it is told to whom, and then
 * they go in the order in which they came. Thread-safe.
 */
public final class CommandRouter {
    private static final String MAX_HELD = "uitto.proxy.max-waiting-commands";

    /** A message that is held back, and since when. */
    private record Held(Object message, long sinceNanos) {}

    /** To whom messages go: the actor in the place that {@code placeOf} says, of a command, if there are several. */
    private record Way(List<ActorRef<Object>> actors, ToIntFunction<Object> placeOf) {
        void send(Object message) {
            if (actors.size() == 1) {
                actors.get(0).tell(message);
            } else if (message instanceof StreamedCommands run) {
                sendParts(run);
            } else {
                actors.get(placeOf.applyAsInt(message)).tell(message);
            }
        }

        private void sendParts(StreamedCommands run) {
            List<Object> commands = run.commands();
            int first = 0;
            while (first < commands.size()) {
                int place = placeOf.applyAsInt(commands.get(first));
                int end = first + 1;
                while (end < commands.size() && placeOf.applyAsInt(commands.get(end)) == place) {
                    end++;
                }
                actors.get(place)
                        .tell(new StreamedCommands(
                                commands.subList(first, end), run.firstTicket() + first, run.stream()));
                first = end;
            }
        }
    }

    private final LongSupplier clockNanos;
    private final ActorSystem<?> system;
    private final String name;
    private final int maxHeld;
    private final Duration giveUpAfter;
    private final Runnable onHeld;
    private final ActorRef<Object> ref;
    private final Deque<Held> held = new ArrayDeque<>();
    private boolean isTimed;
    private volatile @Nullable Way way;

    /**
     * Holds back all that comes.
     *
     * @param name for messages, and a part of the path of {@link #ref}
     * @param clockNanos tells how long each command has waited
     * @param onHeld is run when it begins to hold something back
     */
    public CommandRouter(ActorSystem<?> system, String name, LongSupplier clockNanos, Runnable onHeld) {
        this.clockNanos = clockNanos;
        this.system = system;
        this.name = name;
        this.maxHeld = system.settings().config().getInt(MAX_HELD);
        this.giveUpAfter = system.settings().config().getDuration("uitto.proxy.give-up-after");
        this.onHeld = onHeld;
        LocalActorRef parent = (LocalActorRef) ((ExtendedActorSystem) Adapter.toClassic(system)).systemGuardian();
        this.ref = Adapter.toTyped(parent.underlying()
                .addFunctionRef(
                        (sender, message) -> {
                            tell(message);
                            return BoxedUnit.UNIT;
                        },
                        "uitto-router-" + name));
    }

    /** Takes commands from this system and from others, for as long as this one lasts. */
    public ActorRef<Object> ref() {
        return ref;
    }

    /**
     * Passes on what was held back, and from now on all that comes.
     *
     * @param actors at least one
     * @param placeOf which of them a command is for, if there are several
     */
    public synchronized void open(List<ActorRef<Object>> actors, ToIntFunction<Object> placeOf) {
        Way found = new Way(actors, placeOf);
        held.forEach(each -> found.send(each.message()));
        held.clear();
        way = found; // Last: whoever sees it overtakes nobody.
    }

    /**
     * Fails what has been held back for {@code uitto.proxy.give-up-after}, and the rest when its time has come, unless it is told to whom before.
     *
     * @return whether there is a rest
     */
    public boolean fail(ReplicationException reason) {
        List<Object> failed = new ArrayList<>();
        @Nullable Held next;
        synchronized (this) {
            long nowNanos = clockNanos.getAsLong();
            next = held.peek();
            while (next != null && leftNanos(next, nowNanos) <= 0) {
                failed.add(held.remove().message());
                next = held.peek();
            }
            if (next != null && !isTimed) {
                isTimed = true;
                system.scheduler()
                        .scheduleOnce(
                                Duration.ofNanos(leftNanos(next, nowNanos)),
                                () -> timeHasCome(reason),
                                system.executionContext());
            }
        }
        failed.forEach(message -> SendFailure.failed(message, reason));
        return next != null;
    }

    private long leftNanos(Held message, long nowNanos) {
        return message.sinceNanos() + giveUpAfter.toNanos() - nowNanos;
    }

    private void timeHasCome(ReplicationException reason) {
        synchronized (this) {
            isTimed = false;
        }
        fail(reason);
    }

    private void tell(Object message) {
        if (message instanceof AutoReceivedMessage) {
            return; // Nobody ends it.
        }
        Way known = way;
        if (known == null) {
            hold(message);
        } else {
            known.send(message);
        }
    }

    private void hold(Object message) {
        int count;
        synchronized (this) {
            Way known = way;
            if (known != null) {
                known.send(message);
                return;
            }
            count = held.size();
            if (count < maxHeld) {
                held.add(new Held(message, clockNanos.getAsLong()));
            }
        }
        if (count == 0) {
            onHeld.run();
        } else if (count >= maxHeld) {
            SendFailure.failed(
                    message,
                    new ReplicationException.Overloaded(
                            "The router of " + name + " holds back " + count + " commands already (" + MAX_HELD + ")"));
        }
    }
}
