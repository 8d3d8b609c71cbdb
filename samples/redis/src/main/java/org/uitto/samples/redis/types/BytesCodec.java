package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.uitto.kryo.KryoLimits;
import org.uitto.samples.redis.protocol.Bytes;

/** Encodes byte strings and lists of them for the log and for snapshots. */
public final class BytesCodec {
    private BytesCodec() {}

    public static void write(Output output, Bytes bytes) {
        output.writeVarInt(bytes.length(), true);
        output.writeBytes(bytes.shared());
    }

    public static Bytes read(Input input) {
        return Bytes.wrap(input.readBytes(readCount(input)));
    }

    public static void writeAll(Output output, List<Bytes> all) {
        output.writeVarInt(all.size(), true);
        all.forEach(each -> write(output, each));
    }

    public static List<Bytes> readAll(Input input) {
        int count = readCount(input);
        List<Bytes> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(read(input));
        }
        return all;
    }

    /**
     * Ends a value with an empty list of named extensions. Later versions can add some, and this version skips them.
     */
    public static void end(Output output) {
        output.writeVarInt(0, true);
    }

    public static void readEnd(Input input) {
        for (int left = readCount(input); left > 0; left--) {
            read(input);
            read(input);
        }
    }

    /** Reads a byte or element count, which cannot exceed the number of remaining bytes. */
    public static int readCount(Input input) {
        int count = input.readVarInt(true);
        if (count < 0 || count > KryoLimits.bytesLeft(input)) {
            throw new KryoException(
                    "Invalid count " + Integer.toUnsignedString(count) + ": it exceeds the remaining input.");
        }
        return count;
    }
}
