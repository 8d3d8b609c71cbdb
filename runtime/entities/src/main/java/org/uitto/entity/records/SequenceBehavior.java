package org.uitto.entity.records;

import java.util.List;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.records.SequenceBehavior.Reserve;
import org.uitto.entity.records.SequenceBehavior.Reserved;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.RestoreAware;

/**
 * The entity of one {@link Sequence}. A backup copies each group at another instant, and a recovery keeps another part of each, so other types may
 * have ids that this state has lost. It therefore skips numbers after a restore or recovery.
 *
 * <p>No state knows the numbers of another restore of the same backup, so the sequence continues at the time in microseconds. It gives out
 * fewer than a million numbers per second, and so has not reached that time in any other history. The names of its records are stored.
 */
@KeepEvents(false)
final class SequenceBehavior extends ReplicatedBehavior<Reserve, Reserved, Reserved> implements RestoreAware {
    /** Reserves a block at or above {@code lowest}, and replies with its end. */
    record Reserve(long lowest, ActorRef<Long> replyTo) implements KryoSerializable {}

    /**
     * All numbers below {@code end} are taken.
     *
     * @param restore the id of the last restore for which numbers were skipped; 0 if there is none
     */
    record Reserved(long end, int restore) implements KryoSerializable {}

    /** A number that is above the time continues at the time plus a multiple of this. Below it, numbers are exact in JavaScript. */
    private static final long TIME_RANGE = 1L << 53;

    private final LongSupplier clockMillis;
    private List<Integer> restoreIds = List.of();

    SequenceBehavior(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    @Override
    public void onRestores(List<Integer> ids) {
        restoreIds = ids;
    }

    @Override
    protected Reserved emptyState() {
        return new Reserved(0, 0);
    }

    @Override
    protected CommandHandler<Reserve, Reserved, Reserved> commandHandler() {
        return (state, reserve) ->
                Effect().persist(next(state, reserve.lowest())).thenReply(reserve.replyTo(), Reserved::end);
    }

    @Override
    protected EventHandler<Reserved, Reserved> eventHandler() {
        return (_, reserved) -> reserved;
    }

    private Reserved next(Reserved state, long lowest) {
        int restore = restoreIds.isEmpty() ? state.restore() : restoreIds.getLast();
        long first = Math.max(state.end(), lowest);
        if (restore != state.restore()) {
            first = Math.addExact(first, Sequence.SKIPPED_BY_RESTORE);
            first = Math.addExact(first, Math.floorMod(clockMillis.getAsLong() * 1_000 - first, TIME_RANGE));
        }
        return new Reserved(Math.addExact(first, Sequence.BLOCK_SIZE), restore);
    }
}
