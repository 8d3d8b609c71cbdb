package org.uitto.replicated.internal.proxy;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.AutoReceivedMessage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.LocalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.replicated.Envelope;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.TransactionScope;
import scala.runtime.BoxedUnit;

/**
 * Routes commands to one of several proxies, on the sender's thread. Buffers commands until the destinations are known,
 * and while they change, so that each sender's commands with the same index stay in order. Thread-safe.
 */
public final class CommandRouter {
    private static final String MAX_HELD = "uitto.proxy.max-waiting-commands";
    private static final Duration REFRESH_RETRY_DELAY = Duration.ofMillis(200);

    /**
     * A buffered message, and the start of its timeout.
     *
     * @param refusedBy the proxy that has returned it; null if it was never sent
     */
    private record Held(
            Object message, long sinceNanos, @Nullable ActorRef<Object> refusedBy) {}

    private final LongSupplier clockNanos;
    private final ActorSystem<?> system;
    private final String name;
    private final int maxHeld;
    private final Duration timeout;
    private final Runnable onHeld;
    private final Supplier<? extends CompletionStage<?>> refresh;
    private final ActorRef<Object> ref;
    private final UndeliveredCommands.Reporter undelivered;
    private final BiConsumer<@Nullable ActorRef<Object>, Object> sender = this::sendOrHold;
    private volatile @Nullable Routes routes;

    // The fields below are guarded by this object's lock.
    private final Deque<Held> held = new ArrayDeque<>();

    /** The commands that proxies have returned. They are older than the held ones with the same index. */
    private final Deque<Held> refused = new ArrayDeque<>();

    /** The proxies that have reported refused commands since the last refresh started. */
    private final Set<ActorRef<Object>> reporters = new LinkedHashSet<>();

    private int drainCount;
    private long releaseCount;
    private boolean isRefreshing;
    private boolean isRetryScheduled;
    private boolean isTimeoutScheduled;

    /**
     * Creates a router that buffers all messages until {@link #open} is called.
     *
     * @param name used in error messages and in the path of {@link #ref}
     * @param clockNanos measures how long each command has waited
     * @param onHeld runs when the buffer becomes non-empty before the router is open
     * @param refresh called when a group has refused commands; completes after it has passed the current destinations
     *     to {@link #reroute}
     */
    public CommandRouter(
            ActorSystem<?> system,
            String name,
            LongSupplier clockNanos,
            Runnable onHeld,
            Supplier<? extends CompletionStage<?>> refresh) {
        this.clockNanos = clockNanos;
        this.system = system;
        this.name = name;
        this.maxHeld = system.settings().config().getInt(MAX_HELD);
        this.timeout = system.settings().config().getDuration("uitto.proxy.give-up-after");
        this.onHeld = onHeld;
        this.refresh = refresh;
        this.ref = functionRef(system, "uitto-router-" + name, this::tell);
        this.undelivered = UndeliveredCommands.get(system).reporterFor(name, ref);
        ShutdownDrain.get(system).add(this);
    }

    /** Returns a reference that calls {@code receiver} on the sender's thread, for the lifetime of the actor system. */
    public static ActorRef<Object> functionRef(ActorSystem<?> system, String name, Consumer<Object> receiver) {
        LocalActorRef parent = (LocalActorRef) ((ExtendedActorSystem) Adapter.toClassic(system)).systemGuardian();
        return Adapter.toTyped(parent.underlying()
                .addFunctionRef(
                        (_, message) -> {
                            // Messages such as PoisonPill must not stop the router.
                            if (!(message instanceof AutoReceivedMessage)) {
                                if (message instanceof Envelope) {
                                    TransactionScope.requireOutside(name);
                                }
                                receiver.accept(message);
                            }
                            return BoxedUnit.UNIT;
                        },
                        name));
    }

    /** Returns a reference that accepts local and remote commands for the lifetime of the actor system. */
    public ActorRef<Object> ref() {
        return ref;
    }

    /**
     * Forwards the buffered messages, and all later ones.
     *
     * @param actors the destinations; at least one
     * @param indexOf returns the index of a command's destination, or -1 if it always goes to the first
     */
    public synchronized void open(List<ActorRef<Object>> actors, ToIntFunction<Object> indexOf) {
        release(new Routes(actors, indexOf, new BitSet()));
    }

