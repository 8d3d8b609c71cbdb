package org.uitto.spring;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.uitto.health.Live;
import org.uitto.health.Ready;

/**
 * The availability of the application and its node together. Actuator's probes read it in both lines of Spring Boot, whereas a health
 * indicator has another package in each, and would have to be added to the probes' groups.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
    private static final long TIMEOUT_SECONDS = 10;
    private final ActorSystem system;
    private final Ready ready;

    NodeAvailability(ActorSystem system) {
        this.system = system;
        this.ready = new Ready(system);
    }

    @Override
    public ReadinessState getReadinessState() {
        ReadinessState state = super.getReadinessState();
        return state == ReadinessState.ACCEPTING_TRAFFIC && passes(ready) ? state : ReadinessState.REFUSING_TRAFFIC;
    }

    @Override
    public LivenessState getLivenessState() {
        return passes(new Live(system)) ? super.getLivenessState() : LivenessState.BROKEN;
    }

    private boolean passes(Supplier<CompletionStage<Boolean>> check) {
        return !system.whenTerminated().isCompleted()
                && check.get()
                        .toCompletableFuture()
                        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(_ -> false)
                        .join();
    }
}
