package org.uitto.replicated;

import java.time.Duration;
import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.function.Function2;
import org.apache.pekko.stream.javadsl.Flow;
import org.jspecify.annotations.Nullable;

/**
 * The operations that the public types of this package need from the engine. The engine depends on this package, so its
 * implementation is loaded by name, which keeps the dependency one-way.
 */
@InternalApi
public abstract class ImplementationLoader {
    private static @Nullable ImplementationLoader instance;

    /** Called by the implementation. */
    protected ImplementationLoader() {}

    static synchronized ImplementationLoader get() {
        if (instance == null) {
            try {
                instance = Class.forName("org.uitto.replicated.internal.DefaultImplementationLoader")
                        .asSubclass(ImplementationLoader.class)
                        .getConstructor()
                        .newInstance();
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(
                        "Cannot load Uitto's engine. Keep all classes of uitto-replication on the class path.", e);
            }
        }
        return instance;
    }

    /** Creates the flow of {@link ReplicatedFlow#ask}. */
    protected abstract <In, Command, Reply> Flow<In, Reply, NotUsed> commandFlow(
            ActorRef<Command> actor, int inFlight, Duration timeout, Function2<In, ActorRef<Reply>, Command> command);

    /** Wraps {@code behavior} in a {@link Decider} that runs its handlers as a node does. */
    protected abstract <Command, Event, State> ReplicatedBehavior<Command, Event, State> guard(
            ReplicatedBehavior<Command, Event, State> behavior, @Nullable ActorSystem<?> system);

    /**
     * Returns a function that takes the role of a value ("command", "event", "state" or "reply") and the value, and returns
     * the copy that another node would have. The function throws if a leader would reject the value.
     *
     * @throws IllegalArgumentException if a class of {@code behavior} is not registered for serialization
     */
    protected abstract BiFunction<String, Object, Object> roundTrip(
            ReplicatedBehavior<?, ?, ?> behavior, ActorSystem<?> system);

    /** Returns what runs in an ordinary actor that was spawned with {@code behavior}. By default it refuses the behavior. */
    protected <Command> Behavior<Command> spawned(
            ReplicatedBehavior<Command, ?, ?> behavior, TypedActorContext<Command> context) {
        throw new IllegalStateException(
                behavior.getClass().getName() + " was spawned as an ordinary actor, which would store nothing."
                        + " Start it with ClusterSharding.init or Raft.start; see docs/guide/migrating-from-pekko.md.");
    }
}
