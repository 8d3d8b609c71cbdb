package org.uitto.entity.internal.routing;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;

/** The commands that copy the entities of a move. All are idempotent. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
@AlwaysAdmitted
public sealed interface MoveCommand<Command> extends EntityCommand<Command> {
    /** Requests the size of the group that has all entities. Only as a read. */
    record Measure<Command>(ActorRef<Size> replyTo) implements MoveCommand<Command> {}

    /**
     * The reply to {@link Measure}.
     *
     * @param sizeBytes that of all entities, keys, messages and views, with their approximate overhead
     * @param release that of the application on the node that has replied
     */
    record Size(int entityCount, long sizeBytes, long release) implements KryoSerializable {}

    /** Asks the new group how far it has come. */
    record GetProgress<Command>(ActorRef<Progress> replyTo) implements MoveCommand<Command> {}

    /** The new group's {@code CopyState}, with only the length of a partial page, and its number of entities. */
    record Progress(long moveId, byte[] position, long checksum, int partialBytes, boolean isComplete, int entityCount)
            implements KryoSerializable {}

    /** Makes a replica of the parent write the chunk of its handover that follows {@code after} to the new group, so no sender gets to see a state. Only as a read. */
    record SendChunk<Command>(int group, long moveId, Progress after, ActorRef<Progress> replyTo)
            implements MoveCommand<Command> {}

    /**
     * A page, or a part of one that is too large for a log entry.
     *
     * @param checksum that of the whole page, whose bytes may differ between replicas
     * @param restoreIds those that the parent gives to its entities; see {@code RestoreAware}
     */
    record Chunk(byte[] position, long checksum, int offset, byte[] bytes, boolean endsPage, List<Integer> restoreIds)
            implements KryoSerializable {}

    /** Adds a chunk to the new group, if it is the next one. */
    record WriteChunk<Command>(long moveId, Chunk chunk, ActorRef<Progress> replyTo) implements MoveCommand<Command> {}
}
