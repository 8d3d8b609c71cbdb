package org.uitto.samples.redis.commands;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.uitto.samples.fuzz.FuzzTarget;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;

/**
 * Runs {@code RESTORE} with the correct checksum. Commands must work on a value that it accepts, and the value must be readable in the format
 * of snapshots, which {@code DUMP} uses.
 */
public final class RestoreFuzzTarget implements FuzzTarget {
    /** One payload of each RDB type, without its footer. */
    private static final List<String> OF_REDIS = List.of(
            "00c30938016161e02b00016161",
            "10141400000004008161020101816202f290eefe04ff",
            "0b0e0200000003000000d4fe01000200",
            "02010178",
            "12010210100000000300816102c3e802816202ff",
            "111414000000040081620283312e35048161020201ff",
            "1301100000000000000001000000000000000138380000001600020101010101816102000103010001000181620204010201"
                    + "01010001816302040100010201000101018178028163020601ff020301020101010301016703010302000000000000000100"
                    + "0000000000000101731f96a2010000010000000000000003000000000000000101731f96a2010000010203616e6e01731f96"
                    + "a2010000010000000000000003000000000000000103626f6201731f96a20100000100000000000000010000000000000001",
            "14141400000004008161020101816202f290eefe04ff",
            "1501100000000000000001000000000000000138380000001600020101010101816102000103010001000181620204010201"
                    + "01010001816302040100010201000101018178028163020601ff020301020101010301016703010302000000000000000100"
                    + "0000000000000101731f96a2010000010000000000000003000000000000000101731f96a2010000010203616e6e01731f96"
                    + "a201000001731f96a2010000010000000000000003000000000000000103626f6201731f96a201000001731f96a201000001"
                    + "00000000000000010000000000000001",
            "010201610162",
            "040101610162",
            "05010161000000000000f83f");

    /** Those that do not fit the value's type fail with {@code WRONGTYPE}. */
    private static final List<String> USES = List.of(
            "GET k",
            "APPEND k x",
            "LRANGE k 0 -1",
            "RPOP k",
            "HGETALL k",
            "HSET k a 1",
            "SMEMBERS k",
            "SPOP k",
            "ZRANGE k 0 -1 WITHSCORES",
            "ZPOPMIN k",
            "OBJECT ENCODING k",
            "XINFO STREAM k FULL",
            "XREADGROUP GROUP g ann STREAMS k >",
            "XAUTOCLAIM k g bob 0 0",
            "XADD k * a b",
            "XDEL k 2-1",
            "XTRIM k MAXLEN 1");

    private final CommandTable commands = CommandTable.ofKeyspace();

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (String payload : OF_REDIS) {
            byte[] ofRedis = HexFormat.of().parseHex(payload);
            ExecutionContext context = newContext();
            restore(context, "k", withFooter(ofRedis));
            Bytes own = ((Reply.Bulk) run(context, "DUMP k")).value();
            seeds.addAll(List.of(ofRedis, own.slice(0, own.length() - 10).shared()));
        }
        return seeds;
    }

    private ExecutionContext newContext() {
        return new ExecutionContext(commands, Keyspace.EMPTY, 1_700_000_000_000L, 1);
    }

    @Override
    public boolean parse(byte[] input) {
        ExecutionContext context = newContext();
        if (!restore(context, "k", withFooter(input))) {
            return false;
        }
        checkIsReadable(context);
        USES.forEach(command -> run(context, command));
        checkIsReadable(context);
        return true;
    }

    private static void checkIsReadable(ExecutionContext context) {
        if (run(context, "DUMP k") instanceof Reply.Bulk dump) {
            FuzzTarget.check(restore(context, "copy", dump.value()), () -> "A snapshot with this value cannot be read");
        }
    }

    private static Bytes withFooter(byte[] payload) {
        Bytes content = Bytes.wrap(payload).plus(Bytes.wrap(new byte[] {10, 0}));
        return content.plus(Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                .putLong(Long.reverseBytes(DumpCommands.checksum(content)))
                .array()));
    }

    private static boolean restore(ExecutionContext context, String key, Bytes dump) {
        return run(context, List.of(Bytes.of("RESTORE"), Bytes.of(key), Bytes.of(0), dump, Bytes.of("REPLACE")))
                .equals(Reply.OK);
    }

    private static Reply run(ExecutionContext context, String command) {
        return run(context, Stream.of(command.split(" ", -1)).map(Bytes::of).toList());
    }

    private static Reply run(ExecutionContext context, List<Bytes> command) {
        Reply reply = context.run(command);
        FuzzTarget.check(
                !(reply instanceof Reply.Error error && error.text().contains("internal error")),
                () -> command.getFirst() + ": " + reply);
        return reply;
    }
}
