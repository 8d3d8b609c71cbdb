package org.uitto.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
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
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.UserFailures;
import org.uitto.lease.LeaseReply.Held;
import org.uitto.lease.LeaseReply.NotHeld;
import org.uitto.lease.LeaseReply.Taken;

/**
 * Holds one lease for one owner: acquires it, renews it, gives it back, and says so when it is lost. Acquisitions and
 * releases are done one after the other, in the order in which they were asked for.
 */
final class LeaseKeeper extends AbstractBehavior<LeaseKeeper.Input> {
    /**
     * What a keeper is given.
     *
     * @param session names this keeper among all that ever ask for the lease
     * @param registry the registry of leases
     * @param clock monotonic nanoseconds
     * @param tenure where the keeper says, for others to read, how long it has the lease
     */
    record KeeperSetup(
            String lease,
            String owner,
            long session,
            LeaseTimes times,
            ActorRef<LeaseCommand> registry,
            LongSupplier clock,
            LeaseDeadline tenure) {}

    /**
     * The time for which a keeper has the lease.
     *
     * @param untilNanos by its own clock, exclusive
     */
    record Tenure(LeaseOwner claim, long untilNanos) {
        boolean isValidAt(long nowNanos) {
            return untilNanos - nowNanos > 0;
        }
    }

    /** What a keeper is told. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    /** Something that is asked of a keeper, done one at a time. */
    sealed interface Operation extends Input {
        /** Where its outcome goes. */
        CompletableFuture<Boolean> outcome();
    }

    /** Acquire the lease; {@code onLoss} is called once if it is lost after that. */
    record Acquire(CompletableFuture<Boolean> outcome, Consumer<Optional<Throwable>> onLoss) implements Operation {}

    /** Give the lease back. */
    record Release(CompletableFuture<Boolean> outcome) implements Operation {}

