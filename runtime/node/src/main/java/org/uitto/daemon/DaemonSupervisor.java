package org.uitto.daemon;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.apache.pekko.Done;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.lease.LeaseSet;
import org.uitto.text.internal.Durations;

/**
 * Runs this node's instances of one process as its children. An instance starts after its lease was acquired, and its
 * lease is released after it has terminated. All times are measured from when a request was sent.
 */
final class DaemonSupervisor<T> extends AbstractBehavior<DaemonSupervisor.Input> {
    /** The longest wait at shutdown for releases. Without a quorum they fail, and the leases expire instead. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

    /** The arguments of {@link ShardedDaemonProcess#init}. */
    record ProcessSetup<T>(
            String name,
            IntFunction<Behavior<T>> factory,
            ShardedDaemonProcessSettings settings,
            Optional<T> stopMessage) {}

    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    /** Stops all instances and releases their leases. */
    record Leave(CompletableFuture<Done> done) implements Input {}

    /** A reaction to a timer, a reply or a termination, which must run in this actor. */
    private record Task(Runnable action) implements Input {}

    private enum Timer {
        RENEWAL,
        EXPIRY
    }

    /** One period in which this node holds an instance's lease. It is also the key of its restart or stop timer. */
    private final class Instance {
        final int number;
        long renewedAtNanos;

        /** Null while it waits for a restart. */
        @Nullable
        ActorRef<T> actor;

        boolean isStopping;
        boolean isKilled;

        Instance(int number, long renewedAtNanos) {
            this.number = number;
            this.renewedAtNanos = renewedAtNanos;
        }

        /** Returns the time until the next step of stopping it, unless its lease is renewed. */
        long remainingNanos() {
            Duration validity = isStopping ? settings.hardValidity() : settings.validity();
            return renewedAtNanos + validity.toNanos() - System.nanoTime();
        }
    }

