package org.uitto.testkit.internal.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.dispatch.Mailbox;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.support.RandomSeeder;
import org.uitto.testkit.internal.support.SimulatedCorruption;

/**
 * A deterministic simulation: one thread, a virtual clock, and at each step one runnable task, chosen by the seed. A
 * mailbox with messages is such a task, and handles one message per step.
 *
 * <p>Time stands still while any task is runnable, and then jumps to the next timer. Worlds are independent, so several
 * can run concurrently, each on the thread that created it. Access from any other thread fails the run.
 *
 * <p>An exception that an actor or task does not handle ends the run with a {@link SimulationFailure}, even if Pekko's
 * supervision would have continued, unless it is {@linkplain #expect expected}.
 *
 * <p>Each seed gets a new actor system, so that no names or extensions leak between runs. A callback on a future runs
 * even if its node is paused or dead.
 */
public final class World {
    private final long seed;
    private final int interleaving;
    private final Thread thread = Thread.currentThread();
    private final Trace trace = new Trace();
    private final SeededRandom order;
    private final RunQueue runnable = new RunQueue();
    private final TimedQueue timed = new TimedQueue();
    private final NodeRegistry registry = new NodeRegistry(this);
    private final List<Predicate<Throwable>> expected = new ArrayList<>();
    private final SimulatedNetwork network;
    private final SimulatedDisks disks;
    private final List<SimulatedSystem> systems = new ArrayList<>();
    private final IdentityHashMap<Runnable, Long> busyUntilNanos = new IdentityHashMap<>();
    private volatile @Nullable SimulationFailure failure;
    private @Nullable SimulatedNodeIncarnation running;
    private int depth;
    private boolean areCallbacksDetached;
    private long nowNanos;
    private long spentNanos;
    private long steps;
    private long maxSteps = Long.MAX_VALUE;
    private long seedingCount;

    private World(long seed, int interleaving) {
        this.seed = seed;
        this.interleaving = interleaving;
        this.order = orderingRandom("order of runs");
        this.network = new SimulatedNetwork(this);
        this.disks = new SimulatedDisks(this);
    }

    /** Creates a world, which the calling thread must run. */
    public static World ofSeed(long seed) {
        return ofSeed(seed, 0);
    }

    /** Creates a world with the same seed but another order of concurrent events; 0 is the default order. */
    public static World ofSeed(long seed, int interleaving) {
        return new World(seed, interleaving);
    }

    /** Returns the seed that determines this world. */
    public long seed() {
        return seed;
    }

    /** Returns the virtual time since the start, in nanoseconds. */
    public long nowNanos() {
        return nowNanos;
    }

    /**
     * Makes the running actor busy for {@code time} more. It handles its next message only after that, and its own
     * clock has advanced by it. Its messages to other nodes leave that much later.
     */
    public void spend(Duration time) {
        requireOwnThread();
        spentNanos += time.toNanos();
    }

    /** Returns the time that the current step has {@linkplain #spend spent}. */
    long spentNanos() {
        return spentNanos;
    }

    /** Returns the number of tasks that have run. */
    public long steps() {
        return steps;
    }

    /** Fails the run after {@code count} steps. A limit in virtual time does not end a livelock, in which that time stands still. */
    public void limitSteps(long count) {
        maxSteps = count;
    }

    /** Returns the trace of the run. */
    public Trace trace() {
        return trace;
    }

    /** Returns a stream of random numbers for one consumer. It is determined by the seed and {@code name}. */
    public SeededRandom random(String name) {
        return SeededRandom.named(seed, name);
    }

    /** Like {@link #random}, for choices that affect the order of events. Each interleaving has its own stream. */
    public SeededRandom orderingRandom(String name) {
        return random(interleaving == 0 ? name : name + " of lot " + interleaving);
    }

    /** Returns the node with this id. It is down until it is started. */
    public SimulatedNode node(NodeId id) {
        return registry.node(id);
    }

    /** Returns the network between the nodes. */
    public SimulatedNetwork network() {
        return network;
    }

    /** Returns the disks of the nodes. */
    public SimulatedDisks disks() {
        return disks;
    }

