package org.uitto.lease;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.TimeoutSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.lease.LeaseHolderActor.KeeperSetup;

/**
 * A Pekko Coordination lease that is backed by a majority of the members of a Uitto cluster. Pekko creates it wherever
 * {@code uitto.lease} is configured as the lease:
 * <pre>{@code pekko.cluster.singleton.use-lease = "uitto.lease"}</pre>
 *
 * <p>The owner is notified of a loss {@code stop-margin} before another owner can acquire the lease: when, by the
 * owner's monotonic clock, {@code heartbeat-timeout} minus {@code stop-margin} has passed since it sent its last
 * acknowledged renewal. This assumes that the clock drift between owner and leader is less than {@code stop-margin} /
 * {@code heartbeat-timeout}, and that a machine's monotonic clock keeps running while it is suspended. Thread-safe.
 */
public final class ReplicatedLease extends Lease {
    static final LeaseHolderActor.Failures FAILURES =
            new LeaseHolderActor.Failures(LeaseTimeoutException::new, LeaseException::new);

    private final LeaseSettings settings;
    private final LongSupplier clock = System::nanoTime;
    private final LeaseDeadline deadline = new LeaseDeadline();
    private final Leases leases;
    private final ExtendedActorSystem system;
    private final Scheduler scheduler;
    private final KeeperSetup setup;
    private @Nullable ActorRef<LeaseHolderActor.Input> keeper;

    /** Called by Pekko. */
    public ReplicatedLease(LeaseSettings settings, ExtendedActorSystem system) {
        Config all = system.settings().config();
        Config config = withUittoDefaults(settings.leaseConfig(), all);
        this.settings = settings.withTimeoutSettings(TimeoutSettings.apply(config));
        LeaseTimeouts times = LeaseTimeouts.of(this.settings.timeoutSettings(), config, "uitto.lease.stop-margin");
        this.system = system;
        this.scheduler = Adapter.toTyped(system).scheduler();
        this.leases = Leases.get(Adapter.toTyped(system));
        this.setup = new KeeperSetup(
                settings.leaseName(),
                settings.ownerName(),
                UUID.randomUUID().getLeastSignificantBits(),
                times,
                leases.registry(),
                clock,
                deadline,
                FAILURES);
    }

    /**
     * Fills in the settings that the application's {@code lease} block omits from {@code uitto.lease}, replacing
     * Pekko's defaults, which are meant for other lease implementations.
     */
    private static Config withUittoDefaults(Config lease, Config all) {
        Config own = lease;
        for (Map.Entry<String, ConfigValue> pekkoDefault :
                all.getConfig("pekko.coordination.lease").entrySet()) {
            String path = pekkoDefault.getKey();
            if (lease.hasPath(path)
                    && lease.getValue(path)
                            .origin()
                            .equals(pekkoDefault.getValue().origin())) {
                own = own.withoutPath(path);
            }
        }
        return own.withFallback(all.getConfig("uitto.lease")).withFallback(lease);
    }

    /** Starts the keeper lazily, because Pekko creates two instances to check for the Scala API, and uses only one. */
    private synchronized ActorRef<LeaseHolderActor.Input> keeper() {
        ActorRef<LeaseHolderActor.Input> started =
                keeper == null ? leases.startKeeper(LeaseHolderActor.create(setup)) : keeper;
        keeper = started;
        return started;
    }

    @Override
    public LeaseSettings getSettings() {
        return settings;
    }

    @Override
    public CompletionStage<Boolean> acquire() {
        return acquire(_ -> {});
    }

    @Override
    public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLostCallback) {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper().tell(new LeaseHolderActor.Acquire(outcome, leaseLostCallback));
        return outcome;
    }

    @Override
    public CompletionStage<Boolean> release() {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper().tell(new LeaseHolderActor.Release(outcome));
        return outcome;
    }

    /**
     * Asks the registry for a token to send with writes that this lease protects. One token serves until the lease is lost or released.
     *
     * @return empty if this owner does not hold the lease. Fails if the registry does not reply within {@code lease-operation-timeout}, or if
     *     its leader runs Uitto 0.2 or older
     */
    public CompletionStage<Optional<FencingToken>> fencingToken() {
        return deadline.held()
                .map(held -> CompletionStageConverter.of(
                                system,
                                AskPattern.<LeaseCommand, LeaseReply>ask(
                                        setup.registry(),
                                        replyTo -> new LeaseCommand.Fence(setup.lease(), held.claim(), replyTo),
                                        settings.timeoutSettings().getOperationTimeout(),
                                        scheduler))
                        .thenApply(reply -> reply instanceof LeaseReply.Fenced fenced
                                ? Optional.of(fenced.token())
                                : Optional.<FencingToken>empty()))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    @Override
    public boolean checkLease() {
        return deadline.isValidAt(clock.getAsLong());
    }
}