    /** What the registry has answered, or why it has not. */
    private record Answered(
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
    private boolean isUnderWay;
    private long attempt;

    /** The registry may believe that the lease is this keeper's, whether the keeper knows it or not. */
    private boolean mayBeOurs;

    private Consumer<Optional<Throwable>> onLoss = reason -> {};

    private LeaseKeeper(ActorContext<Input> context, TimerScheduler<Input> timers, KeeperSetup setup) {
        super(context);
        this.timers = timers;
        this.setup = setup;
    }

    static Behavior<Input> create(KeeperSetup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new LeaseKeeper(context, timers, setup)));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Operation.class, this::onOperation)
                .onMessage(Answered.class, this::onAnswered)
                .onMessageEquals(Due.RENEWAL, this::onRenewalDue)
                .onMessageEquals(Due.EXPIRY, this::onExpiryDue)
                .build();
    }

    private Behavior<Input> onOperation(Operation operation) {
        waiting.add(operation);
        beginNext();
        return this;
    }

    private void beginNext() {
        while (!isUnderWay && !waiting.isEmpty()) {
            Operation operation = waiting.remove();
            if (operation instanceof Acquire acquire) {
                begin(acquire);
            } else {
                begin((Release) operation);
            }
        }
    }

    private void begin(Acquire operation) {
        onExpiryDue(); // So that a loss is told before the lease is had again.
        if (setup.tenure().isValidAt(now())) {
            onLoss = operation.onLoss();
            operation.outcome().complete(true);
            return;
        }
        attempt++;
        isUnderWay = true;
        mayBeOurs = true;
        Duration timeout = setup.times().timeout();
        ask(
                Optional.of(operation),
                (claim, replyTo) -> new LeaseCommand.Acquire(setup.lease(), claim, timeout, replyTo));
    }

    private void begin(Release operation) {
        end();
        if (!mayBeOurs) {
            operation.outcome().complete(true);
            return;
        }
        isUnderWay = true;
        ask(Optional.of(operation), (claim, replyTo) -> new LeaseCommand.Release(setup.lease(), claim, replyTo));
    }

    private void ask(
            Optional<Operation> operation, BiFunction<LeaseOwner, ActorRef<LeaseReply>, LeaseCommand> question) {
        LeaseOwner claim = new LeaseOwner(setup.owner(), setup.session(), attempt);
        long sentNanos = now();
        ActorRef<Input> self = getContext().getSelf();
        AskPattern.<LeaseCommand, LeaseReply>ask(
                        setup.registry(),
                        replyTo -> question.apply(claim, replyTo),
                        setup.times().patience(),
                        getContext().getSystem().scheduler())
                .whenCompleteAsync(
                        (reply, failure) -> self.tell(new Answered(operation, claim, sentNanos, reply, failure)),
                        getContext().getExecutionContext());
    }

    private Behavior<Input> onAnswered(Answered answered) {
        if (answered.reply() instanceof NotHeld || answered.reply() instanceof Taken) {
            mayBeOurs = mayBeOurs && answered.claim().attempt() < attempt;
        }
        if (answered.operation().isEmpty()) {
            onRenewalAnswered(answered);
            return this;
        }
        isUnderWay = false;
        Operation operation = answered.operation().get();
        if (operation instanceof Acquire acquire) {
            onAcquisitionAnswered(acquire, answered);
        } else if (answered.reply() != null) {
            operation.outcome().complete(true);
        } else {
            operation.outcome().completeExceptionally(unanswered("given back", answered.failure()));
        }
        beginNext();
        return this;
    }

    private void onAcquisitionAnswered(Acquire operation, Answered answered) {
        long untilNanos = validityFrom(answered.sentNanos());
        if (answered.reply() instanceof Held && untilNanos - now() > 0) {
            onLoss = operation.onLoss();
            hold(new Tenure(answered.claim(), untilNanos));
            timers.startTimerWithFixedDelay(Due.RENEWAL, setup.times().renewEvery());
            operation.outcome().complete(true);
        } else if (answered.reply() instanceof Taken taken) {
            getContext().getLog().debug("The lease {} belongs to {}", setup.lease(), taken.owner());
            operation.outcome().complete(false);
        } else {
            operation.outcome().completeExceptionally(unanswered("acquired", answered.failure()));
        }
    }

    private LeaseException unanswered(String what, @Nullable Throwable failure) {
        String why = failure == null ? "the answer came too late to rely on" : String.valueOf(failure.getMessage());
        return new LeaseTimeoutException(
                "The lease " + setup.lease() + " could not be " + what + " for " + setup.owner()
                        + " within " + setup.times().patience() + ": " + why
                        + ". A majority of uitto.members must be up, run the"
                        + " group of uitto.lease.group, and be reachable from here.");
    }

    private void onRenewalAnswered(Answered answered) {
        Optional<Tenure> held = setup.tenure().held().filter(own -> own.claim().equals(answered.claim()));
        if (held.isEmpty()) {
            return;
        }
        if (answered.reply() instanceof Held) {
            long untilNanos = validityFrom(answered.sentNanos());
            if (untilNanos - held.get().untilNanos() > 0) {
                hold(new Tenure(answered.claim(), untilNanos));
            }
        } else if (answered.reply() != null) {
            lose(Optional.empty());
        } else {
            getContext()
                    .getLog()
                    .debug("A renewal of the lease {} was not answered", setup.lease(), answered.failure());
        }
    }

    private void hold(Tenure held) {
        timers.startSingleTimer(Due.EXPIRY, Duration.ofNanos(Math.max(1, held.untilNanos() - now())));
        setup.tenure().hold(held);
    }

    private Behavior<Input> onRenewalDue() {
        if (setup.tenure().held().isPresent()) {
            ask(Optional.empty(), (claim, replyTo) -> new LeaseCommand.Renew(setup.lease(), claim, replyTo));
        }
        return this;
    }

    private Behavior<Input> onExpiryDue() {
        setup.tenure().held().ifPresent(held -> {
            if (held.isValidAt(now())) {
                hold(held); // The timer ran faster than the clock.
            } else {
                lose(Optional.of(new LeaseException("The lease " + setup.lease() + " of " + setup.owner()
                        + " could not be renewed for " + setup.times().validity()
                        + ". What it protects must stop now: others may get it in "
                        + setup.times().timeout().minus(setup.times().validity())
                        + ". A majority of uitto.members must be up and reachable from here.")));
            }
        });
        return this;
    }

    private void lose(Optional<Throwable> reason) {
        end();
        getContext()
                .getLog()
                .warn(
                        "The lease {} of {} is lost: {}",
                        setup.lease(),
                        setup.owner(),
                        reason.map(Throwable::getMessage).orElse("someone else has taken it over"));
        try {
            onLoss.accept(reason);
        } catch (Throwable e) {
            getContext()
                    .getLog()
                    .error(
                            "What was to be told of the loss of the lease {} failed",
                            setup.lease(),
                            UserFailures.contain(e));
        }
    }

    private void end() {
        setup.tenure().end();
        timers.cancel(Due.RENEWAL);
        timers.cancel(Due.EXPIRY);
    }

    private long validityFrom(long sentNanos) {
        return sentNanos + setup.times().validity().toNanos();
    }

    private long now() {
        return setup.clock().getAsLong();
    }
}
