package org.uitto.samples.redis.commands;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.RedisSortedSet;
import org.uitto.samples.redis.types.RedisString;
import org.uitto.samples.redis.types.RedisType;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.Value;

/**
 * {@code DUMP} and {@code RESTORE}. Dumps from Redis 7, and most from Redis 5 and 6, can be restored here; dumps from
 * this server can be restored only on this server.
 */
final class DumpCommands {
    private static final int VERSION = 10;

    /** The RDB version of Redis 7.4. */
    private static final int LATEST_VERSION = 12;

    private static final int FOOTER_BYTES = 10;

    /** A type code that Redis does not use; it is followed by the value in this server's snapshot format. */
    private static final int OWN_TYPE = 0xf0;

    /** The CRC-64 lookup table. */
    private static final long[] CRC_TABLE = new long[256];

    static {
        for (int i = 0; i < CRC_TABLE.length; i++) {
            long sum = i;
            for (int bit = 0; bit < 8; bit++) {
                sum = (sum & 1) == 0 ? sum >>> 1 : sum >>> 1 ^ 0x95ac9329ac4bc9b5L;
            }
            CRC_TABLE[i] = sum;
        }
    }

    private DumpCommands() {}

    static void addTo(CommandTable all) {
        all.add("dump", 2, "readonly", call -> {
            Keyspace.Entry entry = call.entry(call.arg(1));
            return entry == null ? Reply.NULL : Reply.of(dump(entry.value()));
        });
        all.add("restore", -4, "write denyoom", DumpCommands::restore);
    }

    private static Bytes dump(Value value) {
        Output output = new Output(256, -1);
        output.writeByte(OWN_TYPE);
        output.writeByte(value.kind().id());
        value.kind().write(output, value);
        output.writeByte(VERSION);
        output.writeByte(0);
        Bytes content = Bytes.wrap(output.toBytes());
        byte[] sum = new byte[Long.BYTES];
        ByteBuffer.wrap(sum).order(ByteOrder.LITTLE_ENDIAN).putLong(checksum(content));
        return content.plus(Bytes.wrap(sum));
    }

    /** Computes Redis' CRC-64. */
    static long checksum(Bytes content) {
        long sum = 0;
        for (int i = 0; i < content.length(); i++) {
            sum = CRC_TABLE[(int) (sum ^ content.at(i)) & 0xff] ^ sum >>> 8;
        }
        return sum;
    }

    private static Reply restore(CommandInvocation call) {
        boolean isReplacing = false;
        boolean isAbsolute = false;
        for (int i = 4; i < call.count(); i++) {
            if (call.is(i, "REPLACE")) {
                isReplacing = true;
            } else if (call.is(i, "ABSTTL")) {
                isAbsolute = true;
            } else if ((call.is(i, "IDLETIME") || call.is(i, "FREQ")) && i + 1 < call.count()) {
                call.integer(++i); // Validated but ignored, because there is no eviction.
            } else {
                throw RedisError.syntax();
            }
        }
        long millis = call.integer(2);
        if (!isReplacing && call.exists(call.arg(1))) {
            throw new RedisError("BUSYKEY Target key name already exists.");
        } else if (millis < 0) {
            throw new RedisError("ERR Invalid TTL value, must be >= 0");
        }
        Value value = read(call);
        call.remove(call.arg(1));
        call.put(
                call.arg(1),
                value,
                millis == 0 ? Keyspace.NEVER : isAbsolute ? millis : Math.max(millis, call.nowMillis() + millis));
        return Reply.OK;
    }

    private static Value read(CommandInvocation call) {
        Bytes dump = call.arg(3);
        int end = dump.length() - FOOTER_BYTES;
        if (end < 1
                || (dump.at(end) | dump.at(end + 1) << 8) > LATEST_VERSION
                || checksum(dump.slice(0, end + 2)) != new DumpReader(dump.slice(end + 2, dump.length())).fixed()) {
            throw new RedisError("ERR DUMP payload version or checksum are wrong");
        }
        Input input = new Input(dump.shared(), 2, Math.max(0, end - 2)) {
            @Override
            public byte[] readBytes(int length) {
                call.budget().reserve(RequestBudget.ELEMENT_BYTES);
                return super.readBytes(length);
            }
        };
        int refusals = call.context().timer().refusals();
        try {
            Value value = dump.at(0) == OWN_TYPE
                    ? RedisType.of(dump.at(1)).read(input)
                    : new RdbDecoder(call).read(new DumpReader(dump.slice(0, end), call.budget()::reserve));
            if (value.bytes() == 0 && !(value instanceof RedisString) && !(value instanceof Stream)) {
                throw new IllegalArgumentException("The DUMP payload contains an empty collection, which is invalid");
            } else if (value instanceof RedisSortedSet set
                    && Double.isNaN(set.inOrder().at(set.size() - 1).getKey().score())) { // NaN sorts last.
                throw new IllegalArgumentException("The DUMP payload contains a score that is not a number");
            }
            return value;
        } catch (KryoException
                | BufferUnderflowException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | RedisError e) {
            throw call.context().timer().refusals() == refusals ? new RedisError("ERR Bad data format") : e;
        }
    }

    /** Adds a pair of a name and a value to a collection. */
    interface Pairwise<V> {
        V plus(V value, Bytes first, Bytes second);
    }

    static <V> V collect(V empty, List<Bytes> all, Pairwise<V> step) {
        V value = empty;
        for (int i = 0; i + 1 < all.size(); i += 2) {
            value = step.plus(value, all.get(i), all.get(i + 1));
        }
        return value;
    }
}
