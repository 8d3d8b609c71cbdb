package org.uitto.entity;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.DoNotInherit;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;

/**
 * The commands of the replicated actor that hosts entities.
 *
 * @param <Command> the command type of the entities
 */
@DoNotInherit
public interface EntityCommand<Command> extends KryoSerializable {
    /** Deletes an entity. The reply is whether it existed. */
    record Delete<Command>(String entityId, ActorRef<Boolean> replyTo) implements EntityCommand<Command> {}

    /** Deletes an entity and erases its events; see {@code org.uitto.erasure}. */
    @AlwaysAdmitted
    record Erase<Command>(String entityId, ActorRef<Boolean> replyTo) implements EntityCommand<Command> {}

    /** Requests the number of entities. */
    @AlwaysAdmitted
    record Count<Command>(ActorRef<Integer> replyTo) implements EntityCommand<Command> {}

    /** Requests up to {@code limit} ids, starting after {@code after} or at the beginning. */
    record ListIds<Command>(Optional<String> after, int limit, ActorRef<EntityPage> replyTo)
            implements EntityCommand<Command> {}

    /**
     * Requests the number of groups of the entity type. The reply is 0 if it is not set yet. Rejected once the type has
     * splits, which no number can describe.
     *
     * @param settles whether to set the number permanently first, if it is not set yet
     */
    @AlwaysAdmitted
    record GetGroups<Command>(boolean settles, ActorRef<Integer> replyTo) implements EntityCommand<Command> {}

    /**
     * Imports events into an entity; see {@code org.uitto.entity.importing}. The entity accepts them only if it has
     * applied exactly the preceding ones. The reply always contains its import offset.
     *
     * @param source the prefix of its persistence id in the source journal
     * @param after the sequence number of the event before these
     * @param events empty to query the import offset
     * @param isLast whether this is the last batch, which starts the entity's timers
     */
    @AlwaysAdmitted
    record Import<Command>(
            String entityId,
            String source,
            long after,
            List<OldEvent> events,
            boolean isLast,
            ActorRef<ImportAnswer> replyTo)
            implements EntityCommand<Command> {
        /** Validates the id and copies the list. */
        public Import {
            ShardingEnvelope.checkId(entityId);
            events = List.copyOf(events);
        }
    }

    /** Deletes an entity and its import offset. */
    @AlwaysAdmitted
    record ForgetImport<Command>(String entityId, ActorRef<ImportAnswer> replyTo) implements EntityCommand<Command> {
        /** Validates the id. */
        public ForgetImport {
            ShardingEnvelope.checkId(entityId);
        }
    }

    /**
     * Fires an entity's timer that was due at {@code atMillis} or, with an empty id, the group's timer. The leader
     * sends it to itself.
     */
    record Ring<Command>(String entityId, long atMillis) implements EntityCommand<Command> {}
}
