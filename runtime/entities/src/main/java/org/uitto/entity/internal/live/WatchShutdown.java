package org.uitto.entity.internal.live;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Ends the live queries of a process before its actor system. A web server would otherwise wait for their requests. */
public final class WatchShutdown implements Extension {
    private static final ExtensionId<WatchShutdown> ID = new ExtensionId<>() {
        @Override
        public WatchShutdown createExtension(ActorSystem<?> system) {
            return new WatchShutdown();
        }
    };

    /** Once this is complete, so are all present and later streams. */
    public final CompletableFuture<Boolean> requested = new CompletableFuture<>();

    private WatchShutdown() {}

    public static WatchShutdown of(ActorSystem<?> system) {
        return ID.apply(system);
    }
}
