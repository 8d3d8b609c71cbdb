package org.uitto.internal.hosting;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Scheduler;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.role.internal.StartPermitter;
import scala.concurrent.ExecutionContext;

/** Lets the {@link StartPermitter} measure the delays of the configured dispatchers. Thread-safe. */
final class DispatcherProbe implements StartPermitter.LoadProbe {
    private final Scheduler scheduler;
    private final ExecutionContext raft;
    private final ExecutionContext replicas;

    DispatcherProbe(ActorSystem<?> system, UittoSettings settings) {
        this.scheduler = system.scheduler();
        this.raft = system.dispatchers().lookup(DispatcherSelector.fromConfig(settings.raftDispatcher()));
        this.replicas = system.dispatchers().lookup(DispatcherSelector.fromConfig(settings.replicaDispatcher()));
    }

    @Override
    public void scheduleBehindRaft(Duration delay, Runnable task) {
        scheduler.scheduleOnce(delay, task, raft);
    }

    @Override
    public void runBehindReplicas(Runnable task) {
        // A fork-join pool chooses the queue by the submitting thread, and does not serve its queues equally.
        raft.execute(() -> replicas.execute(task));
    }
}
