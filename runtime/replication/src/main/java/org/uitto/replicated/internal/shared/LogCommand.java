package org.uitto.replicated.internal.shared;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;

/** The commands of a shared log itself, with their reply and their event. */
@AlwaysAdmitted
public sealed interface LogCommand {
    /** Adds those of the parts that the log lacks, and that its leader runs. The sender has checked that no other group has their data. */
    record AddParts(List<String> parts, ActorRef<PartNames> replyTo) implements LogCommand, KryoSerializable {}

    /** Lists the parts. */
    record GetParts(ActorRef<PartNames> replyTo) implements LogCommand, KryoSerializable {}

    /** Drops a part, and starts a purge of its data; see {@link PartRetired#erasureId}. Reserved for operators. */
    record RetirePart(String part, String token, ActorRef<PartNames> replyTo) implements LogCommand, KryoSerializable {
        @Override
        public String toString() {
            return "RetirePart[" + part + "]";
        }
    }

    /** Makes all replicas purge their disks; before protocol version 8, only to repeat a purge. It is its own event, and counts as an erasure. */
    record RepeatPurge() implements LogCommand, KryoSerializable {}

    /** The removal of a part, which counts as an erasure. */
    record PartRetired(String part) implements KryoSerializable {
        /** Returns the id of that erasure, which no part has. */
        public String erasureId() {
            return "\0retired-" + part;
        }
    }

    /** The parts that the log has, and those that it has had. */
    record PartNames(List<String> parts, List<String> retired) implements KryoSerializable {}

    /**
     * The addition of an empty part.
     *
     * @param firstIndex no earlier log entry has an event of it
     */
    record PartAdded(String part, long firstIndex) implements KryoSerializable {}
}
