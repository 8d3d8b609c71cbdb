package org.uitto.lease;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.internal.BackupHost;
import org.uitto.lease.LeaseHolderActor.KeeperSetup;
import org.uitto.platform.Platform;

/** The lease of the node that makes continuous backups. It does not need Pekko Coordination. */
final class BackupLease implements BackupHost.Lease {
    private final LeaseDeadline deadline = new LeaseDeadline();
    private final Platform platform;
    private final ActorRef<LeaseHolderActor.Input> keeper;

    BackupLease(ActorSystem<?> system, String node) {
        Leases leases = Leases.get(system);
        Duration timeout = system.settings().config().getDuration("uitto.lease.heartbeat-timeout");
        Duration quarter = timeout.dividedBy(4);
        this.platform = Platform.of(system);
        this.keeper = leases.startKeeper(LeaseHolderActor.create(new KeeperSetup(
                "uitto-backups",
                node,
                platform.randomLong(),
                new LeaseTimeouts(timeout.dividedBy(10), timeout, timeout.minus(quarter), quarter),
                leases.registry(),
                platform::nanoTime,
                deadline,
                new LeaseHolderActor.Failures(TimeoutException::new, IllegalStateException::new))));
    }

    @Override
    public CompletionStage<Boolean> acquire() {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        keeper.tell(new LeaseHolderActor.Acquire(outcome, _ -> {}));
        return outcome;
    }

    @Override
    public boolean isHeld() {
        return deadline.isValidAt(platform.nanoTime());
    }

    @Override
    public void release() {
        keeper.tell(new LeaseHolderActor.Release(new CompletableFuture<>()));
    }
}
