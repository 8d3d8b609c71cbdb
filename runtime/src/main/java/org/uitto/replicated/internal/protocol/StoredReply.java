package org.uitto.replicated.internal.protocol;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;

/**
 * Stores a rejection as the reply of a command's log entry: an empty value of a reserved serializer, with the reason as its manifest.
 * Replicas of earlier releases keep it like any reply, and their clients report an unknown outcome for it.
 */
public final class StoredReply {

    private static final int REJECTION_SERIALIZER_ID = Integer.MIN_VALUE;

    private StoredReply() {}

    public static byte[] ofRejection(String reason) {
        Output output = new Output(128, -1);
        output.writeInt(REJECTION_SERIALIZER_ID);
        output.writeString(reason);
        output.writeInt(0);
        return output.toBytes();
    }

    /** Returns the result of the committed command that has this stored reply. */
    public static CommandResult toResult(long number, byte[] reply) {
        return decode(CommandResult.ofCommitted(number, reply));
    }

    /** Returns the rejection that {@code result} holds as its reply, as a leader of an earlier release sends it; otherwise {@code result}. */
    public static CommandResult decode(CommandResult result) {
        if (result instanceof ProxyInput.Replied replied && replied.value().length() > Integer.BYTES) {
            Input input = new Input(replied.value().toArrayUnsafe());
            if (input.readInt() == REJECTION_SERIALIZER_ID) {
                return new Failed(result.number(), result.attempt(), Failure.REJECTED, input.readString());
            }
        }
        return result;
    }
}
