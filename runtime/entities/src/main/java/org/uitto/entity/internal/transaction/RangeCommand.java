package org.uitto.entity.internal.transaction;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.part.Transact;

/** The reads with which a transaction protects the result of a query. Only a leader serves them. */
public interface RangeCommand<Command> extends EntityCommand<Command> {
    /** The doubt of a leader that cannot compute the rows of a change. Callers recognize this text. */
    String LACKS_VIEW = "the leader's release lacks this version of the view";

    /**
     * Returns the id under which a leader records only the rows of a view that have appeared or disappeared. They are
     * all that can change a count. A leader of Uitto 0.8 takes it for a view that it lacks, and protects the whole type.
     */
    static ViewKeys movesOf(ViewKeys view) {
        return new ViewKeys(~view.id());
    }

    /** Precedes the query. Its reply is sent when all earlier changes are committed, so the query sees them. */
    record Watch<Command>(ActorRef<Mark> replyTo) implements RangeCommand<Command> {}

    /** A position among the changes that one leader has proposed. The time tells equal terms apart after a restore. */
    record Mark(long term, long sinceMillis, long position) implements KryoSerializable {}

    /**
     * Checks that no later change can have affected the result. The reply is a {@link Transact.Outdated} or {@code true}.
     *
     * @param view empty if the query has listed all entities
     * @param entityIds those in the result
     */
    record Check<Command>(Mark mark, Optional<Selection> view, List<String> entityIds, ActorRef<Object> replyTo)
            implements RangeCommand<Command> {}

    /**
     * The keys of a view that a query has read; see {@link ViewRange}.
     *
     * @param viewId that of its {@link ViewKeys}, or of their {@linkplain #movesOf moves}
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
        public static Selection of(ViewKeys view, ViewRange range, byte[] lastKey) {
            return new Selection(
                    view.id(),
                    range.prefix(),
                    range.from(),
                    range.until(),
                    range.isDescending(),
                    range.merged(),
                    lastKey);
        }

        List<byte[]> prefixes() {
            return merged.isEmpty() ? List.of(prefix) : merged;
        }

        /** Returns the lowest position with one of the {@link #prefixes}, inclusive. */
        byte[] lowest(byte[] own) {
            byte[] bound = ViewKeys.concat(own, from);
            return isDescending && hasLimit() ? ViewKeys.concat(lastKey, (byte) 0) : bound;
        }

        /** Returns the end of the positions with one of the {@link #prefixes}, exclusive. */
        byte[] end(byte[] own) {
            byte[] bound = ViewKeys.concat(own, until);
            return !isDescending && hasLimit() ? ViewKeys.concat(lastKey, (byte) 0, (byte) 0) : bound;
        }

        /** Merged prefixes have another order than their keys, so their limit is ignored. */
        private boolean hasLimit() {
            return lastKey.length > 0 && merged.isEmpty();
        }
    }

    /** The result may differ now. */
    record Changed(String entityId) implements Transact.Outdated, KryoSerializable {
        @Override
        public String doubt() {
            return "";
        }
    }
}
