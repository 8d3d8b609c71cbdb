package org.uitto.entity.records;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.InvalidArgumentException;

/**
 * Generates numeric ids, on any node or client. No two calls for one name get the same number. Each instance reserves {@value #BLOCK_SIZE} numbers
 * at a time, so the numbers have gaps, and those of different instances are not in the order of their calls. Every node must initialize
 * {@link #entity()}. Thread-safe; share one instance for each name.
 */
public final class Sequence {
    /** The number of ids that one write reserves. */
    public static final int BLOCK_SIZE = 100;

    /** The name of the entity type that stores all sequences. */
    public static final String TYPE_NAME = "UittoSequence";

    private static final long MAX_FIRST = 1L << 62;
    private static final EntityTypeKey<RecordCommand<Reserved>> KEY = RecordBehavior.typeKey(TYPE_NAME);

    /** The stored state of a sequence: all numbers below {@code end} are taken. Its name is stored. */
    record Reserved(long end) implements KryoSerializable {}

    private static final class ReservedBehavior extends RecordBehavior<Reserved> {
        ReservedBehavior(EntityContext<RecordCommand<Reserved>> context) {
            super(context);
        }
    }

    private final Records<Reserved> records;
    private final String name;

    // The unused numbers of the current block, from next to end, exclusive. All three are guarded by this.
    private long next;
    private long end;
    private @Nullable CompletableFuture<Reserved> reservation;

    private Sequence(Records<Reserved> records, String name, long first) {
        this.records = records;
        this.name = name;
        this.next = first;
        this.end = first;
    }

    /** Returns the entity type that stores all sequences, for {@link ClusterSharding#init}. */
    public static Entity<?, ?> entity() {
        return Entity.of(KEY, ReservedBehavior::new);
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
        ClusterSharding.get(system).entityRefFor(KEY, name); // Refuses an invalid name at once.
        return new Sequence(Records.of(system, KEY), name, first);
    }

    /** Returns an unused number. If a block has to be reserved, it fails like {@link Records#update}; calling it again is always safe. */
    public synchronized CompletionStage<Long> next() {
        if (next < end) {
            return completedFuture(next++);
        }
        CompletableFuture<Reserved> pending = reservation;
        if (pending == null || pending.isDone()) {
            pending = reserve(end).thenApply(this::use).toCompletableFuture();
            reservation = pending;
        }
        return pending.thenCompose(reserved -> next());
    }

    /** Like {@link #next}, but waits as {@link BlockingRecords} does. */
    public long nextBlocking() {
        CompletableFuture<Long> number = next().toCompletableFuture();
        return number.isDone() && !number.isCompletedExceptionally()
                ? number.join()
                : records.blocking().await(timeout -> number);
    }

    private synchronized Reserved use(Reserved reserved) {
        end = reserved.end();
        next = end - BLOCK_SIZE;
        return reserved;
    }

    /** Reserves a block at or above {@code lowest}. If its outcome is unknown, the block stays unused. */
    private CompletionStage<Reserved> reserve(long lowest) {
        return records.updateAlone(name, old -> new Reserved(Math.addExact(Math.max(old.end(), lowest), BLOCK_SIZE)))
                .thenComposeAsync(
                        stored -> stored.isPresent()
                                ? completedFuture(stored.get())
                                : records.create(name, new Reserved(lowest)).thenCompose(isNew -> reserve(lowest)),
                        records.options.executor()); // Never in the function of a transaction.
    }
}
