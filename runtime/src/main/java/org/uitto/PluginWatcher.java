package org.uitto;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.core.RoleState;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RoleObserver;

/**
 * Has the plugins that keep a node's data watched once a group has its log back: from then on they last, while before they may
 * refuse to begin, with words of their own.
 */
final class PluginWatcher implements RoleObserver {
    private final ActorSystem<?> system;
    private final CriticalActorWatcher lasting;
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    PluginWatcher(ActorSystem<?> system, CriticalActorWatcher lasting) {
        this.system = system;
        this.lasting = lasting;
    }

    @Override
    public void onStarted(RoleState initial, LogView log) {
        if (!hasBegun.getAndSet(true)) {
            DataPlugins.actors(system).forEach(lasting::add);
        }
    }
}