    /**
     * Sets the destinations of an open router, which must be proxies, and as many as before. From the first call on,
     * commands that a group refuses because of a split are routed again.
     */
    public synchronized void reroute(List<ActorRef<Object>> actors) {
        Routes current = requireNonNull(routes);
        for (ActorRef<Object> proxy : new LinkedHashSet<>(actors)) {
            proxy.tell(new MovedCommands.Subscribe(current::isRoutable, () -> onMoved(proxy)));
        }
        change(current, actors);
    }

    /** Tells {@code proxy} that a restore has undone the split that created its group. */
    public static void onUndone(ActorRef<Object> proxy) {
        proxy.tell(new MovedCommands.Undone());
    }

    /** Holds the commands whose destination differs from that in {@code earlier}, until their former proxies have drained. */
    private void change(Routes earlier, List<ActorRef<Object>> actors) {
        List<ActorRef<Object>> losers = earlier.losersTo(actors);
        if (!losers.isEmpty()) {
            routes = requireNonNull(routes).changedTo(actors, earlier);
            drain(losers);
        }
    }

    private void drain(List<ActorRef<Object>> proxies) {
        drainCount += proxies.size();
        proxies.forEach(proxy -> proxy.tell(new MovedCommands.Drain(commands -> onDrained(proxy, commands))));
    }

    private synchronized void onDrained(ActorRef<Object> proxy, List<MovedCommands.Refused> commands) {
        long nowNanos = clockNanos.getAsLong();
        commands.forEach(each -> refused.add(new Held(each.message(), nowNanos - each.waitedNanos(), proxy)));
        if (--drainCount == 0) {
            release(requireNonNull(routes).released());
        }
        scheduleRetry();
    }

    /** Sends the buffered commands, except those that would return to the proxy that has refused them. */
    private void release(Routes next) {
        releaseCount++;
        TransactionScope outer =
                TransactionScope.OUTSIDE.enter(); // A transaction's thread may release the commands of others.
        for (Held each : takeAll()) {
            next.route(each.message(), (destination, message) -> {
                if (requireNonNull(destination).equals(each.refusedBy())) {
                    refused.add(each);
                } else {
                    destination.tell(message);
                }
            });
        }
        outer.enter();
        routes = next; // Set last, so that a sender that sees it cannot overtake buffered messages.
    }

    /** The retries continue during a refresh, which may take longer than the rest of a command's timeout. */
    private void scheduleRetry() {
        if (!refused.isEmpty() && !isRetryScheduled) {
            isRetryScheduled = true;
            ActorRef<Object> proxy = requireNonNull(refused.element().refusedBy());
            ReplicaScheduler.scheduleOnce(system, REFRESH_RETRY_DELAY, () -> retryRefused(proxy));
        }
    }

    private void retryRefused(ActorRef<Object> proxy) {
        List<Object> expired;
        List<Object> excess = new ArrayList<>();
        boolean isRefreshDue;
        synchronized (this) {
            isRefreshDue = !isRefreshing && drainCount == 0;
            expired = takeExpired(refused);
            while (refused.size() > maxHeld) { // A move refuses commands for as long as it copies.
                excess.add(refused.removeLast().message());
            }
            isRetryScheduled = false;
            scheduleRetry();
        }
        failAsOverloaded(excess);
        ReplicationException reason = MovedCommands.timedOut(name, timeout);
        expired.forEach(message -> SendFailure.failed(message, reason, undelivered));
        if (isRefreshDue) {
            onMoved(proxy);
        }
    }

    private void onMoved(ActorRef<Object> proxy) {
        synchronized (this) {
            reporters.add(proxy);
        }
        refreshIfDue();
    }

    private void refreshIfDue() {
        List<ActorRef<Object>> proxies;
        synchronized (this) {
            if (isRefreshing || reporters.isEmpty()) {
                return;
            }
            isRefreshing = true;
            proxies = List.copyOf(reporters);
            reporters.clear();
        }
        refresh.get().whenComplete((_, _) -> {
            synchronized (this) {
                isRefreshing = false;
                drain(proxies);
            }
            refreshIfDue();
        });
    }

