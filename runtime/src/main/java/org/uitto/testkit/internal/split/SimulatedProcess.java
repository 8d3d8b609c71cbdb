package org.uitto.testkit.internal.split;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.log.NodeId;
import org.uitto.testkit.NodeClock;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulatedNode;
import org.uitto.testkit.SimulatedSystem;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.support.LogSilencer;
import scala.runtime.BoxedUnit;

/** One incarnation of a node. Its actors are children of one root actor, so that all of its groups pause and crash together. */
public final class SimulatedProcess {

    private final World world;
    private final SimulatedNode node;
    private final int incarnation;
    private final ActorRef<Runnable> root;
    private final ActorCell cell;

    private SimulatedProcess(World world, SimulatedNode node, ActorContext<Runnable> context) {
        this.world = world;
        this.node = node;
        this.incarnation = node.incarnationNumber();
        this.root = context.getSelf();
        this.cell = (ActorCell) Adapter.toClassic(context);
    }

    /** Starts {@code node}, and runs {@code main} as its first step unless it has crashed by then. */
    public static void start(World world, SimulatedSystem system, NodeId node, Consumer<SimulatedProcess> main) {
        Behavior<Runnable> root = Behaviors.setup(context -> {
            main.accept(new SimulatedProcess(world, world.node(node), context));
            return Behaviors.receiveMessage(task -> {
                task.run();
                return Behaviors.same();
            });
        });
        system.start(world.node(node), root, started -> {});
    }

    public NodeId id() {
        return node.id();
    }

    public NodeClock clock() {
        return node.clock();
    }

    /** Returns the time of day on this node, in milliseconds. */
    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(node.clock().nanoTime());
    }

    /** Returns false once the process has crashed. Callbacks of futures may still run then, and must have no effect. */
    public boolean isAlive() {
        return node.isUp() && node.incarnationNumber() == incarnation;
    }

    /** Returns a stream of random numbers that no other process has. */
    public SeededRandom random(String name) {
        return world.orderingRandom(name + " of " + node.id() + " " + incarnation);
    }

    /** Runs {@code task} in a step of this process, so that the timers that it sets belong to the process. */
    void execute(Runnable task) {
        root.tell(task);
    }

    /** Spawns an actor of this process. Nothing is spawned after a crash. */
    public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        return isAlive()
                ? Adapter.spawn(cell, LogSilencer.behavior(behavior), name)
                : Adapter.toTyped(cell.system().deadLetters());
    }

    /** Spawns a classic actor of this process, which must be alive. */
    ActorRef<Object> spawn(org.apache.pekko.actor.Props props, String name) {
        return Adapter.toTyped(cell.actorOf(props, name));
    }

    /** Returns a reference that passes each message to {@code receiver} in the sender's step. */
    @SuppressWarnings("unchecked") // The type of the reference admits only T.
    public <T> ActorRef<T> functionRef(String name, Consumer<T> receiver) {
        return Adapter.toTyped(cell.addFunctionRef(
                (sender, message) -> {
                    receiver.accept((T) message);
                    return BoxedUnit.UNIT;
                },
                name));
    }

    /** Returns a reference at which any node reaches {@code receiver}, which is in this process, over the network. */
    <T> ActorRef<T> remoteRef(String name, Consumer<T> receiver) {
        return functionRef(
                name, (T message) -> sendAtMostOnce(world.runningNode().orElseThrow(), id(), message, receiver));
    }

    /** Sends a message that is never duplicated, as with Artery. A message within the node arrives at once. */
    <T> void send(NodeId to, T message, Consumer<T> receiver) {
        if (isAlive()) {
            sendAtMostOnce(id(), to, message, receiver);
        }
    }

    /** Sends a message of the Raft protocol, which must also tolerate duplicates. */
    public <T> void sendToPeer(NodeId to, T message, Consumer<T> receiver) {
        if (isAlive()) {
            world.network().send(id(), to, message, receiver);
        }
    }

    private <T> void sendAtMostOnce(NodeId from, NodeId to, T message, Consumer<T> receiver) {
        if (from.equals(to)) {
            receiver.accept(message);
            return;
        }
        AtomicBoolean hasArrived = new AtomicBoolean();
        world.network().send(from, to, message, arrived -> {
            if (!hasArrived.getAndSet(true)) {
                receiver.accept(arrived);
            }
        });
    }

    @Override
    public String toString() {
        return node.id() + "-" + incarnation;
    }
}
