package org.uitto.testkit;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.internal.world.World;

/**
 * A run that a test controls step by step. When the script starts, all nodes are up and there is a leader. Virtual time
 * advances only in the methods that say so; the others take effect immediately. After the script, all faults are
 * healed, the replicas must converge, and the clients' history is checked.
 *
 * @param <Command> the actor's command type
 */
public abstract class ScriptedRun<Command> {
    /**
     * Internal API.
     *
     * @hidden
     */
    @InternalApi
    protected static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int MAX_ATTEMPTS = 10;

    private final World world;
    private final List<NodeId> nodes;

    /**
     * Called by the test kit.
     *
     * @hidden
     */
    @InternalApi
    protected ScriptedRun(World world, List<NodeId> nodes) {
        this.world = world;
        this.nodes = nodes;
    }

    /**
     * Wraps the result of a command.
     *
     * @hidden
     */
    @InternalApi
    protected final <R> Asked<R> asked(CompletableFuture<Object> result) {
        return new Asked<>(world, result);
    }

    /** Returns the nodes: {@code n1}, {@code n2} and so on. */
    public List<NodeId> nodes() {
        return nodes;
    }

    /**
     * Returns the leader. Advances time until there is one that is up and responding.
     *
     * @throws AssertionError if there is none within a minute of virtual time
     */
    public abstract NodeId leader();

    /** Returns a running node other than the leader. Advances time until there is a leader, as {@link #leader} does. */
    public NodeId follower() {
        NodeId leader = leader();
        return nodes.stream()
                .filter(node -> !node.equals(leader) && world.node(node).isUp())
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("No follower is running: only the leader, " + leader + ", is up"));
    }

    /**
     * Sends a command from a client. The reply arrives as time advances; {@link Asked#reply} waits for it.
     *
     * @param client any name; each client has its own machine, with this name in the network
     * @param command creates the command from the reference to reply to
     */
    public abstract <R> Asked<R> ask(String client, Function<ActorRef<R>, Command> command);

    /**
     * Sends a command from a client, and waits for the reply. Retries a command that had no effect because there was no
     * leader.
     *
     * @throws AssertionError if no reply arrives
     */
    public <R> R done(String client, Function<ActorRef<R>, Command> command) {
        Asked<R> asked = ask(client, command);
        for (int attempt = 1; attempt < MAX_ATTEMPTS && asked.hadNoLeader(); attempt++) {
            asked = ask(client, command);
        }
        return asked.reply();
    }

    /** Advances virtual time. */
    public void runFor(Duration time) {
        world.runFor(time);
    }

    /**
     * Advances time until {@code condition} holds.
     *
     * @throws AssertionError if it does not within a minute of virtual time
     */
    public void await(String what, BooleanSupplier condition) {
        if (!world.runUntil(condition, TIMEOUT)) {
            throw new AssertionError("Timed out waiting for " + what);
        }
    }

    /** Crashes the node. */
    public abstract void crash(NodeId node);

    /** Restarts a crashed node with the data on its disk. */
    public abstract void restart(NodeId node);

    /** Pauses the node, as a long garbage collection would. */
    public abstract void pause(NodeId node);

    /** Resumes a paused node. */
    public abstract void resume(NodeId node);

    /** Partitions the network between {@code side} and the other nodes. Clients reach both sides. */
    public abstract void partition(NodeId... side);

    /** Isolates a node from the other nodes and from all clients. */
    public abstract void isolate(NodeId node);

    /** Drops all messages from {@code from} to {@code to}, but not those in the opposite direction. */
    public abstract void cut(NodeId from, NodeId to);

    /** Delays the messages from {@code from} to {@code to} by {@code extra}. */
    public abstract void slow(NodeId from, NodeId to, Duration extra);

    /** Removes all partitions and delays from the network. */
    public abstract void heal();

    /** Makes the node's disk {@code factor} times slower than it is now. */
    public abstract void slowDisk(NodeId node, int factor);

    /** Makes the node's disk hang until {@link #releaseDisk}. */
    public abstract void stallDisk(NodeId node);

    /** Makes the node's disk work again. */
    public abstract void releaseDisk(NodeId node);

    /** Crashes the node and wipes its disk. A group tolerates this on a minority of its nodes. */
    public abstract void loseDisk(NodeId node);

    /**
     * Corrupts the replica's state: it skips the next event that would change the state, as after a memory error. It
     * then diverges from the others until they detect that and replace its state, which must happen before the run
     * ends. Until then, a corrupted leader replies from its wrong state.
     */
    public abstract void spoilState(NodeId node);

    /** Makes the node's clock jump ahead. */
    public abstract void jumpClock(NodeId node, Duration ahead);

    /** Asks the leader to transfer leadership. */
    public abstract void handOver();

    /** Returns whether the node is up, even if it is paused. */
    public boolean isUp(NodeId node) {
        return world.node(node).isUp();
    }

    /** A command that a client has sent, and its pending reply. */
    public static final class Asked<R> {
        private final World world;
        private final CompletableFuture<Object> result;

        private Asked(World world, CompletableFuture<Object> result) {
            this.world = world;
            this.result = result;
        }

        /** Returns whether the command has completed, with a reply or a failure. */
        public boolean isDone() {
            return result.isDone();
        }

        /** Returns whether the command has failed, so that no reply will arrive. */
        public boolean hasFailed() {
            return result.isCompletedExceptionally();
        }

        private boolean hadNoLeader() {
            world.runUntil(result::isDone, TIMEOUT);
            if (!result.isCompletedExceptionally()) {
                return false;
            }
            try {
                result.join();
                return false;
            } catch (CompletionException e) {
                return e.getCause() instanceof ReplicationException.NotLeader;
            }
        }

        /**
         * Returns the reply. Advances time until it arrives.
         *
         * @throws AssertionError if none arrives
         */
        @SuppressWarnings("unchecked") // The command was created with a reference of this type.
        public R reply() {
            if (!world.runUntil(result::isDone, TIMEOUT)) {
                throw new AssertionError("The command got no reply within " + TIMEOUT.toSeconds() + " s");
            }
            try {
                return (R) result.join();
            } catch (CompletionException e) {
                throw new AssertionError("The command failed without a reply: " + e.getCause(), e);
            }
        }
    }
}