    /**
     * Fails the commands that have been buffered for {@code uitto.proxy.give-up-after}. The others fail when they time
     * out, unless the router is opened first.
     *
     * @return whether commands remain buffered
     */
    public boolean fail(ReplicationException reason) {
        List<Object> failed;
        @Nullable Held next;
        synchronized (this) {
            failed = takeExpired(held);
            next = held.peek();
            if (next != null && !isTimeoutScheduled) {
                isTimeoutScheduled = true;
                system.scheduler()
                        .scheduleOnce(
                                Duration.ofNanos(Math.max(0, remainingNanos(next))),
                                () -> onTimeout(reason),
                                system.executionContext());
            }
        }
        failed.forEach(message -> SendFailure.failed(message, reason, undelivered));
        return next != null;
    }

    /** Returns how often buffered commands have been passed to proxies. */
    synchronized long releaseCount() {
        return releaseCount;
    }

    /** Returns whether commands are buffered or on their way to another proxy, and a shutdown should wait for them. */
    synchronized boolean delaysShutdown() {
        long recentNanos = clockNanos.getAsLong() - ShutdownDrain.MAX_WAIT_FOR_ASKS.toNanos();
        return drainCount > 0
                || isRefreshing
                || !reporters.isEmpty()
                || Stream.concat(refused.stream(), held.stream())
                        .anyMatch(each -> each.sinceNanos() - recentNanos > 0
                                || !ReplyHandler.of(each.message(), undelivered).isAwaited());
    }

    void failAtShutdown() {
        failAll(ShutdownDrain.failure(name, false));
    }

    /** Fails all buffered commands. */
    public void failAll(ReplicationException reason) {
        takeAll().forEach(each -> SendFailure.failed(each.message(), reason, undelivered));
    }

    private synchronized List<Held> takeAll() {
        List<Held> all = new ArrayList<>(refused);
        all.addAll(held);
        refused.clear();
        held.clear();
        return all;
    }

    private List<Object> takeExpired(Deque<Held> queue) {
        List<Object> expired = new ArrayList<>();
        queue.removeIf(each -> remainingNanos(each) <= 0 && expired.add(each.message()));
        return expired;
    }

    private long remainingNanos(Held message) {
        return message.sinceNanos() + timeout.toNanos() - clockNanos.getAsLong();
    }

    private void onTimeout(ReplicationException reason) {
        synchronized (this) {
            isTimeoutScheduled = false;
        }
        fail(reason);
    }

    private void tell(Object message) {
        Routes used = routes;
        if (used == null) {
            hold(message);
            return;
        }
        used.route(message, sender);
        if (routes != used) {
            // The message may have arrived behind the drain, so this sender's next one must wait for another.
            synchronized (this) {
                change(used, requireNonNull(routes).actors());
            }
        }
    }

    private void sendOrHold(@Nullable ActorRef<Object> destination, Object message) {
        if (destination == null) {
            hold(message);
        } else {
            destination.tell(message);
        }
    }

    private void hold(Object message) {
        List<Object> excess = new ArrayList<>();
        boolean isFirst;
        synchronized (this) {
            Routes known = routes;
            isFirst = known == null && held.isEmpty();
            BiConsumer<@Nullable ActorRef<Object>, Object> holder = (destination, part) -> {
                if (destination != null) {
                    destination.tell(part);
                } else if (held.size() < maxHeld) {
                    held.add(new Held(part, clockNanos.getAsLong(), null));
                } else {
                    excess.add(part);
                }
            };
            if (known == null) {
                holder.accept(null, message);
            } else {
                known.route(message, holder);
            }
        }
        if (isFirst) {
            onHeld.run();
        }
        failAsOverloaded(excess);
    }

    private void failAsOverloaded(List<Object> excess) {
        excess.forEach(part -> SendFailure.failed(
                part,
                new ReplicationException.Overloaded("The router of " + name + " is overloaded: " + maxHeld
                        + " commands are already buffered (" + MAX_HELD + ")"),
                undelivered));
    }
}
