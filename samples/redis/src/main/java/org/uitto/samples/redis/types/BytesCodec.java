package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

    /** Ends a value with named extensions. A version that does not know a name skips it. */
    public static void end(Output output, Map<String, Bytes> extensions) {
        output.writeVarInt(extensions.size(), true);
        if (!extensions.isEmpty()) {
            new TreeMap<>(extensions).forEach((name, content) -> {
                write(output, Bytes.of(name));
                write(output, content);
            });
        }
    }

    /** Reads the end of a value, and returns its extensions by name. */
    public static Map<String, Bytes> readEnd(Input input) {
        int count = readCount(input);
        Map<String, Bytes> extensions = count == 0 ? Map.of() : new HashMap<>();
        for (int i = 0; i < count; i++) {
            extensions.put(read(input).toString(), read(input));
        }
        return extensions;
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
