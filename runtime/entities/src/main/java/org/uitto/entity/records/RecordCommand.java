package org.uitto.entity.records;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;

/**
 * The commands of a {@link RecordBehavior}. {@link Records} sends them; use them directly only with a test kit.
 *
 * @param <T> the record class
 */
public sealed interface RecordCommand<T> extends KryoSerializable
        permits RecordCommand.Create,
                RecordCommand.Get,
                RecordCommand.Replace,
                RecordCommand.Delete,
                KeyedUpdate.Lookup,
                KeyedUpdate.Commit,
                RecordLoad {
    /** Stores a value unless the id has one, and replies whether it did. */
    record Create<T>(T value, ActorRef<Boolean> replyTo) implements RecordCommand<T> {}

    /** Reads the value. */
    record Get<T>(ActorRef<Current<T>> replyTo) implements RecordCommand<T> {}

    /**
     * Stores a value if the stored one is unchanged.
     *
     * @param version the {@link Current#version} from which the value was computed, or {@link #ANY_VERSION}
     * @param received the caller's copy of that version, which must be complete; empty to omit this check
     */
    record Replace<T>(String version, Optional<T> received, T value, ActorRef<Reply<T>> replyTo)
            implements RecordCommand<T> {
        /** Matches every stored value, for a transaction, which checks its reads itself. */
        public static final String ANY_VERSION = "";
    }

    /** Deletes the value, and replies whether there was one. */
    record Delete<T>(ActorRef<Boolean> replyTo) implements RecordCommand<T> {}

    /** The reply to {@link Replace}. */
    @SuppressWarnings("UnusedTypeParameter") // It ties the replies to their record class.
    sealed interface Reply<T> extends KryoSerializable
            permits Replaced, Current, CopyDiffers, KeyedUpdate.Pending, KeyedUpdate.Committed {}

    /** The value was stored. */
    record Replaced<T>(T value) implements Reply<T> {}

    /**
     * The stored value, which the command has not changed.
     *
     * @param version a hash of the value. A sequence number would not do: a repair keeps it, and a deletion resets it
     */
    record Current<T>(Optional<T> value, String version) implements Reply<T> {}

    /**
     * Nothing was stored, because the caller's class reads the value differently.
     *
     * @param fields those of the leader's class, except the ones that it lists in {@code @Removed}
     */
    record CopyDiffers<T>(Current<T> current, List<String> fields) implements Reply<T> {
        /** Returns the leader's fields that this process lacks. If there are none, its copy has lost nothing. */
        public List<String> unknownFields() {
            return new RecordFields(current.value().orElseThrow().getClass()).unknownAmong(fields);
        }
    }
}