    /** Starts an actor system in this world, without advancing time. */
    public SimulatedSystem boot(SimulationConfig config) {
        requireOwnThread();
        // With equal names, a system would resolve a serialized reference of another system to one of its own actors.
        String name = systems.isEmpty() ? "simulation" : "simulation-" + (systems.size() + 1);
        SimulatedSystem system = SimulatedSystem.boot(this, config, name);
        systems.add(system);
        throwIfFailed();
        return system;
    }

    /** Schedules {@code task} to run after {@code delayNanos}; before time advances, if that is 0 or less. */
    public Timed after(long delayNanos, Runnable task) {
        requireOwnThread();
        return timed.add(nowNanos + spentNanos + Math.max(0, delayNanos), task, null);
    }

    /** Schedules {@code task} to run after {@code delay}. */
    public Timed after(Duration delay, Runnable task) {
        return after(delay.toNanos(), task);
    }

    /** Runs the world for {@code time}. */
    public void runFor(Duration time) {
        runUntil(() -> false, time);
    }

    /**
     * Runs until {@code done} holds, which is checked after every step, or until {@code limit} has passed.
     *
     * @return whether it holds
     */
    public boolean runUntil(BooleanSupplier done, Duration limit) {
        requireOwnThread();
        throwIfFailed();
        long endNanos = nowNanos + limit.toNanos();
        while (!done.getAsBoolean()) {
            if (runnable.size() > 0) {
                step();
            } else {
                TimedQueue.Entry due = timed.pollUntil(endNanos);
                if (due == null) {
                    nowNanos = Math.max(nowNanos, endNanos); // A step that blocked may have run past the end.
                    return done.getAsBoolean();
                }
                nowNanos = due.atNanos();
                fire(due);
            }
            throwIfFailed();
        }
        return true;
    }

    /** Like {@link #runUntil}, for a task that blocks in the middle of its step. An actor must not call it. */
    boolean blockUntil(BooleanSupplier done, Duration limit) {
        SimulatedNodeIncarnation blocked = running;
        int blockedDepth = depth;
        running = null;
        depth = 0;
        try {
            return runUntil(done, limit);
        } finally {
            running = blocked;
            depth = blockedDepth;
        }
    }

    /**
     * Ignores the exceptions that {@code kind} accepts: they do not end the run, and Pekko's supervision handles them.
     */
    public void expect(Predicate<Throwable> kind) {
        expected.add(kind);
    }

    /** Fails the run after the current step. Only the first failure is kept. */
    public void fail(Throwable cause) {
        for (Throwable each = cause; each != null; each = each.getCause()) {
            Throwable known = each;
            if (known instanceof SimulatedFault
                    || known instanceof SimulatedCorruption
                    || expected.stream().anyMatch(kind -> kind.test(known))) {
                return;
            }
        }
        if (failure == null) {
            failure = new SimulationFailure(this, cause);
        }
    }

    /** Makes callbacks of futures, and the timers that they set, belong to no node. By default they belong to the node that completed the future. */
    public void detachCallbacks() {
        areCallbacksDetached = true;
    }

    public void execute(Runnable task) {
        requireOwnThread();
        if (task instanceof Mailbox mailbox) {
            seedNextActorUid(); // The mailbox may be that of a new actor, which has used the last number.
            SimulatedNodeIncarnation owner = registry.ownerOf(mailbox);
            if (owner != null && owner.isPaused()) {
                owner.hold(mailbox);
            } else {
                runnable.add(mailbox, owner);
            }
        } else {
            runnable.add(task, areCallbacksDetached ? null : running);
        }
    }

    /**
     * Schedules a timer for the running task. A node's timer uses the node's clock, waits while the node is paused, and
     * is cancelled by its crash.
     */
    Timed timer(long delayNanos, Runnable task) {
        requireOwnThread();
        SimulatedNodeIncarnation owner = running;
        long virtualNanos = owner == null ? delayNanos : owner.node().clock().toVirtual(delayNanos);
        return timed.add(nowNanos + Math.max(0, virtualNanos), task, owner);
    }

    /** Returns the node that the current step belongs to, if any. */
    public Optional<NodeId> runningNode() {
        return Optional.ofNullable(running)
                .map(incarnation -> incarnation.node().id());
    }

    /** Returns the number of runnable tasks. */
    public int runnableCount() {
        return runnable.size();
    }

    /** Runs all runnable tasks, without advancing time. */
    void drain() {
        while (runnable.size() > 0 && failure == null) {
            step();
        }
    }

