package org.uitto.entity.internal.view;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;

/**
 * Reads some rows of a view from one group. It is only valid as a read.
 *
 * @param version {@link #LATEST} for the highest that the replica has
 * @param endSlice the end of the slices to read, exclusive, which the group must own
 * @param from the lowest {@linkplain ViewKeys position}, inclusive
 * @param until exclusive
 * @param limit the number of rows after which the reply only completes a {@linkplain ViewRange tie}; {@link #COUNT} to get only their number
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ViewRequest<Command>(
        String name,
        int version,
        int endSlice,
        byte[] from,
        byte[] until,
        boolean isDescending,
        int limit,
        ActorRef<ViewReply> replyTo)
        implements EntityCommand<Command> {
    public static final int LATEST = 0;
    public static final int COUNT = 0;

    /** The highest limit that a replica follows: a page, and the rows before it that the caller discards. */
    public static final int MAX_ROWS = 2_500;
}
