package org.uitto.entity.records;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.SequenceBehavior.Reserve;
import org.uitto.replicated.InvalidArgumentException;

/**
 * Generates numeric ids, on any node or client. No two calls for one name get the same number. Each instance reserves {@value #BLOCK_SIZE} numbers
 * at a time, so the numbers have gaps, and those of different instances are not in the order of their calls. Every node must initialize
 * {@link #entity()}. Thread-safe; share one instance for each name.
 *
 * <p>A restore or a recovery can take a sequence further back than other types, so each then continues at the time in microseconds since
 * 1970, also one that is first used later. Two restores of one backup thus repeat no number, unless a clock is behind or a sequence
 * averages a million numbers a second. A sequence that is above that time, or within {@link #SKIPPED_BY_RESTORE} of it, adds a multiple of
 * 2<sup>53</sup>. The type then cannot be split. If a partial backup lacks the type, pass a first number above every id in use.
 */
public final class Sequence {
    /** The number of ids that one write reserves. */
    public static final int BLOCK_SIZE = 100;

    /** The minimum count of numbers that a sequence skips after a restore or recovery. It continues at the time in microseconds since 1970. */
    public static final long SKIPPED_BY_RESTORE = 100_000_000;

    /** The name of the entity type that stores all sequences. */
    public static final String TYPE_NAME = "UittoSequence";

    private static final long MAX_FIRST = 1L << 62;
    private static final EntityTypeKey<Reserve> KEY = EntityTypeKey.create(Reserve.class, TYPE_NAME);

    /** Only for the timeout, the executor and the errors of its calls. */
    private final Records<?> calls;

    private final EntityRef<Reserve> ref;

    // The unused numbers of the current block, from next to end, exclusive. All three are guarded by this.
    private long next;
    private long end;
    private @Nullable CompletableFuture<Long> reservation;

    private Sequence(ActorSystem<?> system, String name, long first) {
        this.ref = ClusterSharding.get(system).entityRefFor(KEY, name);
        this.calls = Records.of(system, RecordBehavior.typeKey(TYPE_NAME));
        this.next = first;
        this.end = first;
    }

    /** Returns the entity type that stores all sequences, for {@link ClusterSharding#init}. */
    public static Entity<?, ?> entity() {
        return Entity.of(KEY, context -> new SequenceBehavior(context::currentTimeMillis));
    }

    /** Returns the sequence with a name of 1 to 1,000 characters. It starts at 1. */
    public static Sequence of(ActorSystem<?> system, String name) {
        return of(system, name, 1);
    }

    /**
     * Returns a sequence that skips all numbers below {@code first}, such as the ids of imported data.
     *
     * @param first from 0 to 2<sup>62</sup>. A later release may raise it; lowering it has no effect
     */
    public static Sequence of(ActorSystem<?> system, String name, long first) {
        if (first < 0 || first > MAX_FIRST) {
            throw new InvalidArgumentException(
                    "The first number of a sequence must be from 0 to " + MAX_FIRST + ", but is " + first);
        }
        return new Sequence(system, name, first);
    }

    /** Returns an unused number. If a block has to be reserved, it fails like {@link Records#update}; calling it again is always safe. */
    public synchronized CompletionStage<Long> next() {
        ClusterSharding.requireNoProcedure(ref);
        if (next < end) {
            return completedFuture(next++);
        }
        CompletableFuture<Long> pending = reservation;
        if (pending == null || pending.isDone()) {
            pending = reserve(end).thenApply(this::use).toCompletableFuture();
            reservation = pending;
        }
        return pending.thenCompose(_ -> next());
    }

    /** Like {@link #next}, but waits as {@link BlockingRecords} does. */
    public long nextBlocking() {
        CompletableFuture<Long> number = next().toCompletableFuture();
        return number.isDone() && !number.isCompletedExceptionally()
                ? number.join()
                : calls.blocking().await(_ -> number);
    }

    private synchronized long use(long blockEnd) {
        end = blockEnd;
        next = end - BLOCK_SIZE;
        return end;
    }

    /** Reserves a block at or above {@code lowest}. If its outcome is unknown, the block stays unused. */
    private CompletionStage<Long> reserve(long lowest) {
        // On the executor, so that it is never a part of the caller's transaction.
        return calls.run(call -> completedFuture(lowest)
                .thenComposeAsync(
                        from -> call.onExecutor(
                                ref.<Long>ask(replyTo -> new Reserve(from, replyTo), calls.options.timeout())),
                        calls.options.executor()));
    }
}
