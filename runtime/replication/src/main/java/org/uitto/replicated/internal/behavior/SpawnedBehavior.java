package org.uitto.replicated.internal.behavior;

import java.lang.reflect.Constructor;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.uitto.replicated.ReplicatedBehavior;

/** Passes a behavior that was spawned as an ordinary actor to the test kit, which is optional and therefore loaded by name. */
public final class SpawnedBehavior {
    private SpawnedBehavior() {}

    /**
     * Returns the behavior that runs {@code behavior} in memory.
     *
     * @throws IllegalStateException outside a test
     */
    @SuppressWarnings("unchecked") // The spawner keeps the type of the commands.
    public static <Command> Behavior<Command> of(
            ReplicatedBehavior<Command, ?, ?> behavior, TypedActorContext<Command> context) {
        try {
            Constructor<?> spawner = Class.forName("org.uitto.testkit.persistence.InMemorySpawner")
                    .getDeclaredConstructor();
            spawner.setAccessible(true);
            return ((BiFunction<Object, Object, Behavior<Command>>) spawner.newInstance())
                    .apply(behavior, context.asJava());
        } catch (ClassNotFoundException _) {
            throw new IllegalStateException(behavior.getClass().getName()
                    + " was spawned as an ordinary actor, which would store nothing. Start it with ClusterSharding.init or"
                    + " Raft.start. To spawn it in a test, add org.uitto:uitto-testkit; see docs/guide/testing.md.");
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    "Cannot load Uitto's test kit. Keep all classes of uitto-testkit on the class path.", e);
        }
    }
}
