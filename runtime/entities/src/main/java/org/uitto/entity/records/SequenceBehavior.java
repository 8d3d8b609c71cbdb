package org.uitto.entity.records;

import java.util.List;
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
 * have ids that this state has lost. It therefore skips numbers for each restore or recovery. The names of its records are stored.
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

    private List<Integer> restoreIds = List.of();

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
        return (state, reserved) -> reserved;
    }

    private Reserved next(Reserved state, long lowest) {
        int restoreCount = restoreIds.size() - 1 - restoreIds.indexOf(state.restore());
        return new Reserved(
                Math.addExact(
                        Math.max(state.end(), lowest),
                        restoreCount * Sequence.SKIPPED_BY_RESTORE + Sequence.BLOCK_SIZE),
                restoreCount == 0 ? state.restore() : restoreIds.get(restoreIds.size() - 1));
    }
}
