package org.uitto.lease;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.lease.LeaseHolderActor.KeeperSetup;
import org.uitto.replicated.ReplicatedBehavior;

/** Exposes the lease components to the simulation, which supplies the clocks and runs the actors. */
public final class SimulatedHolder {
    private final LongSupplier clock;
    private final LeaseDeadline deadline = new LeaseDeadline();

    /** @param clock the clock of the holder's machine */
    public SimulatedHolder(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns the registry behavior. */
    public static ReplicatedBehavior<?, ?, ?> registry(LongSupplier clock) {
        return new LeaseRegistry(clock);
    }

    /** Returns a keeper for the simulation's only lease. */
    public Behavior<Object> keeper(String owner, long session, Duration timeout, ActorRef<Object> registry) {
        LeaseTimeouts times = new LeaseTimeouts(
                timeout.dividedBy(10), timeout, timeout.multipliedBy(9).dividedBy(10), timeout.dividedBy(4));
        return LeaseHolderActor.create(new KeeperSetup(
                        "lease", owner, session, times, registry.narrow(), clock, deadline, ReplicatedLease.FAILURES))
                .unsafeCast();
    }

    /** Acquires the lease through the holder's keeper. */
    public static CompletableFuture<Boolean> acquire(ActorRef<Object> keeper, Runnable onLoss) {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper.tell(new LeaseHolderActor.Acquire(outcome, _ -> onLoss.run()));
        return outcome;
    }

    /** Releases the lease through the holder's keeper. */
    public static CompletableFuture<Boolean> release(ActorRef<Object> keeper) {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper.tell(new LeaseHolderActor.Release(outcome));
        return outcome;
    }

    /** Whether the holder currently considers its lease valid. */
    public boolean isHeld() {
        return deadline.isValidAt(clock.getAsLong());
    }
}
