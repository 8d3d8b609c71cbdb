package org.uitto.samples.redis.commands;

import java.util.List;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.StringValue;
import org.uitto.samples.redis.types.RedisString;

/** The bitmap commands. Bits are numbered from the most significant bit of each byte. */
final class BitCommands {
    private static final long MAX_BITS = StringCommands.MAX_BYTES * 8L;

    private BitCommands() {}

    static void addTo(CommandTable all) {
        all.add("setbit", 4, "write denyoom", BitCommands::set);
        all.add("getbit", 3, "readonly fast", call -> {
            long offset = offset(call.arg(2), 1);
            return Reply.of(bit(RedisString.partsOf(call.get(call.arg(1), RedisString.class)), offset));
        });
        all.add("bitcount", -2, "readonly", BitCommands::count);
        all.add("bitpos", -3, "readonly", BitCommands::find);
        all.add("bitfield", -2, "write denyoom", call -> BitFields.run(call, false));
        all.add("bitfield_ro", -2, "readonly fast", call -> BitFields.run(call, true));
        all.add("bitop", -4, "write denyoom", 2, -1, 1, BitCommands::combine);
    }

    static int bit(StringValue bytes, long offset) {
        return offset / 8 < bytes.length() ? bytes.at((int) (offset / 8)) >> (7 - offset % 8) & 1 : 0;
    }

    /** @param unit the number of bits per unit of {@code text} */
    static long offset(Bytes text, long unit) {
        long number = Numbers.isInteger(text) ? Numbers.integer(text) : -1;
        if (number < 0 || number >= MAX_BITS / unit) {
            throw new RedisError("ERR bit offset is not an integer or out of range");
        }
        return number * unit;
    }

    private static Reply set(CommandInvocation call) {
        long offset = offset(call.arg(2), 1);
        if (!call.arg(3).equals(Bytes.of(0)) && !call.arg(3).equals(Bytes.of(1))) {
            throw new RedisError("ERR bit is not an integer or out of range");
        }
        int value = call.arg(3).at(0) - '0';
        RedisString text = call.get(call.arg(1), RedisString.class);
        StringValue before = RedisString.partsOf(text);
        int at = (int) (offset / 8);
        if (text == null || at >= before.length() || bit(before, offset) != value) {
            int mask = 1 << (7 - offset % 8);
            int changed = value == 1 ? byteAt(before, at) | mask : byteAt(before, at) & ~mask;
            call.put(call.arg(1), RedisString.patched(before, at, Bytes.wrap(new byte[] {(byte) changed})));
        }
        return Reply.of(bit(before, offset));
    }

    /**
     * A range of a string, in bits.
     *
     * @param first inclusive
     * @param end exclusive
     */
    private record BitRange(long first, long end) {
        /** Parses the optional start, end and {@code BYTE} or {@code BIT} arguments, from index {@code at} on. */
        static BitRange of(CommandInvocation call, int at, StringValue bytes) {
            long unit = 8;
            if (call.count() > at + 3
                    || (call.count() == at + 3 && !call.is(at + 2, "BYTE") && !call.is(at + 2, "BIT"))) {
                throw RedisError.syntax();
            } else if (call.is(at + 2, "BIT")) {
                unit = 1;
            }
            long length = bytes.length() * 8L / unit;
            long first = call.count() > at ? call.integer(at) : 0;
            long last = call.count() > at + 1 ? call.integer(at + 1) : -1;
            first = Math.min(length, Math.max(0, first < 0 ? length + first : first));
            last = Math.min(length - 1, Math.max(0, last < 0 ? length + last : last));
            return new BitRange(first * unit, Math.max(first, last + 1) * unit);
        }
    }

    private static Reply count(CommandInvocation call) {
        StringValue bytes = RedisString.partsOf(call.get(call.arg(1), RedisString.class));
        if (call.count() == 3) {
            throw RedisError.syntax();
        }
        BitRange range = BitRange.of(call, 2, bytes);
        if (call.count() > 3 && call.integer(3) < 0 && call.integer(2) < 0 && call.integer(2) > call.integer(3)) {
            return Reply.ZERO;
        }
        long count = 0;
        for (long i = range.first; i < range.end; ) {
            boolean isWholeByte = i % 8 == 0 && i + 8 <= range.end;
            count += isWholeByte ? Integer.bitCount(bytes.at((int) (i / 8))) : bit(bytes, i);
            i += isWholeByte ? 8 : 1;
        }
        return Reply.of(count);
    }

    private static Reply find(CommandInvocation call) {
        if (!call.arg(2).equals(Bytes.of(0)) && !call.arg(2).equals(Bytes.of(1))) {
            throw new RedisError("ERR The bit argument must be 1 or 0.");
        }
        int wanted = call.arg(2).at(0) - '0';
        RedisString text = call.get(call.arg(1), RedisString.class);
        if (text == null) {
            return Reply.of(wanted == 1 ? -1 : 0);
        }
        StringValue bytes = text.parts();
        BitRange range = BitRange.of(call, 3, bytes);
        int skippedByte = wanted == 1 ? 0 : 0xff;
        for (long i = range.first; i < range.end; ) {
            if (i % 8 == 0 && i + 8 <= range.end && bytes.at((int) (i / 8)) == skippedByte) {
                i += 8;
            } else if (bit(bytes, i) == wanted) {
                return Reply.of(i);
            } else {
                i++;
            }
        }
        // The string is padded with zeros, unless an end was specified.
        return Reply.of(wanted == 0 && call.count() < 5 && range.first < range.end ? range.end : -1);
    }

    private static Reply combine(CommandInvocation call) {
        boolean isNot = call.is(1, "NOT");
        if (!isNot && !call.is(1, "AND") && !call.is(1, "OR") && !call.is(1, "XOR")) {
            throw RedisError.syntax();
        } else if (isNot && call.count() != 4) {
            throw new RedisError("ERR BITOP NOT must be called with a single source key.");
        }
        List<StringValue> sources = call.args().subList(3, call.count()).stream()
                .map(key -> RedisString.partsOf(call.get(key, RedisString.class)))
                .toList();
        int length = sources.stream().mapToInt(StringValue::length).max().orElse(0);
        call.budget().reserve(length);
        byte[] result = new byte[length];
        boolean isAnd = call.is(1, "AND");
        boolean isOr = call.is(1, "OR");
        for (int i = 0; i < result.length; i++) {
            call.budget().step(sources.size());
            int combined = byteAt(sources.getFirst(), i);
            for (int source = 1; source < sources.size(); source++) {
                int next = byteAt(sources.get(source), i);
                combined = isAnd ? combined & next : isOr ? combined | next : combined ^ next;
            }
            result[i] = (byte) (isNot ? ~combined : combined);
        }
        return call.store(call.arg(2), new RedisString(Bytes.wrap(result)), length);
    }

    static int byteAt(StringValue bytes, int index) {
        return index < bytes.length() ? bytes.at(index) : 0;
    }
}
