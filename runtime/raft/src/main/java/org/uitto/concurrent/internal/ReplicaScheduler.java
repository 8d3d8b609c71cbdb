package org.uitto.concurrent.internal;

import java.time.Duration;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/** Schedules the tasks that writes wait for. They avoid the default dispatcher, which the application may block. */
public final class ReplicaScheduler {
    private ReplicaScheduler() {}

    /** Runs {@code task}, which must not block, on the dispatcher of the replicas after {@code delay}. */
    public static Cancellable scheduleOnce(ActorSystem<?> system, Duration delay, Runnable task) {
        String dispatcher = system.settings().config().getString("uitto.replica.dispatcher");
        return system.scheduler()
                .scheduleOnce(delay, task, system.classicSystem().dispatchers().lookup(dispatcher));
    }
}
