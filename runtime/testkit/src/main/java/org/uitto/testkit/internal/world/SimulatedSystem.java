package org.uitto.testkit.internal.world;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.event.Logging;
import org.uitto.testkit.internal.support.ActorKiller;
import org.uitto.testkit.internal.support.LogSilencer;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/**
 * An actor system in a simulated world. It needs no shutdown: it holds no threads or other resources, and is garbage
 * collected with its world.
 */
public final class SimulatedSystem {
    private final ActorSystem<Spawn<?>> system;

    private SimulatedSystem(ActorSystem<Spawn<?>> system) {
        this.system = system;
    }

    /** Returns the actor system. Do not send messages to its guardian. */
    public ActorSystem<?> system() {
        return system;
    }

    /**
     * Spawns an actor below {@code /user} that belongs to no node. It starts in a later step.
     *
     * @param spawned receives the actor's reference, in a step of the world
     */
    public <T> void spawn(String name, Behavior<T> behavior, Consumer<ActorRef<T>> spawned) {
        system.tell(new Spawn<>(name, behavior, spawned, () -> true));
    }

    /**
     * Starts {@code node}, with {@code behavior} as the root actor of its new incarnation. All of the node's actors
     * must be its descendants.
     *
     * @param started receives the root actor's reference in a step of the world, unless the node has crashed by then
     */
    public <T> void start(SimulatedNode node, Behavior<T> behavior, Consumer<ActorRef<T>> started) {
        String name = node.begin();
        int number = node.incarnationNumber();
        BooleanSupplier alive = () -> node.isUp() && node.incarnationNumber() == number;
        system.tell(new Spawn<>(name, behavior, started, alive));
    }

    static SimulatedSystem boot(World world, SimulationConfig config, String name) {
        ActorSystemSetup setup = ActorSystemSetup.create(
                BootstrapSetup.create().withConfig(config.config()).withClassloader(config.loader()),
                new WorldSetup(world));
        ActorSystem<Spawn<?>> system = ScopedValue.where(SimulatedScheduler.BOOTING, world)
                .call(() -> BlockContext.withBlockContext(
                        new DrainingBlockContext(world),
                        () -> ActorSystem.create(LogSilencer.behavior(guardian()), name, setup)));
        Adapter.toClassic(system).eventStream().subscribe(new ActorFailureDetector(world), Logging.Error.class);
        world.drain();
        return new SimulatedSystem(system);
    }

    /** Removes the actors of a crashed incarnation from this system. */
    void removeActorsOf(SimulatedNodeIncarnation dead) {
        if (Adapter.toClassic(system) instanceof ExtendedActorSystem classic) {
            ActorKiller.killChild(classic.guardian(), dead.actorName());
        }
    }

    private static Behavior<Spawn<?>> guardian() {
        return Behaviors.receive((context, spawn) -> {
            if (spawn.wanted().getAsBoolean()) {
                spawnIn(context, spawn);
            }
            return Behaviors.same();
        });
    }

    private static <T> void spawnIn(ActorContext<Spawn<?>> context, Spawn<T> spawn) {
        spawn.spawned().accept(context.spawn(LogSilencer.behavior(spawn.behavior()), spawn.name()));
    }

    /** Asks the guardian to spawn a child, if it is still {@code wanted} by then. */
    private record Spawn<T>(String name, Behavior<T> behavior, Consumer<ActorRef<T>> spawned, BooleanSupplier wanted) {}

    /** Runs the world during an {@code Await}, because there is no other thread that could complete the future. */
    private static final class DrainingBlockContext implements BlockContext {
        private final World world;

        DrainingBlockContext(World world) {
            this.world = world;
        }

        @Override
        public <T> T blockOn(Function0<T> thunk, CanAwait permission) {
            world.drain();
            return thunk.apply();
        }
    }
}
