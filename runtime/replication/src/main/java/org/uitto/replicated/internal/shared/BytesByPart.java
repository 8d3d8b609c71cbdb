package org.uitto.replicated.internal.shared;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Map;
import java.util.TreeMap;

/** Encodes one byte array for each part in one array: for each its name, its length (varint) and its bytes. Empty arrays are omitted. */
final class BytesByPart {
    static final byte[] NONE = {};

    private BytesByPart() {}

    static byte[] join(Map<String, byte[]> byPart) {
        Output output = new Output(64, -1);
        new TreeMap<>(byPart).forEach((part, bytes) -> {
            if (bytes.length > 0) {
                output.writeString(part);
                output.writeVarInt(bytes.length, true);
                output.writeBytes(bytes);
            }
        });
        return output.toBytes();
    }

    static Map<String, byte[]> split(byte[] joined) {
        Map<String, byte[]> byPart = new TreeMap<>();
        for (Input input = new Input(joined.clone()); !input.end(); ) {
            byPart.put(input.readString(), input.readBytes(input.readVarInt(true)));
        }
        return byPart;
    }
}