    private final TimerScheduler<Input> timers;
    private final ProcessSetup<T> process;
    private final ShardedDaemonProcessSettings settings;
    private final LeaseSet leases;
    private final Map<Integer, Instance> instances = new HashMap<>();
    private final Set<Integer> acquiring = new HashSet<>();
    private int pendingReleaseCount;
    private @Nullable CompletableFuture<Done> leaving;
    private long nextWarningNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10); // Members may still be starting.

    private DaemonSupervisor(
            ActorContext<Input> context, TimerScheduler<Input> timers, ProcessSetup<T> process, LeaseSet leases) {
        super(context);
        context.setLoggerName(DaemonSupervisor.class);
        this.timers = timers;
        this.process = process;
        this.settings = process.settings();
        this.leases = leases;
        timers.startTimerWithFixedDelay(Timer.RENEWAL, new Task(this::renew), settings.renewalInterval());
        renew();
    }

    static <T> Behavior<Input> create(ProcessSetup<T> process, LeaseSet leases) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new DaemonSupervisor<>(context, timers, process, leases)));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Task.class, task -> {
                    task.action().run();
                    return this;
                })
                .onMessage(Leave.class, this::onLeave)
                .build();
    }

    private <R> void onReply(CompletionStage<R> reply, BiConsumer<@Nullable R, @Nullable Throwable> action) {
        getContext().pipeToSelf(reply, (value, failure) -> new Task(() -> action.accept(value, failure)));
    }

    private void renew() {
        List<Instance> held = new ArrayList<>(instances.values());
        long sentNanos = System.nanoTime();
        onReply(leases.renew(instances.keySet(), leaving != null), (share, failure) -> {
            if (share != null) {
                onShare(share, held, sentNanos);
            } else if (System.nanoTime() - nextWarningNanos > 0) {
                nextWarningNanos = System.nanoTime() + WARNING_INTERVAL.toNanos();
                getContext()
                        .getLog()
                        .warn(
                                "Process {} cannot run on this node, because the lease registry does not reply: {}. A"
                                        + " majority of uitto.members must be reachable, run Uitto 0.3 or later, and call"
                                        + " ShardedDaemonProcess.init or enable the extension org.uitto.lease.Leases$Id.",
                                process.name(),
                                String.valueOf(failure));
            }
        });
    }

    private void onShare(LeaseSet.Share share, List<Instance> held, long sentNanos) {
        for (Instance instance : held) {
            boolean isSurplus = share.surplus().contains(instance.number);
            if (!isSurplus && !share.kept().contains(instance.number)) {
                kill(instance, "its lease is lost");
            } else if (sentNanos - instance.renewedAtNanos > 0) {
                instance.renewedAtNanos = sentNanos;
                if (isSurplus) {
                    stop(instance);
                }
            }
        }
        if (leaving == null) {
            share.offered().forEach(this::acquire);
        }
    }

    private void acquire(int number) {
        if (instances.containsKey(number) || !acquiring.add(number)) {
            return;
        }
        Instance instance = new Instance(number, System.nanoTime());
        onReply(leases.acquire(number), (isHeld, _) -> {
            acquiring.remove(number);
            if (Boolean.TRUE.equals(isHeld)) {
                instances.put(number, instance);
                start(instance);
                checkExpiry();
            }
        });
    }

    private void start(Instance instance) {
        if (leaving != null || instance.remainingNanos() <= 0) {
            stop(instance);
            return;
        }
        getContext().getLog().info("Starting instance {} of process {}", instance.number, process.name());
        ActorRef<T> actor = getContext().spawn(behaviorOf(process, instance.number), Integer.toString(instance.number));
        instance.actor = actor;
        getContext().watchWith(actor, new Task(() -> onTerminated(instance)));
    }

    /** Defers the application's factory to the instance's own actor and dispatcher. */
    private static <T> Behavior<T> behaviorOf(ProcessSetup<T> process, int number) {
        return Behaviors.setup(context -> {
            try {
                return process.factory().apply(number);
            } catch (Throwable e) {
                context.getLog()
                        .error(
                                "The behavior factory of process {} failed for instance {}; retrying",
                                process.name(),
                                number,
                                ApplicationExceptionPolicy.contain(e));
                return Behaviors.stopped();
            }
        });
    }

    private void onTerminated(Instance instance) {
        instance.actor = null;
        if (instance.isStopping) {
            release(instance);
        } else {
            timers.startSingleTimer(instance, new Task(() -> start(instance)), settings.keepAliveInterval());
        }
    }

    private void stop(Instance instance) {
        if (instance.isStopping) {
            return;
        }
        instance.isStopping = true;
        ActorRef<T> actor = instance.actor;
        if (actor == null) {
            release(instance);
            return;
        }
        getContext().getLog().info("Stopping instance {} of process {}", instance.number, process.name());
        process.stopMessage().ifPresentOrElse(actor::tell, () -> getContext().stop(actor));
        timers.startSingleTimer(
                instance,
                new Task(() -> kill(instance, "it has not stopped within " + Durations.format(settings.stopTimeout()))),
                settings.stopTimeout());
    }

    /** Stops the actor without waiting for its reaction to the stop message. */
    private void kill(Instance instance, String reason) {
        stop(instance);
        ActorRef<T> actor = instance.actor;
        if (actor != null && !instance.isKilled) {
            instance.isKilled = true;
            getContext()
                    .getLog()
                    .warn("Terminating instance {} of process {}: {}", instance.number, process.name(), reason);
            getContext().stop(actor);
        }
    }

    /** Stops the instances whose leases are about to expire, and schedules the next check. */
    private void checkExpiry() {
        long delayNanos = settings.validity().toNanos();
        for (Instance instance : List.copyOf(instances.values())) {
            if (!instance.isStopping && instance.remainingNanos() <= 0) {
                getContext()
                        .getLog()
                        .warn(
                                "The lease of instance {} of process {} could not be renewed for {}. If a majority of"
                                        + " uitto.members is reachable, raise uitto.sharded-daemon-process.lease-timeout.",
                                instance.number,
                                process.name(),
                                Durations.format(settings.validity()));
                stop(instance);
            }
            long remainingNanos = instance.remainingNanos();
            if (remainingNanos <= 0) {
                kill(instance, "its lease is about to expire");
            } else {
                delayNanos = Math.min(delayNanos, remainingNanos);
            }
        }
        timers.startSingleTimer(Timer.EXPIRY, new Task(this::checkExpiry), Duration.ofNanos(delayNanos));
    }

    private void release(Instance instance) {
        timers.cancel(instance);
        instances.remove(instance.number);
        pendingReleaseCount++;
        onReply(leases.release(instance.number), (_, _) -> {
            pendingReleaseCount--;
            checkLeft();
        });
        checkLeft();
    }

    private Behavior<Input> onLeave(Leave leave) {
        leaving = leave.done();
        renew();
        List.copyOf(instances.values()).forEach(this::stop);
        checkLeft();
        return this;
    }

    private void checkLeft() {
        CompletableFuture<Done> done = leaving;
        if (done == null || !instances.isEmpty()) {
            return;
        }
        timers.cancel(Timer.RENEWAL);
        if (pendingReleaseCount == 0) {
            done.complete(Done.getInstance());
        } else {
            timers.startSingleTimer(done, new Task(() -> done.complete(Done.getInstance())), RELEASE_TIMEOUT);
        }
    }
}
