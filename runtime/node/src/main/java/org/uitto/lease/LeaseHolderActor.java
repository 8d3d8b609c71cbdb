package org.uitto.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.lease.LeaseReply.Held;
import org.uitto.lease.LeaseReply.NotHeld;
import org.uitto.lease.LeaseReply.Taken;
import org.uitto.text.internal.Durations;

/**
 * Manages one lease for one owner: acquires, renews and releases it, and reports its loss. Acquisitions and releases
 * run one at a time, in request order.
 */
final class LeaseHolderActor extends AbstractBehavior<LeaseHolderActor.Input> {
    /**
     * The parameters of a keeper.
     *
     * @param session a unique id for this keeper
     * @param registry the lease registry
     * @param clock monotonic nanoseconds
     * @param deadline where the keeper publishes the lease's expiry time to other threads
     */
    record KeeperSetup(
            String lease,
            String owner,
            long session,
            LeaseTimeouts times,
            ActorRef<LeaseCommand> registry,
            LongSupplier clock,
            LeaseDeadline deadline,
            Failures failures) {}

    /** Creates the exceptions from their messages. Pekko's own types are in an optional library, which backups must not need. */
    record Failures(Function<String, Throwable> timeout, Function<String, Throwable> loss) {}

    /**
     * A lease that this keeper holds.
     *
     * @param untilNanos the expiry time by the keeper's clock, exclusive
     */
    record HeldLease(LeaseOwner claim, long untilNanos) {
        boolean isValidAt(long nowNanos) {
            return untilNanos - nowNanos > 0;
        }
    }

    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    /** A request to the keeper. Only one is in progress at a time. */
    sealed interface Operation extends Input {
        /** Returns the future to complete with the result. */
        CompletableFuture<Boolean> outcome();
    }

    /** Acquires the lease. {@code onLoss} is called once if the lease is lost afterwards. */
    record Acquire(CompletableFuture<Boolean> outcome, Consumer<Optional<Throwable>> onLoss) implements Operation {}

    /** Releases the lease. */
    record Release(CompletableFuture<Boolean> outcome) implements Operation {}

    /** The registry's reply, or the failure of the request. */
    private record RegistryReply(
            Optional<Operation> operation,
            LeaseOwner claim,
            long sentNanos,
            @Nullable LeaseReply reply,
            @Nullable Throwable failure)
            implements Input {}

    private enum Due implements Input {
        RENEWAL,
        EXPIRY
    }

    private final KeeperSetup setup;
    private final TimerScheduler<Input> timers;
    private final Queue<Operation> waiting = new ArrayDeque<>();
    private boolean isInProgress;
    private long attempt;

    /** Whether the registry may consider this keeper the owner, even if the keeper never got the reply. */
    private boolean mayBeOurs;

    private Consumer<Optional<Throwable>> onLoss = _ -> {};

    private LeaseHolderActor(ActorContext<Input> context, TimerScheduler<Input> timers, KeeperSetup setup) {
        super(context);
        context.setLoggerName(LeaseHolderActor.class);
        this.timers = timers;
        this.setup = setup;
    }

