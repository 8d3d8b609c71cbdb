package org.uitto.samples.redis;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;

/**
 * What one client wants of the store.
 *
 * @param number tells it from others of the same node
 * @param isResp3 what it speaks: it gets its answer ready to be sent
 * @param commands one, or all of a transaction; for {@link RedisType#WATCH} one whose arguments are keys
 * @param watched for a transaction: which keys must not have changed
 */
record Request(long number, boolean isResp3, Kind kind, List<List<Bytes>> commands, List<Watched> watched) {
    /** What is to be done. */
    enum Kind {
        COMMAND,
        TRANSACTION,
        /** Tells the versions of keys. */
        WATCH,
        /** Ends the wait of the request with the same number, which gets what it was to get then. */
        GIVE_UP
    }

    /**
     * A key that a transaction depends on.
     *
     * @param version that it had; 0 if it was not there
     */
    record Watched(Bytes key, long version) {}

    static Request command(long number, boolean isResp3, List<Bytes> arguments) {
        return new Request(number, isResp3, Kind.COMMAND, List.of(arguments), List.of());
    }

    static Request giveUp(long number, boolean isResp3) {
        return new Request(number, isResp3, Kind.GIVE_UP, List.of(), List.of());
    }

    static void write(Output output, Request request) {
        output.writeVarLong(request.number, true);
        output.writeBoolean(request.isResp3);
        Layout.write(output, Bytes.of(request.kind.name()));
        output.writeVarInt(request.commands.size(), true);
        request.commands.forEach(command -> Layout.writeAll(output, command));
        output.writeVarInt(request.watched.size(), true);
        for (Watched each : request.watched) {
            Layout.write(output, each.key);
            output.writeVarLong(each.version, true);
        }
        Layout.end(output);
    }

    static Request read(Input input) {
        long number = input.readVarLong(true);
        boolean isResp3 = input.readBoolean();
        Kind kind = Kind.valueOf(Layout.read(input).toString());
        List<List<Bytes>> commands = new ArrayList<>();
        for (int left = Layout.readCount(input); left > 0; left--) {
            commands.add(Layout.readAll(input));
        }
        List<Watched> watched = new ArrayList<>();
        for (int left = Layout.readCount(input); left > 0; left--) {
            watched.add(new Watched(Layout.read(input), input.readVarLong(true)));
        }
        Layout.readEnd(input);
        return new Request(number, isResp3, kind, commands, watched);
    }
}
