package org.uitto.replicated.internal;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Optional;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.ReplicaInput.Sending;
import org.uitto.replicated.internal.ValueCodec.CodecException;

/**
 * What the log holds of one command: which it was, its reply, and its events (thesis §6.3).
 *
 * <p>Layout: 1, or 2 if the reply is a large one (1 byte), session, number, number less {@code firstUnanswered}, time (varints), length of the reply plus
 * 1, or 0 if there is none (varint), reply, events.
 *
 * @param session the session of the proxy that sent it
 * @param number the proxy's number of it
 * @param firstUnanswered the lowest number for which the proxy awaited an answer when it sent this one; at most {@code number}
 * @param timeMillis the group's time, see {@link Sessions#timeMillis()}
 * @param reply as {@link ValueCodec} writes it; empty if there is none
 * @param isReplyLarge whether {@link Sessions} are to forget earlier replies for it; never in a log that version 0.1 reads, which keeps all
 */
record CommandEntry(
        long session,
        long number,
        long firstUnanswered,
        long timeMillis,
        Optional<byte[]> reply,
        boolean isReplyLarge) {
    private static final byte ORDINARY = 1;
    private static final byte WITH_LARGE_REPLY = 2;

    static CommandEntry of(Origin origin, long timeMillis, Optional<byte[]> reply, boolean isReplyLarge) {
        Sending sending = origin.sending();
        return new CommandEntry(
                sending.session(), origin.number(), sending.firstUnanswered(), timeMillis, reply, isReplyLarge);
    }

    /** Appends what the log is to hold of it, all but the events, which are to follow. */
    void write(Output output) {
        output.writeByte(isReplyLarge ? WITH_LARGE_REPLY : ORDINARY);
        output.writeVarLong(session, true);
        output.writeVarLong(number, true);
        output.writeVarLong(number - firstUnanswered, true);
        output.writeVarLong(timeMillis, true);
        if (reply.isPresent()) {
            byte[] bytes = reply.get();
            output.writeVarInt(bytes.length + 1, true);
            output.writeBytes(bytes);
        } else {
            output.writeVarInt(0, true);
        }
    }

    CommandKey key() {
        return new CommandKey(session, number);
    }

    /** What its leader says behind the reply of the classes of its events, see {@link TermSchemas}. */
    ClassShapes shapesBehindReply(ValueCodec codec) throws CodecException {
        return reply.isEmpty() ? ClassShapes.NONE : codec.shapesBehind(reply.get());
    }

    /** What {@code input} holds of a command up to its events, at which it is then. */
    static CommandEntry read(Input input) throws CodecException {
        try {
            byte version = input.readByte();
            if (version != ORDINARY && version != WITH_LARGE_REPLY) {
                throw new CodecException(
                        "The entry of a command has layout " + version + "; this version of Uitto reads " + ORDINARY
                                + " and " + WITH_LARGE_REPLY + ". Was it written by another version?");
            }
            long session = input.readVarLong(true);
            long number = input.readVarLong(true);
            long firstUnanswered = number - input.readVarLong(true);
            long timeMillis = input.readVarLong(true);
            int replyBytes = input.readVarInt(true) - 1;
            Optional<byte[]> reply = replyBytes < 0 ? Optional.empty() : Optional.of(input.readBytes(replyBytes));
            return new CommandEntry(session, number, firstUnanswered, timeMillis, reply, version == WITH_LARGE_REPLY);
        } catch (KryoException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new CodecException("The entry of a command is damaged: " + e.getMessage(), e);
        }
    }
}
