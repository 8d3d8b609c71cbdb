package org.uitto.replicated.internal;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.japi.function.Function2;
import org.apache.pekko.stream.javadsl.Flow;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ImplementationLoader;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.BehaviorSerializabilityCheck;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.RehearsedBehavior;
import org.uitto.replicated.internal.codec.StoredValueCodec;
import org.uitto.replicated.internal.proxy.CommandFlowGraphStage;

/** The implementation of {@link ImplementationLoader}, which loads it by name. */
public final class DefaultImplementationLoader extends ImplementationLoader {
    @Override
    protected <In, Command, Reply> Flow<In, Reply, NotUsed> commandFlow(
            ActorRef<Command> actor, int inFlight, Duration timeout, Function2<In, ActorRef<Reply>, Command> command) {
        return Flow.fromGraph(new CommandFlowGraphStage<>(actor, inFlight, timeout, command));
    }

    @Override
    protected <Command, Event, State> ReplicatedBehavior<Command, Event, State> guard(
            ReplicatedBehavior<Command, Event, State> behavior, @Nullable ActorSystem<?> system) {
        return RehearsedBehavior.of(behavior, MutableStateCopier.exact(system).forUnitTest());
    }

    @Override
    protected BiFunction<String, Object, Object> roundTrip(
            ReplicatedBehavior<?, ?, ?> behavior, ActorSystem<?> system) {
        BehaviorSerializabilityCheck.missingForLog(system, behavior)
                .or(() -> BehaviorSerializabilityCheck.missingForCommands(system, behavior))
                .ifPresent(missing -> {
                    throw new IllegalArgumentException(missing);
                });
        StoredValueCodec codec = new StoredValueCodec(system);
        return (role, value) ->
                role.equals("command") ? codec.read(codec.write(value)) : codec.checkedCopy(role, value);
    }

    /** Delegates to the test kit, which depends on the engine and is therefore loaded by name. */
    @Override
    @SuppressWarnings("unchecked")
    protected <Command> Behavior<Command> spawned(
            ReplicatedBehavior<Command, ?, ?> behavior, TypedActorContext<Command> context) {
        try {
            Constructor<?> spawner = Class.forName("org.uitto.testkit.persistence.InMemorySpawner")
                    .getDeclaredConstructor();
            spawner.setAccessible(true);
            return ((BiFunction<Object, Object, Behavior<Command>>) spawner.newInstance())
                    .apply(behavior, context.asJava());
        } catch (ClassNotFoundException _) {
            return super.spawned(behavior, context); // A production build may leave out the test kit.
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    "Cannot load Uitto's test kit. Keep all classes of uitto-testkit on the class path.", e);
        }
    }
}
