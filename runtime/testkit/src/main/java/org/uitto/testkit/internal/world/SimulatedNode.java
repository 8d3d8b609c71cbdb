package org.uitto.testkit.internal.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;

/**
 * A machine in the simulated world. It can be started, paused, crashed at any step, and restarted. Its actors are those
 * below {@code /user/<node>-<incarnation>}; each start is a new incarnation with a new root actor.
 *
 * <p>After {@link #kill()}, no code of that incarnation runs, not even {@code postStop}: its mailboxes are not
 * processed, its timers never fire, and its messages are dropped. Its actors are then removed, so that a long run with
 * many crashes does not fill the heap.
 */
public final class SimulatedNode {
    private final World world;
    private final NodeId id;
    private final NodeClock clock;
    private final List<Runnable> crashListeners = new ArrayList<>();
    private @Nullable SimulatedNodeIncarnation incarnation;
    private int incarnationCount;
    private boolean paused;

    SimulatedNode(World world, NodeId id) {
        this.world = world;
        this.id = id;
        this.clock = new NodeClock(world);
    }

    /** Returns the node's id. */
    public NodeId id() {
        return id;
    }

    /** Returns the node's clock, which all of its incarnations share. */
    public NodeClock clock() {
        return clock;
    }

    /** Returns true from {@link #begin()} to {@link #kill()}, including while the node is paused. */
    public boolean isUp() {
        return incarnation != null;
    }

    /** Returns true from {@link #pause()} to {@link #resume()} or a crash. */
    public boolean isPaused() {
        return paused;
    }

    /** Returns the number of starts: 0 before the first, and 1 during the first incarnation. */
    public int incarnationNumber() {
        return incarnationCount;
    }

    /**
     * Starts the node, which then owns the actors below {@code /user/<returned name>}. The caller must spawn a root
     * actor with that name; {@link SimulatedSystem#start} does both.
     */
    public String begin() {
        if (incarnation != null) {
            throw new IllegalStateException("Node " + id + " is up already; kill it before it starts again");
        }
        incarnationCount++;
        SimulatedNodeIncarnation started = new SimulatedNodeIncarnation(this, incarnationCount);
        incarnation = started;
        world.register(started);
        world.trace().add("start " + started.actorName());
        return started.actorName();
    }

    /**
     * Crashes the node immediately. If this is called from one of its own steps, the rest of that step has no effect.
     * Does nothing if the node is down.
     */
    public void kill() {
        SimulatedNodeIncarnation killed = incarnation;
        if (killed == null) {
            return;
        }
        world.trace().add("kill " + killed.actorName());
        killed.die();
        incarnation = null;
        paused = false;
        world.cleanUp(killed);
        for (Runnable listener : List.copyOf(crashListeners)) {
            listener.run();
        }
    }

    /** Pauses the node's actors and timers until {@link #resume()}, while the rest of the world keeps running. */
    public void pause() {
        if (incarnation != null && !paused) {
            world.trace().add("pause " + id);
            paused = true;
        }
    }

    /** Resumes a paused node. Deferred tasks run now, and missed timers fire late. */
    public void resume() {
        if (paused) {
            world.trace().add("resume " + id);
            paused = false;
            current().ifPresent(world::requeueHeld);
        }
    }

    /** Runs {@code task} as a step of this node, which then owns its timers and callbacks: now, or when a pause ends. Does nothing if the node is down. */
    public void execute(Runnable task) {
        current().ifPresent(owner -> {
            if (paused) {
                owner.hold(task);
            } else {
                world.run(task, owner);
            }
        });
    }

    /** Registers a listener that runs at each crash of this node, after its actors have been cut off. */
    public void onDeath(Runnable listener) {
        crashListeners.add(listener);
    }

    Optional<SimulatedNodeIncarnation> current() {
        return Optional.ofNullable(incarnation);
    }

    @Override
    public String toString() {
        return id + "-" + incarnationCount + (isUp() ? paused ? " (paused)" : "" : " (down)");
    }
}
