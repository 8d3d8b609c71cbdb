package org.uitto.samples.redis;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.uitto.kryo.KryoLimits;

/** How bytes and lists of them are written in the log and in snapshots. */
final class Layout {
    private Layout() {}

    static void write(Output output, Bytes bytes) {
        output.writeVarInt(bytes.length(), true);
        output.writeBytes(bytes.shared());
    }

    static Bytes read(Input input) {
        return Bytes.wrap(input.readBytes(readCount(input)));
    }

    static void writeAll(Output output, List<Bytes> all) {
        output.writeVarInt(all.size(), true);
        all.forEach(each -> write(output, each));
    }

    static List<Bytes> readAll(Input input) {
        int count = readCount(input);
        List<Bytes> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(read(input));
        }
        return all;
    }

    /** Ends what is written here, so that later versions can add to it, each with a name: this one passes over that. */
    static void end(Output output) {
        output.writeVarInt(0, true);
    }

    static void readEnd(Input input) {
        for (int left = readCount(input); left > 0; left--) {
            read(input);
            read(input);
        }
    }

    /** How many bytes follow, or things of at least one byte each: no more than there are. */
    static int readCount(Input input) {
        int count = input.readVarInt(true);
        if (count < 0 || count > KryoLimits.bytesLeft(input)) {
            throw new KryoException("There can't be " + Integer.toUnsignedString(count) + " of them.");
        }
        return count;
    }
}