    void register(SimulatedNodeIncarnation incarnation) {
        requireOwnThread();
        registry.register(incarnation);
    }

    /** Removes the actors of a crashed incarnation, after the current step if there is one. */
    void cleanUp(SimulatedNodeIncarnation dead) {
        requireOwnThread();
        registry.scheduleCleanup(dead);
        if (depth == 0) {
            cleanUpCrashed();
        }
    }

    /** Makes the deferred tasks runnable when the node resumes. */
    void requeueHeld(SimulatedNodeIncarnation incarnation) {
        for (Runnable held : incarnation.release()) {
            runnable.add(held, incarnation);
        }
    }

    /**
     * Returns whether the current step belongs to a crashed incarnation of {@code node}, and so must have no effect.
     */
    boolean isCrashed(NodeId node) {
        SimulatedNodeIncarnation now = running;
        return now != null && now.isDead() && now.node().id().equals(node);
    }

    /** Returns whether the actor at {@code path} belongs to a crashed incarnation. */
    public boolean isCrashed(ActorPath path) {
        SimulatedNodeIncarnation owner = registry.ownerOf(path);
        return owner != null && owner.isDead();
    }

    private void step() {
        int count = runnable.size();
        int index = count == 1 ? 0 : order.below(count);
        Runnable task = runnable.task(index);
        SimulatedNodeIncarnation owner = runnable.owner(index);
        runnable.remove(index);
        if (owner != null && owner.isPaused() && task instanceof Mailbox) {
            owner.hold(task);
            return;
        }
        if (!busyUntilNanos.isEmpty() && busyUntilNanos.containsKey(task)) {
            timed.add(busyUntilNanos.get(task), () -> runnable.add(task, owner), null);
            return;
        }
        trace.add(((long) count << 32) | index);
        if (task instanceof Mailbox mailbox) {
            ActorFailureDetector.reportTo(this, mailbox);
            if (failure != null) {
                return;
            }
        }
        spentNanos = 0;
        run(task, owner);
        if (spentNanos > 0) {
            busyUntilNanos.put(task, nowNanos + spentNanos);
            timed.add(nowNanos + spentNanos, () -> busyUntilNanos.remove(task), null);
            spentNanos = 0;
        }
    }

    private void fire(TimedQueue.Entry due) {
        SimulatedNodeIncarnation owner = due.owner();
        if (owner != null && owner.isDead()) {
            return;
        }
        if (owner != null && owner.isPaused()) {
            owner.hold(due.task());
            return;
        }
        trace.add(nowNanos);
        run(due.task(), owner);
    }

    private void seedNextActorUid() {
        RandomSeeder.seed(SeededRandom.mix(seed ^ SeededRandom.mix(++seedingCount)));
    }

    /** Runs {@code task} now, as a step of {@code owner}. */
    void run(Runnable task, @Nullable SimulatedNodeIncarnation owner) {
        SimulatedNodeIncarnation before = running;
        running = owner;
        depth++;
        if (++steps > maxSteps) {
            fail(new AssertionError("The run exceeds " + maxSteps + " steps, probably because of a livelock"));
        }
        seedNextActorUid();
        try {
            task.run();
        } catch (Throwable e) {
            fail(e);
        } finally {
            depth--;
            running = before;
        }
        if (depth == 0) {
            cleanUpCrashed();
        }
    }

    /** A crashed node's mailboxes must still run to stop their actors, so the deferred ones are made runnable too. */
    private void cleanUpCrashed() {
        for (SimulatedNodeIncarnation dead = registry.nextToCleanUp(); dead != null; dead = registry.nextToCleanUp()) {
            for (Runnable held : dead.release()) {
                if (held instanceof Mailbox) {
                    runnable.add(held, dead);
                }
            }
            timed.removeAllOf(dead);
            for (SimulatedSystem system : systems) {
                system.removeActorsOf(dead);
            }
        }
    }

    private void throwIfFailed() {
        SimulationFailure failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    private void requireOwnThread() {
        if (Thread.currentThread() != thread) {
            IllegalStateException wrongThread = new IllegalStateException(
                    "Thread " + Thread.currentThread().getName() + " accessed the simulation of seed " + seed
                            + ", which is confined to thread " + thread.getName()
                            + ": simulated code must not start threads or complete futures on other executors");
            failure = new SimulationFailure(this, wrongThread);
            throw wrongThread;
        }
    }
}
