package org.uitto.health;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.Raft;
import org.uitto.Readiness;

/**
 * A readiness check based on {@link org.uitto.Operations#readiness}:
 * {@code pekko.management.health-checks.readiness-checks.uitto = "org.uitto.health.Ready"}. A client, which hosts no
 * replicas, is always ready.
 */
public final class Ready implements Supplier<CompletionStage<Boolean>> {
    /** Shorter than Pekko Management's own timeout, whose message would not give the reason. */
    private static final Duration TIMEOUT = Duration.ofMillis(400);

    private final ActorSystem system;

    /** Called by Pekko Management. */
    public Ready(ActorSystem system) {
        this.system = system;
    }

    @Override
    public CompletionStage<Boolean> get() {
        Raft raft = Raft.get(Adapter.toTyped(system));
        return raft.node().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : raft.operations().readiness(TIMEOUT).thenApply(Readiness::isReady);
    }
}
