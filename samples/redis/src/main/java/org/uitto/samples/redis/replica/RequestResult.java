package org.uitto.samples.redis.replica;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.types.BytesCodec;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The result of a {@link Request}.
 *
 * @param reply the encoded reply; empty if it is delivered later through {@link ReplicatedRedis.Listener}
 * @param waitMillis the deadline for that later reply; {@link #LEADER_ONLY} if only clients of the leader's node can
 *     block
 */
public record RequestResult(Bytes reply, long waitMillis) {
    public static final long LEADER_ONLY = 0;

    /** The reply is delivered separately, without blocking: it is large, or already in flight. */
    static final RequestResult OUT_OF_BAND = new RequestResult(Bytes.EMPTY, Keyspace.NEVER);

    public static void write(Output output, RequestResult result) {
        BytesCodec.write(output, result.reply);
        output.writeVarLong(result.waitMillis, true);
        BytesCodec.end(output);
    }

    public static RequestResult read(Input input) {
        RequestResult result = new RequestResult(BytesCodec.read(input), input.readVarLong(true));
        BytesCodec.readEnd(input);
        return result;
    }
}