    static Behavior<Input> create(KeeperSetup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new LeaseHolderActor(context, timers, setup)));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Operation.class, this::onOperation)
                .onMessage(RegistryReply.class, this::onReply)
                .onMessageEquals(Due.RENEWAL, this::onRenewalDue)
                .onMessageEquals(Due.EXPIRY, this::onExpiryDue)
                .build();
    }

    private Behavior<Input> onOperation(Operation operation) {
        waiting.add(operation);
        startNext();
        return this;
    }

    private void startNext() {
        while (!isInProgress && !waiting.isEmpty()) {
            Operation operation = waiting.remove();
            if (operation instanceof Acquire acquire) {
                start(acquire);
            } else {
                start((Release) operation);
            }
        }
    }

    private void start(Acquire operation) {
        onExpiryDue(); // Reports a pending loss before the lease is acquired again.
        if (setup.deadline().isValidAt(now())) {
            onLoss = operation.onLoss();
            operation.outcome().complete(true);
            return;
        }
        attempt++;
        isInProgress = true;
        mayBeOurs = true;
        Duration timeout = setup.times().timeout();
        ask(
                Optional.of(operation),
                (claim, replyTo) -> new LeaseCommand.Acquire(setup.lease(), claim, timeout, replyTo));
    }

    private void start(Release operation) {
        clear();
        if (!mayBeOurs) {
            operation.outcome().complete(true);
            return;
        }
        isInProgress = true;
        ask(Optional.of(operation), (claim, replyTo) -> new LeaseCommand.Release(setup.lease(), claim, replyTo));
    }

    private void ask(
            Optional<Operation> operation, BiFunction<LeaseOwner, ActorRef<LeaseReply>, LeaseCommand> request) {
        LeaseOwner claim = new LeaseOwner(setup.owner(), setup.session(), attempt);
        long sentNanos = now();
        ActorRef<Input> self = getContext().getSelf();
        AskPattern.<LeaseCommand, LeaseReply>ask(
                        setup.registry(),
                        replyTo -> request.apply(claim, replyTo),
                        setup.times().operationTimeout(),
                        getContext().getSystem().scheduler())
                .whenCompleteAsync(
                        (reply, failure) -> self.tell(new RegistryReply(operation, claim, sentNanos, reply, failure)),
                        getContext().getExecutionContext());
    }

    private Behavior<Input> onReply(RegistryReply response) {
        if (response.reply() instanceof NotHeld || response.reply() instanceof Taken) {
            mayBeOurs = mayBeOurs && response.claim().attempt() < attempt;
        }
        if (response.operation().isEmpty()) {
            onRenewalReply(response);
            return this;
        }
        isInProgress = false;
        Operation operation = response.operation().get();
        if (operation instanceof Acquire acquire) {
            onAcquireReply(acquire, response);
        } else if (response.reply() != null) {
            operation.outcome().complete(true);
        } else {
            operation.outcome().completeExceptionally(timeoutFailure("released", response.failure()));
        }
        startNext();
        return this;
    }

    private void onAcquireReply(Acquire operation, RegistryReply response) {
        long untilNanos = expiryFrom(response.sentNanos());
        if (response.reply() instanceof Held && untilNanos - now() > 0) {
            onLoss = operation.onLoss();
            hold(new HeldLease(response.claim(), untilNanos));
            timers.startTimerWithFixedDelay(Due.RENEWAL, setup.times().renewEvery());
            operation.outcome().complete(true);
        } else if (response.reply() instanceof Taken taken) {
            getContext().getLog().debug("Lease {} is held by {}", setup.lease(), taken.owner());
            operation.outcome().complete(false);
        } else {
            operation.outcome().completeExceptionally(timeoutFailure("acquired", response.failure()));
        }
    }

    private Throwable timeoutFailure(String action, @Nullable Throwable failure) {
        String reason =
                failure == null ? "the reply arrived too late to be valid" : String.valueOf(failure.getMessage());
        return setup.failures()
                .timeout()
                .apply("The lease " + setup.lease() + " could not be " + action + " for " + setup.owner() + " within "
                        + Durations.format(setup.times().operationTimeout()) + ": " + reason
                        + ". A majority of uitto.members must be up, run the"
                        + " group of uitto.lease.group, and be reachable from here.");
    }

    private void onRenewalReply(RegistryReply response) {
        Optional<HeldLease> held =
                setup.deadline().held().filter(own -> own.claim().equals(response.claim()));
        if (held.isEmpty()) {
            return;
        }
        if (response.reply() instanceof Held) {
            long untilNanos = expiryFrom(response.sentNanos());
            if (untilNanos - held.get().untilNanos() > 0) {
                hold(new HeldLease(response.claim(), untilNanos));
            }
        } else if (response.reply() != null) {
            lose(Optional.empty());
        } else {
            getContext().getLog().debug("No reply to a renewal of lease {}", setup.lease(), response.failure());
        }
    }

    private void hold(HeldLease held) {
        timers.startSingleTimer(Due.EXPIRY, Duration.ofNanos(Math.max(1, held.untilNanos() - now())));
        setup.deadline().hold(held);
    }

    private Behavior<Input> onRenewalDue() {
        if (setup.deadline().held().isPresent()) {
            ask(Optional.empty(), (claim, replyTo) -> new LeaseCommand.Renew(setup.lease(), claim, replyTo));
        }
        return this;
    }

    private Behavior<Input> onExpiryDue() {
        setup.deadline().held().ifPresent(held -> {
            if (held.isValidAt(now())) {
                hold(held); // The timer ran faster than the clock.
            } else {
                String message = "The lease " + setup.lease() + " of " + setup.owner()
                        + " could not be renewed for "
                        + Durations.format(setup.times().validity())
                        + ". Stop using the protected resource now: another owner may acquire the lease in "
                        + Durations.format(
                                setup.times().timeout().minus(setup.times().validity()))
                        + ". A majority of uitto.members must be up and reachable from here.";
                lose(Optional.of(setup.failures().loss().apply(message)));
            }
        });
        return this;
    }

    private void lose(Optional<Throwable> reason) {
        clear();
        getContext()
                .getLog()
                .warn(
                        "The lease {} of {} is lost: {}",
                        setup.lease(),
                        setup.owner(),
                        reason.map(Throwable::getMessage).orElse("another owner has acquired it"));
        try {
            onLoss.accept(reason);
        } catch (Throwable e) {
            getContext()
                    .getLog()
                    .error(
                            "The lease-lost callback of lease {} failed",
                            setup.lease(),
                            ApplicationExceptionPolicy.contain(e));
        }
    }

    private void clear() {
        setup.deadline().clear();
        timers.cancel(Due.RENEWAL);
        timers.cancel(Due.EXPIRY);
    }

    private long expiryFrom(long sentNanos) {
        return sentNanos + setup.times().validity().toNanos();
    }

    private long now() {
        return setup.clock().getAsLong();
    }
}
