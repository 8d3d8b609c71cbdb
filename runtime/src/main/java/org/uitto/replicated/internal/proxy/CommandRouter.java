package org.uitto.replicated.internal.proxy;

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
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;
import scala.runtime.BoxedUnit;

/**
 * Routes commands to one of several replicated actors, on the sender's thread. Buffers commands until the destinations
 * are known, and then forwards them in arrival order. Thread-safe.
 */
public final class CommandRouter {
    private static final String MAX_HELD = "uitto.proxy.max-waiting-commands";

    /** A buffered message and its arrival time. */
    private record Held(Object message, long sinceNanos) {}

    /** The destinations. If there are several, {@code indexOf} selects one for each command. */
    private record Routes(List<ActorRef<Object>> actors, ToIntFunction<Object> indexOf) {
        void send(Object message) {
            if (actors.size() == 1) {
                actors.get(0).tell(message);
            } else if (message instanceof StreamedCommands run) {
                sendParts(run);
            } else {
                actors.get(indexOf.applyAsInt(message)).tell(message);
            }
        }

        private void sendParts(StreamedCommands run) {
            List<Object> commands = run.commands();
            int first = 0;
            while (first < commands.size()) {
                int index = indexOf.applyAsInt(commands.get(first));
                int end = first + 1;
                while (end < commands.size() && indexOf.applyAsInt(commands.get(end)) == index) {
                    end++;
                }
                actors.get(index)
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
    private final Duration timeout;
    private final Runnable onHeld;
    private final ActorRef<Object> ref;
    private final Deque<Held> held = new ArrayDeque<>();
    private boolean isTimeoutScheduled;
    private volatile @Nullable Routes routes;

    /**
     * Creates a router that buffers all messages until {@link #open} is called.
     *
     * @param name used in error messages and in the path of {@link #ref}
     * @param clockNanos measures how long each command has waited
     * @param onHeld runs when the buffer becomes non-empty
     */
    public CommandRouter(ActorSystem<?> system, String name, LongSupplier clockNanos, Runnable onHeld) {
        this.clockNanos = clockNanos;
        this.system = system;
        this.name = name;
        this.maxHeld = system.settings().config().getInt(MAX_HELD);
        this.timeout = system.settings().config().getDuration("uitto.proxy.give-up-after");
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

    /** Returns a reference that accepts local and remote commands for the lifetime of the actor system. */
    public ActorRef<Object> ref() {
        return ref;
    }

    /**
     * Forwards the buffered messages, and all later ones.
     *
     * @param actors the destinations; at least one
     * @param indexOf returns the index of a command's destination, if there are several
     */
    public synchronized void open(List<ActorRef<Object>> actors, ToIntFunction<Object> indexOf) {
        Routes found = new Routes(actors, indexOf);
        held.forEach(each -> found.send(each.message()));
        held.clear();
        routes = found; // Set last, so that a sender that sees it cannot overtake buffered messages.
    }

    /**
     * Fails the commands that have been buffered for {@code uitto.proxy.give-up-after}. The others fail when they time
     * out, unless the router is opened first.
     *
     * @return whether commands remain buffered
     */
    public boolean fail(ReplicationException reason) {
        List<Object> failed = new ArrayList<>();
        @Nullable Held next;
        synchronized (this) {
            long nowNanos = clockNanos.getAsLong();
            next = held.peek();
            while (next != null && remainingNanos(next, nowNanos) <= 0) {
                failed.add(held.remove().message());
                next = held.peek();
            }
            if (next != null && !isTimeoutScheduled) {
                isTimeoutScheduled = true;
                system.scheduler()
                        .scheduleOnce(
                                Duration.ofNanos(remainingNanos(next, nowNanos)),
                                () -> onTimeout(reason),
                                system.executionContext());
            }
        }
        failed.forEach(message -> SendFailure.failed(message, reason));
        return next != null;
    }

    private long remainingNanos(Held message, long nowNanos) {
        return message.sinceNanos() + timeout.toNanos() - nowNanos;
    }

    private void onTimeout(ReplicationException reason) {
        synchronized (this) {
            isTimeoutScheduled = false;
        }
        fail(reason);
    }

    private void tell(Object message) {
        if (message instanceof AutoReceivedMessage) {
            return; // Messages such as PoisonPill must not stop the router.
        }
        Routes known = routes;
        if (known == null) {
            hold(message);
        } else {
            known.send(message);
        }
    }

    private void hold(Object message) {
        int count;
        synchronized (this) {
            Routes known = routes;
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
                    new ReplicationException.Overloaded("The router of " + name + " is overloaded: " + count
                            + " commands are already buffered (" + MAX_HELD + ")"));
        }
    }
}
