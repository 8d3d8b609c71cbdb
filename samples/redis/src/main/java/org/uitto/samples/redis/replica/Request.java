package org.uitto.samples.redis.replica;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.types.BytesCodec;

/**
 * One client's request to the store.
 *
 * @param number unique among the requests of a node
 * @param isResp3 the client's protocol version, in which the reply is encoded
 * @param commands one command, or all of a transaction; for {@link Kind#WATCH}, a single list of keys
 * @param watched for a transaction, the keys that must not have changed
 */
public record Request(long number, boolean isResp3, Kind kind, List<List<Bytes>> commands, List<Watched> watched) {
    /** The type of a request. */
    public enum Kind {
        COMMAND,
        TRANSACTION,
        /** Returns the versions of keys. */
        WATCH,
        /** Cancels the blocked request with the same number, which gets its timeout reply. */
        GIVE_UP
    }

    /**
     * A key that a transaction depends on.
     *
     * @param version its version when it was watched; 0 if it did not exist
     */
    public record Watched(Bytes key, long version) {}

    public static Request command(long number, boolean isResp3, List<Bytes> arguments) {
        return new Request(number, isResp3, Kind.COMMAND, List.of(arguments), List.of());
    }

    public static Request cancel(long number, boolean isResp3) {
        return new Request(number, isResp3, Kind.GIVE_UP, List.of(), List.of());
    }

    public static void write(Output output, Request request) {
        output.writeVarLong(request.number, true);
        output.writeBoolean(request.isResp3);
        BytesCodec.write(output, Bytes.of(request.kind.name()));
        output.writeVarInt(request.commands.size(), true);
        request.commands.forEach(command -> BytesCodec.writeAll(output, command));
        output.writeVarInt(request.watched.size(), true);
        for (Watched each : request.watched) {
            BytesCodec.write(output, each.key);
            output.writeVarLong(each.version, true);
        }
        BytesCodec.end(output);
    }

    public static Request read(Input input) {
        long number = input.readVarLong(true);
        boolean isResp3 = input.readBoolean();
        Kind kind = Kind.valueOf(BytesCodec.read(input).toString());
        List<List<Bytes>> commands = new ArrayList<>();
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            commands.add(BytesCodec.readAll(input));
        }
        List<Watched> watched = new ArrayList<>();
        for (int left = BytesCodec.readCount(input); left > 0; left--) {
            watched.add(new Watched(BytesCodec.read(input), input.readVarLong(true)));
        }
        BytesCodec.readEnd(input);
        return new Request(number, isResp3, kind, commands, watched);
    }
}
