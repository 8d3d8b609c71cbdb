package org.uitto.entity.internal.transaction;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.View;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.part.Transact;

/** The reads with which a transaction protects the result of a query. Only a leader serves them; protocol version 7. */
public interface RangeCommand<Command> extends EntityCommand<Command> {
    /** Precedes the query. Its reply is sent when all earlier changes are committed, so the query sees them. */
    record Watch<Command>(ActorRef<Mark> replyTo) implements RangeCommand<Command> {}

    /** A position among the changes that one leader has proposed. The time tells equal terms apart after a restore. */
    record Mark(long term, long sinceMillis, long position) implements KryoSerializable {}

    /**
     * Checks that no later change can have affected the result. The reply is a {@link Changed} or {@code true}.
     *
     * @param view empty if the query has listed all entities
     * @param entityIds those in the result
     */
    record Check<Command>(Mark mark, Optional<Selection> view, List<String> entityIds, ActorRef<Object> replyTo)
            implements RangeCommand<Command> {}

    /**
     * The keys of a view that a query has read; see {@link ViewRange}.
     *
     * @param viewId that of its {@link ViewKeys}
     * @param lastKey the key at which a limit has ended it; empty for none
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Selection(
            int viewId,
            byte[] prefix,
            byte[] from,
            byte[] until,
            boolean isDescending,
            List<byte[]> merged,
            byte[] lastKey)
            implements KryoSerializable {
        public static Selection of(View<?, ?> view, ViewRange range, byte[] lastKey) {
            return new Selection(
                    ViewKeys.of(view).id(),
                    range.prefix(),
                    range.from(),
                    range.until(),
                    range.isDescending(),
                    range.merged(),
                    lastKey);
        }

        /** Merged prefixes have another order than their keys, so their limit is ignored. */
        public boolean contains(byte[] key) {
            ViewRange range = new ViewRange(prefix, from, until, isDescending, merged, new byte[0]);
            return range.contains(key)
                    && (lastKey.length == 0 || range.isMerged() || range.order().compare(key, lastKey) <= 0);
        }
    }

    /** The result may differ now. */
    record Changed(String entityId) implements Transact.Outdated, KryoSerializable {}
}
