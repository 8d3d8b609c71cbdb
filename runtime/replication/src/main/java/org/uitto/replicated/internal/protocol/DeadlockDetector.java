package org.uitto.replicated.internal.protocol;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;

/**
 * Fails an ask that a leader's handler has sent to its own group, if that handler then stays parked for a second. The group handles
 * nothing until the handler returns, so no reply can come. The JDK does not tell which future a thread waits for, so any future, latch or lock counts.
 *
 * <p>A future that refuses to block would be simpler, but would miss Pekko's {@code AskPattern} and Scala's
 * {@code Await}.
 */
public final class DeadlockDetector {
    private static final long CHECK_INTERVAL_MILLIS = 50;

    /** The number of consecutive checks that must find the handler parked. A pause of the process counts as one. */
    private static final int PARKED_CHECKS = 20;

    /** The detector of the replica that runs on each thread. */
    private static final ThreadLocal<@Nullable DeadlockDetector> RUNNING = new ThreadLocal<>();

    private final ActorSystem system;
    private final String group;
    private final Predicate<String> isPart;
    private final BooleanSupplier isLeader;

    /** The callbacks that fail the running handler's asks; null if it has sent none. Replaced only on the replica's thread. */
    private volatile @Nullable Queue<Consumer<ReplicationException>> asks;

    /**
     * Creates the detector of a replica, which calls both functions on the replica's thread.
     *
     * @param isPart whether the replica runs the group of this name as a part of its shared log
     */
    public DeadlockDetector(ActorSystem system, String group, Predicate<String> isPart, BooleanSupplier isLeader) {
        this.system = system;
        this.group = group;
        this.isPart = isPart;
        this.isLeader = isLeader;
    }

    /** Marks the start of a message of the replica, on its thread. */
    public void enter() {
        RUNNING.set(this);
    }

    /** Marks the end of that message. */
    public void exit() {
        onHandlerReturned();
        RUNNING.set(null); // Cheaper than removing the entry for each message.
    }

    /** Returns whether the calling thread handles a message of a replica. */
    public static boolean isInReplica() {
        return RUNNING.get() != null;
    }

    /** Separates the handlers that one message runs. */
    public static void onHandlerReturned() {
        DeadlockDetector running = RUNNING.get();
        if (running != null && running.asks != null) {
            running.asks = null;
        }
    }

    /** Called on the sender's thread for each command that expects a reply from {@code group}. */
    public static void onSent(
            ActorSystem system, String group, Object command, Supplier<Consumer<ReplicationException>> failure) {
        DeadlockDetector running = RUNNING.get();
        if (running != null
                && system.equals(running.system)
                && (group.equals(running.group) || running.isPart.test(group))
                && running.isLeader.getAsBoolean()
                && ReplyTargets.isFromLocalAsk(command)) {
            running.add(failure.get());
        }
    }

    private void add(Consumer<ReplicationException> ask) {
        Queue<Consumer<ReplicationException>> own = asks;
        if (own == null) {
            own = new ConcurrentLinkedQueue<>();
            asks = own;
            checkLater(own, Thread.currentThread(), 0);
        }
        own.add(ask);
    }

    /** Uses the JVM's timer, because the handler may block the only thread of a simulation. */
    private void checkLater(Queue<Consumer<ReplicationException>> own, Thread thread, int parkedBefore) {
        CompletableFuture.delayedExecutor(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> check(own, thread, parkedBefore));
    }

    @SuppressWarnings("ReferenceEquality") // Each handler has its own queue.
    private void check(Queue<Consumer<ReplicationException>> own, Thread thread, int parkedBefore) {
        int parked = LockSupport.getBlocker(thread) == null ? 0 : parkedBefore + 1;
        if (asks != own) {
            return;
        }
        if (parked == PARKED_CHECKS) {
            for (Consumer<ReplicationException> ask : List.copyOf(own)) {
                own.remove(ask);
                ask.accept(
                        new ReplicationException.UnknownOutcome(
                                "A handler of group " + group
                                        + " has asked its own group and blocks, but the group can reply only after that handler has returned. The"
                                        + " command may still be handled then. Do not wait in a handler: use thenSend, or send the reply on as a command."));
            }
        }
        checkLater(own, thread, parked % PARKED_CHECKS);
    }
}
