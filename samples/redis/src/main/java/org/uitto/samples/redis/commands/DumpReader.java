package org.uitto.samples.redis.commands;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.uitto.samples.redis.protocol.Bytes;

/** Reads the primitives of Redis' RDB format: lengths, strings and listpacks. */
final class DumpReader {
    private static final int PACKED_HEADER_BYTES = 6;
    private static final int END = 0xff;

    private final ByteBuffer bytes;
    private final LongConsumer onAllocate;

    /** Creates a reader. Its methods throw {@link java.nio.BufferUnderflowException} on truncated input. */
    DumpReader(Bytes bytes) {
        this(bytes, _ -> {});
    }

    /** @param onAllocate gets the estimated size of each string before it is allocated */
    DumpReader(Bytes bytes, LongConsumer onAllocate) {
        this.onAllocate = onAllocate;
        this.bytes = ByteBuffer.wrap(bytes.shared()).order(ByteOrder.LITTLE_ENDIAN);
    }

    int oneByte() {
        return bytes.get() & 0xff;
    }

    /** Reads a little-endian 64-bit integer. */
    long fixed() {
        return bytes.getLong();
    }

    double real() {
        return bytes.getDouble();
    }

    long length() {
        int first = oneByte();
        return switch (first >> 6) {
            case 0 -> first;
            case 1 -> (first & 0x3f) << 8 | oneByte();
            default ->
                first == 0x80
                        ? Integer.toUnsignedLong(Integer.reverseBytes(bytes.getInt()))
                        : Long.reverseBytes(bytes.getLong());
        };
    }

    /** Reads an element count, which cannot exceed the number of remaining bytes. */
    int count() {
        long count = length();
        if (count < 0 || count > bytes.remaining()) {
            throw new IllegalArgumentException("Invalid element count " + count);
        }
        return (int) count;
    }

    private Bytes raw(int count) {
        if (count < 0 || count > bytes.remaining()) {
            throw new IllegalArgumentException("Invalid length " + count);
        }
        byte[] taken = new byte[count];
        bytes.get(taken);
        return Bytes.wrap(taken);
    }

    Bytes string() {
        onAllocate.accept(RequestBudget.ELEMENT_BYTES);
        int first = bytes.get(bytes.position()) & 0xff;
        if (first >> 6 != 3) {
            return raw(count());
        }
        bytes.get();
        return switch (first & 0x3f) {
            case 0 -> Bytes.of(bytes.get());
            case 1 -> Bytes.of(bytes.getShort());
            case 2 -> Bytes.of(bytes.getInt());
            case 3 -> {
                int packed = count();
                long length = length();
                yield decompress(raw(packed), length);
            }
            default -> throw new IllegalArgumentException("Unknown string encoding");
        };
    }

    List<Bytes> strings(int count) {
        List<Bytes> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(string());
        }
        return all;
    }

    /** Decompresses LZF: literal runs and back references. */
    private Bytes decompress(Bytes packed, long length) {
        if (length < 0 || length > Math.min(packed.length() * 300L, StringCommands.MAX_BYTES)) {
            throw new IllegalArgumentException("Invalid uncompressed length");
        }
        onAllocate.accept(length);
        byte[] all = new byte[(int) length];
        int to = 0;
        for (int from = 0; from < packed.length(); ) {
            int control = packed.at(from++);
            if (control < 32) {
                System.arraycopy(packed.shared(), from, all, to, control + 1);
                from += control + 1;
                to += control + 1;
            } else {
                int count = control >> 5;
                count += (count == 7 ? packed.at(from++) : 0) + 2;
                int back = (control & 0x1f) << 8 | packed.at(from++);
                for (int i = 0; i < count; i++, to++) {
                    all[to] = all[to - back - 1];
                }
            }
        }
        return Bytes.wrap(all);
    }

    /** Returns the elements of a listpack, with integers as text. */
    static List<Bytes> listpack(Bytes packed, RequestBudget budget) {
        DumpReader reader = new DumpReader(packed);
        reader.raw(PACKED_HEADER_BYTES);
        List<Bytes> all = new ArrayList<>();
        while ((reader.bytes.get(reader.bytes.position()) & 0xff) != END) {
            int start = reader.bytes.position();
            budget.reserve(RequestBudget.ELEMENT_BYTES);
            budget.step(1);
            all.add(reader.listpackElement());
            int size = reader.bytes.position() - start;
            reader.raw(size < 128 ? 1 : size < 16_383 ? 2 : size < 2_097_151 ? 3 : size < 268_435_455 ? 4 : 5);
        }
        return all;
    }

    private Bytes listpackElement() {
        int first = oneByte();
        if (first < 0x80) {
            return Bytes.of(first);
        } else if (first < 0xc0) {
            return raw(first & 0x3f);
        } else if (first < 0xe0) {
            return Bytes.of(((first & 0x1f) << 8 | oneByte()) << 19 >> 19);
        } else if (first < 0xf0) {
            return raw((first & 0x0f) << 8 | oneByte());
        }
        return switch (first) {
            case 0xf0 -> raw(bytes.getInt());
            case 0xf1 -> Bytes.of(bytes.getShort());
            case 0xf2 -> Bytes.of(oneByte() | oneByte() << 8 | bytes.get() << 16);
            case 0xf3 -> Bytes.of(bytes.getInt());
            case 0xf4 -> Bytes.of(bytes.getLong());
            default -> throw new IllegalArgumentException("Unknown listpack encoding");
        };
    }
}
