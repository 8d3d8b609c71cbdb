package org.uitto.entity.internal.view;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;

/**
 * A {@link ViewRequest} with further options.
 *
 * @param skipsFailed whether the replica lists the entities whose rows are unknown, instead of refusing
 * @param prefixes the prefixes to merge, if any. The bounds then follow each, and the reply has {@linkplain MergedPositions merged positions}
 * @param after the merged position that precedes the first row; empty for none
 * @param through the position of the last row; empty for none
 * @param maxCount where a count stops; 0 for nowhere
 * @param distinctOffset the offset of the key part whose distinct values are wanted instead of rows, or {@link #NOT_DISTINCT}
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ExtendedViewRequest<Command>(
        ViewRequest<Command> basic,
        boolean skipsFailed,
        List<byte[]> prefixes,
        byte[] after,
        byte[] through,
        int maxCount,
        int distinctOffset)
        implements EntityCommand<Command> {
    public static final int NOT_DISTINCT = -1;

    /** Returns a request of either kind in this form; null for any other command. */
    public static <Command> @Nullable ExtendedViewRequest<Command> of(EntityCommand<Command> command) {
        if (command instanceof ViewRequest<Command> basic) {
            return new ExtendedViewRequest<>(basic, false, List.of(), new byte[0], new byte[0], 0, NOT_DISTINCT);
        }
        return command instanceof ExtendedViewRequest<Command> extended ? extended : null;
    }

    public boolean hasOptions() {
        return skipsFailed
                || !prefixes.isEmpty()
                || through.length > 0
                || maxCount > 0
                || distinctOffset != NOT_DISTINCT;
    }

    public ActorRef<ViewReply> replyTo() {
        return basic.replyTo();
    }
}
