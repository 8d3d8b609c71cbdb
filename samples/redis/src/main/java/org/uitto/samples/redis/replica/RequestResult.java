package org.uitto.samples.redis.replica;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.BytesCodec;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The result of a {@link Request}.
 *
 * @param reply null if there is none yet. Only a reply to the leader's own node may be other than
 *     {@link Reply.Encoded}.
 * @param waitMillis the timeout of a reply that {@link ReplicatedRedis.Listener} delivers later; {@link #NOT_QUEUED} if the leader does
 *     not hold the request
 * @param blocked describes the wait of a blocked command; null if the leader holds it and can be sent the same command again, or if the
 *     leader is of release 0.2
 * @param micros the execution time
 */
public record RequestResult(
        @Nullable Reply reply, long waitMillis, @Nullable Blocked blocked, long micros) {
    public static final long NOT_QUEUED = 0;

    /** The reply is delivered separately, and is already in flight. */
    static final RequestResult OUT_OF_BAND = new RequestResult(null, Keyspace.NEVER, null, 0);

    private static final String BLOCKED = "blocked";

    /**
     * The wait of a blocked command.
     *
     * @param again the command to retry when one of {@code keys} changes
     * @param timeoutMillis {@link Keyspace#NEVER} for none
     * @param changes the {@link Keyspace#changes} of the state in which it blocked
     */
    public record Blocked(List<Bytes> keys, List<Bytes> again, long timeoutMillis, long changes) {
        private Bytes toBytes() {
            Output output = new Output(64, -1);
            BytesCodec.writeAll(output, keys);
            BytesCodec.writeAll(output, again);
            output.writeVarLong(timeoutMillis, true);
            output.writeVarLong(changes, true);
            return Bytes.wrap(output.toBytes());
        }

        private static Blocked of(Bytes bytes) {
            Input input = new Input(bytes.shared());
            return new Blocked(
                    BytesCodec.readAll(input),
                    BytesCodec.readAll(input),
                    input.readVarLong(true),
                    input.readVarLong(true));
        }
    }

    public static void write(Output output, RequestResult result) {
        BytesCodec.write(output, result.reply == null ? Bytes.EMPTY : ((Reply.Encoded) result.reply).bytes());
        // A result with a reply has no timeout. Release 0.2 writes NEVER in its place, and ignores what it reads there.
        output.writeVarLong(result.reply == null ? result.waitMillis : result.micros, true);
        Map<String, Bytes> extensions = new HashMap<>();
        if (result.blocked != null) {
            extensions.put(BLOCKED, result.blocked.toBytes());
        }

        BytesCodec.end(output, extensions);
    }

    public static RequestResult read(Input input) {
        Bytes reply = BytesCodec.read(input);
        long number = input.readVarLong(true);
        Map<String, Bytes> extensions = BytesCodec.readEnd(input);
        if (!reply.isEmpty()) {
            return new RequestResult(
                    new Reply.Encoded(reply), Keyspace.NEVER, null, number == Keyspace.NEVER ? 0 : number);
        }
        Bytes blocked = extensions.get(BLOCKED);
        return new RequestResult(null, number, blocked == null ? null : Blocked.of(blocked), 0);
    }
}
