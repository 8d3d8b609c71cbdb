package org.uitto.entity.internal.unique;

import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.rebuild.RebuildCommand;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;

/** The requests that concern unique constraints. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public interface UniqueCommand<Command> extends EntityCommand<Command> {
    /** Reads the owner of a key. */
    record Lookup<Command>(String name, int version, byte[] key, ActorRef<Owner> replyTo)
            implements UniqueCommand<Command> {}

    /**
     * The reply to {@link Lookup}.
     *
     * @param entityId empty if the key is free
     * @param delay why the caller has to ask again; otherwise empty
     */
    record Owner(String entityId, String delay) implements KryoSerializable {}

    /** Asks the leader whether the group has a constraint, in this version or a higher one. */
    @AlwaysAdmitted
    record GetEnforcement<Command>(String name, int version, ActorRef<Enforcement> replyTo)
            implements UniqueCommand<Command> {}

    /**
     * The reply to {@link GetEnforcement}.
     *
     * @param problem empty if the group has the constraint
     * @param needsOtherLeader whether this leader will not add it
     */
    record Enforcement(String problem, boolean needsOtherLeader) implements KryoSerializable {}

    /** Reads the keys of the next rows of {@link UniqueRows#CONFLICTS}, starting at {@code from}. */
    @AlwaysAdmitted
    record Inspect<Command>(byte[] from, String token, ActorRef<Listing> replyTo) implements UniqueCommand<Command> {
        /** Omits the token. */
        @Override
        public String toString() {
            return "Inspect";
        }
    }

    /** The reply to {@link Inspect}, with the row {@link UniqueRows#CONSTRAINTS}. */
    record Listing(RebuildCommand.Status status, String text, byte[] constraints, List<byte[]> conflicts)
            implements RebuildCommand.Response {}

    /** Lets a leader that does not declare a constraint remove it. */
    @AlwaysAdmitted
    record AllowRemoval<Command>(String name, String token, ActorRef<RebuildCommand.Reply> replyTo)
            implements UniqueCommand<Command> {
        /** Omits the token. */
        @Override
        public String toString() {
            return "AllowRemoval[" + name + "]";
        }
    }

    /**
     * A step of the leader. It is never serialized.
     *
     * @param entityId the entity in whose mailbox it runs; empty for none
     * @param reads what the disk store has to load
     */
    record Task<Command>(
            String entityId, List<?> reads, Function<EntityTable, Decision<EntityEvent, EntityTable>> action)
            implements UniqueCommand<Command> {
        @Override
        public String toString() {
            return "a task of the unique constraints";
        }
    }
}
