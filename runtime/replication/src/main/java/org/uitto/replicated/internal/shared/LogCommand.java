package org.uitto.replicated.internal.shared;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;

/** The commands of a shared log itself, with their reply and their event. They need protocol version 7. */
public sealed interface LogCommand {
    /** Adds those of the parts that the log lacks, and that its leader runs. The sender has checked that no other group has their data. */
    record AddParts(List<String> parts, ActorRef<PartNames> replyTo) implements LogCommand, KryoSerializable {}

    /** Lists the parts. */
    record GetParts(ActorRef<PartNames> replyTo) implements LogCommand, KryoSerializable {}

    /** The parts that the log has. */
    record PartNames(List<String> parts) implements KryoSerializable {}

    /**
     * The addition of an empty part.
     *
     * @param firstIndex no earlier log entry has an event of it
     */
    record PartAdded(String part, long firstIndex) implements KryoSerializable {}
}
