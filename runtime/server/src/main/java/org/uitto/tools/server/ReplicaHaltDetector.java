package org.uitto.tools.server;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.tools.commandline.SettingsRefused;

/** Detects when the replica from which a node serves clients has halted. */
public final class ReplicaHaltDetector {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The time for which a replica may stay halted, since it restarts by itself after a transient fault. */
    private static final Duration HALT_GRACE_PERIOD = Duration.ofSeconds(10);

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final CompletableFuture<?> caughtUp;
    private final CompletableFuture<String> halted = new CompletableFuture<>();
    private volatile long lastHealthyNanos = System.nanoTime();

    /**
     * Starts watching.
     *
     * @param status queries the replica's status
     * @param caughtUp completes when the node is ready
     */
    public ReplicaHaltDetector(
            ActorSystem<?> system, Supplier<CompletionStage<ReplicaStatus>> status, CompletionStage<?> caughtUp) {
        this.caughtUp = caughtUp.toCompletableFuture();
        halted().thenRun(system.scheduler()
                .scheduleWithFixedDelay(
                        POLL_INTERVAL,
                        POLL_INTERVAL,
                        () -> status.get().thenAccept(replica -> onStatus(replica.group())),
                        system.executionContext())::cancel);
    }

    /**
     * Starts watching this node's replicas of {@code groups}, all of which it needs.
     *
     * @param listening completes when the node is listening for clients
     * @param probe queries the groups; the node is ready once this succeeds too
     */
    public static ReplicaHaltDetector of(
            ActorSystem<?> system,
            List<String> groups,
            CompletionStage<?> listening,
            Supplier<CompletionStage<?>> probe) {
        return new ReplicaHaltDetector(
                system,
                () -> Raft.get(system)
                        .operations()
                        .statuses(STATUS_TIMEOUT)
                        .thenApply(all -> all.groups().stream()
                                .filter(replica ->
                                        groups.contains(replica.group().group().value()))
                                .max(Comparator.comparingInt(replica -> severityOf(replica.group())))
                                .orElseThrow()),
                listening.thenCompose(_ -> retryUntilReply(system, probe)));
    }

    private static int severityOf(GroupStatus replica) {
        return replica.role() == GroupStatus.Role.HALTED ? 2 : replica.role() == GroupStatus.Role.RECOVERING ? 1 : 0;
    }

    private static CompletionStage<Object> retryUntilReply(ActorSystem<?> system, Supplier<CompletionStage<?>> probe) {
        return probe.get()
                .<Object>thenApply(reply -> reply)
                .exceptionallyCompose(failure ->
                        system.getWhenTerminated().toCompletableFuture().isDone()
                                ? CompletableFuture.failedStage(failure)
                                : CompletionStageConverter.after(system, RETRY_DELAY)
                                        .thenCompose(_ -> retryUntilReply(system, probe)));
    }

    /** Completes when this node is ready; fails with {@link SettingsRefused} if it never will be. */
    public CompletableFuture<Object> ready() {
        return CompletableFuture.anyOf(caughtUp, halted.thenApply(reason -> {
            throw new SettingsRefused(reason);
        }));
    }

    /**
     * Completes with the reason when this node's replica has halted, for example after a disk failure or with another
     * node's data.
     */
    public CompletionStage<String> halted() {
        return halted;
    }

    private void onStatus(GroupStatus replica) {
        if (replica.role() == GroupStatus.Role.HALTED) {
            if (!caughtUp.isDone() || System.nanoTime() - lastHealthyNanos > HALT_GRACE_PERIOD.toNanos()) {
                halted.complete(replica.trouble().orElse("unknown reason"));
            }
        } else if (replica.role() != GroupStatus.Role.RECOVERING) {
            lastHealthyNanos = System.nanoTime();
        }
    }
}
