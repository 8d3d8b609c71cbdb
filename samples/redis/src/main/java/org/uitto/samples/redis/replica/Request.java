package org.uitto.samples.redis.replica;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.types.BytesCodec;
import org.uitto.samples.redis.types.DatabaseKey;

/**
 * One client's request to the store.
 *
 * @param number unique among the requests of a node
 * @param isResp3 the client's protocol version, in which the reply is encoded
 * @param database the client's selected database
 * @param commands one command, or all of a transaction; for {@link Kind#WATCH}, a single list of keys
 * @param watched for a transaction, the keys that must not have changed
 * @param hasWaited whether this is the retry of a blocked command
 */
public record Request(
        long number,
        boolean isResp3,
        int database,
        Kind kind,
        List<List<Bytes>> commands,
        List<Watched> watched,
        boolean hasWaited) {
    /** The extension with the selected database and that of each watched key, unless all are database 0. */
    private static final String DATABASES = "db";

    private static final String HAS_WAITED = "waited";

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
     * @param version the result of {@link Kind#WATCH} for it
     */
    public record Watched(DatabaseKey key, long version) {}

    public static Request command(long number, boolean isResp3, List<Bytes> arguments) {
        return new Request(number, isResp3, 0, Kind.COMMAND, List.of(arguments), List.of(), false);
    }

    public static Request cancel(long number, boolean isResp3) {
        return new Request(number, isResp3, 0, Kind.GIVE_UP, List.of(), List.of(), false);
    }

    /** Returns the request that continues this blocked one by running {@code arguments}. */
    public Request retry(List<Bytes> arguments) {
        return new Request(number, isResp3, database, kind, List.of(arguments), watched, true);
    }

    public static void write(Output output, Request request) {
        output.writeVarLong(request.number, true);
        output.writeBoolean(request.isResp3);
        BytesCodec.write(output, Bytes.of(request.kind.name()));
        output.writeVarInt(request.commands.size(), true);
        request.commands.forEach(command -> BytesCodec.writeAll(output, command));
        output.writeVarInt(request.watched.size(), true);
        for (Watched each : request.watched) {
            BytesCodec.write(output, each.key.key());
            output.writeVarLong(each.version, true);
        }
        BytesCodec.end(output, request.extensions());
    }

    private Map<String, Bytes> extensions() {
        Map<String, Bytes> extensions = new HashMap<>();
        if (hasWaited) {
            extensions.put(HAS_WAITED, Bytes.EMPTY);
        }
        if (database != 0 || watched.stream().anyMatch(each -> each.key.database() != 0)) {
            ByteBuffer databases = ByteBuffer.allocate(1 + watched.size()).put((byte) database);
            watched.forEach(each -> databases.put((byte) each.key.database()));
            extensions.put(DATABASES, Bytes.wrap(databases.array()));
        }
        return extensions;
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
            watched.add(new Watched(new DatabaseKey(0, BytesCodec.read(input)), input.readVarLong(true)));
        }
        Map<String, Bytes> extensions = BytesCodec.readEnd(input);
        Bytes databases = extensions.getOrDefault(DATABASES, Bytes.EMPTY);
        for (int i = 1; i < databases.length(); i++) {
            Watched each = watched.get(i - 1);
            watched.set(i - 1, new Watched(new DatabaseKey(databases.at(i), each.key.key()), each.version));
        }
        int database = databases.isEmpty() ? 0 : databases.at(0);
        return new Request(number, isResp3, database, kind, commands, watched, extensions.containsKey(HAS_WAITED));
    }
}
