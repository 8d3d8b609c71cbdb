package org.uitto.entity;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.replicated.ReplicatedBehavior;

/** Internal API: lets test kits set up a behavior under the same rules as an entity. Not for users. */
@InternalApi
public final class BehaviorUnwrapper {
    private BehaviorUnwrapper() {}

    /**
     * Returns the replicated behavior that {@code behavior} is or sets up.
     *
     * @param self receives the results of {@code pipeToSelf} and {@code ask}, on any thread
     * @throws IllegalArgumentException if there is none
     */
    @SuppressWarnings("unchecked") // The key only names the context.
    public static <Command> ReplicatedBehavior<Command, ?, ?> unwrap(
            Behavior<Command> behavior, ActorSystem<?> system, Consumer<Command> self) {
        EntityTypeKey<Command> key = EntityTypeKey.create((Class<Command>) Object.class, "test");
        return EntityActorContext.unwrap(behavior, system, new EntityContext<>(key, "test"), self);
    }
}
