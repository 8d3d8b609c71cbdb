package org.uitto.replicated.internal.session;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Optional;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;

/**
 * The header of a command's log entry: the command's identity and its reply. The events follow it (thesis §6.3).
 *
 * <p>Layout: 1, or 2 for a large reply (1 byte); session, number, number minus {@code firstUnanswered} and time
 * (varints); length of the reply plus 1, or 0 if there is none (varint); reply; events.
 *
 * @param session the session of the proxy that sent the command
 * @param number the command's sequence number in that session
 * @param firstUnanswered the lowest sequence number still awaiting a reply when the proxy sent this command; at most
 *     {@code number}
 * @param timeMillis the group's time; see {@link Sessions#timeMillis()}
 * @param reply the reply as serialized by {@link ValueCodec}; empty if there is none
 * @param isReplyLarge whether {@link Sessions} must evict earlier replies for it; never set in a log that 0.1 reads,
 *     because 0.1 keeps all replies
 */
public record CommandEntry(
        long session,
        long number,
        long firstUnanswered,
        long timeMillis,
        Optional<byte[]> reply,
        boolean isReplyLarge) {
    private static final byte ORDINARY = 1;
    private static final byte WITH_LARGE_REPLY = 2;

    public static CommandEntry of(CommandOrigin origin, long timeMillis, Optional<byte[]> reply, boolean isReplyLarge) {
        BatchHeader header = origin.header();
        return new CommandEntry(
                header.session(), origin.number(), header.firstUnanswered(), timeMillis, reply, isReplyLarge);
    }

    /** Writes the header. The caller appends the events. */
    public void write(Output output) {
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

    /** Returns the schemas of the event classes that the leader stored after the reply; see {@code PerTermEventSchemas}. */
    public ClassShapes schemasAfterReply(ValueCodec codec) throws CodecException {
        return reply.isEmpty() ? ClassShapes.NONE : codec.schemasAfter(reply.get());
    }

    /** Reads the header, leaving {@code input} at the first event. */
    public static CommandEntry read(Input input) throws CodecException {
        return read(input, true);
    }

    /** Like {@link #read}, but returns only the time, and does not copy the reply. */
    public static long readTimeMillis(Input input) throws CodecException {
        return read(input, false).timeMillis;
    }

    private static CommandEntry read(Input input, boolean needsReply) throws CodecException {
        try {
            byte version = input.readByte();
            if (version != ORDINARY && version != WITH_LARGE_REPLY) {
                throw new CodecException(
                        "The command entry has unsupported format " + version + "; this version of Uitto reads "
                                + ORDINARY + " and " + WITH_LARGE_REPLY + ". Was it written by another version?");
            }
            long session = input.readVarLong(true);
            long number = input.readVarLong(true);
            long firstUnanswered = number - input.readVarLong(true);
            long timeMillis = input.readVarLong(true);
            int replyBytes = input.readVarInt(true) - 1;
            Optional<byte[]> reply = Optional.empty();
            if (needsReply && replyBytes >= 0) {
                reply = Optional.of(input.readBytes(replyBytes));
            } else {
                input.skip(Math.max(0, replyBytes));
            }
            return new CommandEntry(session, number, firstUnanswered, timeMillis, reply, version == WITH_LARGE_REPLY);
        } catch (KryoException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new CodecException("The command entry is corrupt: " + e.getMessage(), e);
        }
    }
}
