package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.replicated.ReplicationException;

/**
 * Makes a coordinated shutdown wait for the commands that routers and proxies hold. It waits in the phase in which Pekko stops its shard
 * regions, and again in the last phase before the actors stop, at whose end the remaining commands fail. Thread-safe.
 */
public final class ShutdownDrain implements Extension {

    /** Asks do not delay a shutdown any longer than this while their group does not answer, because their callers learn of the failure. */
    static final Duration MAX_WAIT_FOR_ASKS = Duration.ofSeconds(2);

    private static final Id ID = new Id();
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /**
     * Asks a proxy to complete {@code done} when the commands that it has received before are complete.
     *
     * @param failsRest whether to fail them now instead of waiting
     */
    record Request(CompletableFuture<Void> done, boolean failsRest)
            implements NoSerializationVerificationNeeded, DeadLetterSuppression {}

    private final ActorSystem<?> system;
    private final List<CommandRouter> routers = new CopyOnWriteArrayList<>();

    private ShutdownDrain(ActorSystem<?> system) {
        this.system = system;
    }

    public static ShutdownDrain get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    void add(CommandRouter router) {
        routers.add(router);
    }

    /** Adds the tasks to the coordinated shutdown. {@code proxies} is a live, thread-safe view. */
    public void register(Collection<ActorRef<Object>> proxies) {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
        String first = CoordinatedShutdown.PhaseClusterShardingShutdownRegion();
        String last = CoordinatedShutdown.PhaseBeforeActorSystemTerminate();
        shutdown.addTask(
                first,
                "uitto-deliver-commands",
                () -> drainWithin(first, proxies).thenApply(_ -> Done.done()));
        shutdown.addTask(
                last,
                "uitto-deliver-last-commands",
                () -> drainWithin(last, proxies)
                        .thenCompose(isDrained ->
                                isDrained ? CompletableFuture.<Void>completedFuture(null) : request(proxies, true))
                        .thenApply(_ -> failHeld()));
        var _ = CompletionStageConverter.direct(system.getWhenTerminated()).thenRun(this::failHeld);
    }

    private Done failHeld() {
        routers.forEach(CommandRouter::failAtShutdown);
        UndeliveredCommands.get(system).logTotal();
        return Done.done();
    }

    /** Completes with whether the drain has ended in time. Leaves 10 % of the timeout of {@code phase} for reporting the rest. */
    private CompletionStage<Boolean> drainWithin(String phase, Collection<ActorRef<Object>> proxies) {
        CompletableFuture<Boolean> drained = new CompletableFuture<>();
        Duration timeout =
                Duration.ofNanos(CoordinatedShutdown.get(system).timeout(phase).toNanos() / 10 * 9);
        system.scheduler().scheduleOnce(timeout, () -> drained.complete(false), system.executionContext());
        drain(proxies, drained);
        return drained;
    }

    /** Repeats until no router has held a command during a round, because a split moves commands from one proxy to another. */
    private void drain(Collection<ActorRef<Object>> proxies, CompletableFuture<Boolean> drained) {
        long releasesBefore = releaseCount();
        var _ = request(proxies, false).thenRun(() -> {
            if (routers.stream().noneMatch(CommandRouter::delaysShutdown) && releaseCount() == releasesBefore) {
                drained.complete(true);
            } else if (!drained.isDone()) {
                system.scheduler()
                        .scheduleOnce(POLL_INTERVAL, () -> drain(proxies, drained), system.executionContext());
            }
        });
    }

    private long releaseCount() {
        return routers.stream().mapToLong(CommandRouter::releaseCount).sum();
    }

    private static CompletableFuture<Void> request(Collection<ActorRef<Object>> proxies, boolean failsRest) {
        return CompletableFuture.allOf(proxies.stream()
                .map(proxy -> {
                    Request request = new Request(new CompletableFuture<>(), failsRest);
                    proxy.tell(request);
                    return request.done();
                })
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the failure of a command for {@code name} that is left at the end. */
    static ReplicationException failure(String name, boolean isInDoubt) {
        String message = "The actor system has shut down before " + name + " completed the command"
                + " (pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout)";
        return isInDoubt
                ? new ReplicationException.UnknownOutcome(message)
                : new ReplicationException.NotLeader(message);
    }

    private static final class Id extends ExtensionId<ShutdownDrain> {
        @Override
        public ShutdownDrain createExtension(ActorSystem<?> system) {
            return new ShutdownDrain(system);
        }
    }
}
