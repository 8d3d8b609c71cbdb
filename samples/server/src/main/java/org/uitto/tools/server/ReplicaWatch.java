package org.uitto.tools.server;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.concurrent.internal.Stages;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.tools.commandline.SettingsRefused;

/** Notices when the replica that a node serves clients from takes no part any more. */
public final class ReplicaWatch {
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);

    /** How long the replica may take no part: when a fault has passed, it starts over by itself. */
    private static final Duration PASSING = Duration.ofSeconds(10);

    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final CompletableFuture<?> caughtUp;
    private final CompletableFuture<String> halted = new CompletableFuture<>();
    private volatile long lastSoundNanos = System.nanoTime();

    /**
     * Begins to watch.
     *
     * @param look asks how the replica stands
     * @param caughtUp done when the node serves
     */
    public ReplicaWatch(
            ActorSystem<?> system, Supplier<CompletionStage<ReplicaStatus>> look, CompletionStage<?> caughtUp) {
        this.caughtUp = caughtUp.toCompletableFuture();
        halted().thenRun(system.scheduler()
                .scheduleWithFixedDelay(
                        LOOK_EVERY,
                        LOOK_EVERY,
                        () -> look.get().thenAccept(replica -> heed(replica.group())),
                        system.executionContext())::cancel);
    }

    /**
     * Begins to watch this node's replicas of {@code groups}: it is of no use without any of them.
     *
     * @param listening done when the node listens for clients
     * @param ask asks the groups something: the node serves once that is answered too
     */
    public static ReplicaWatch of(
            ActorSystem<?> system,
            List<String> groups,
            CompletionStage<?> listening,
            Supplier<CompletionStage<?>> ask) {
        return new ReplicaWatch(
                system,
                () -> Raft.get(system)
                        .operations()
                        .statuses(ANSWER_WITHIN)
                        .thenApply(all -> all.groups().stream()
                                .filter(replica ->
                                        groups.contains(replica.group().group().value()))
                                .max(Comparator.comparing(replica -> troubleOf(replica.group())))
                                .orElseThrow()),
                listening.thenCompose(listens -> answered(system, ask)));
    }

    private static int troubleOf(GroupStatus replica) {
        return replica.role() == GroupStatus.Role.HALTED ? 2 : replica.role() == GroupStatus.Role.RECOVERING ? 1 : 0;
    }

    private static CompletionStage<Object> answered(ActorSystem<?> system, Supplier<CompletionStage<?>> ask) {
        return ask.get()
                .<Object>thenApply(answer -> answer)
                .exceptionallyCompose(failure ->
                        system.getWhenTerminated().toCompletableFuture().isDone()
                                ? CompletableFuture.failedStage(failure)
                                : Stages.after(system, RETRY_DELAY).thenCompose(waited -> answered(system, ask)));
    }

    /** Done when this node serves; fails with {@link SettingsRefused} if it never will. */
    public CompletableFuture<Object> ready() {
        return CompletableFuture.anyOf(caughtUp, halted.thenApply(trouble -> {
            throw new SettingsRefused(trouble);
        }));
    }

    /** Done when this node's replica takes no part any more, with the reason: its disk is lost, say, or its data are not its own. */
    public CompletionStage<String> halted() {
        return halted;
    }

    private void heed(GroupStatus replica) {
        if (replica.role() == GroupStatus.Role.HALTED) {
            if (!caughtUp.isDone() || System.nanoTime() - lastSoundNanos > PASSING.toNanos()) {
                halted.complete(replica.trouble().orElse("nobody knows why"));
            }
        } else if (replica.role() != GroupStatus.Role.RECOVERING) {
            lastSoundNanos = System.nanoTime();
        }
    }
}
