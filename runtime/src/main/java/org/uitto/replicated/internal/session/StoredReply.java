package org.uitto.replicated.internal.session;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;

/**
 * Stores a rejection as the reply of a {@link CommandEntry}: an empty value of a reserved serializer, with the reason as its manifest.
 * Replicas of earlier releases keep it like any reply, and their clients report an unknown outcome for it.
 */
final class StoredReply {

    private static final int REJECTION_SERIALIZER_ID = Integer.MIN_VALUE;

    private StoredReply() {}

    static byte[] ofRejection(String reason) {
        Output output = new Output(128, -1);
        output.writeInt(REJECTION_SERIALIZER_ID);
        output.writeString(reason);
        output.writeInt(0);
        return output.toBytes();
    }

    /** Returns the result of the committed command that has this stored reply. */
    static CommandResult toResult(long number, byte[] reply) {
        Input input = new Input(reply);
        return reply.length > Integer.BYTES && input.readInt() == REJECTION_SERIALIZER_ID
                ? new Failed(number, CommandResult.ANY_ATTEMPT, Failure.REJECTED, input.readString())
                : CommandResult.ofCommitted(number, reply);
    }
}
