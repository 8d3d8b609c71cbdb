package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.apache.pekko.util.ByteString;

/**
 * How far the new group of a move has copied the entities; protocol version 7.
 *
 * @param moveId 0 before the first page
 * @param position where the next {@link MovePage} starts
 * @param checksum that of the page which {@code partial} is the start of
 * @param partial the chunks so far of a page that does not fit into one log entry
 */
public record CopyState(long moveId, ByteString position, long checksum, ByteString partial, boolean isComplete) {
    public static final CopyState START =
            new CopyState(0, ByteString.emptyByteString(), 0, ByteString.emptyByteString(), false);

    /** Layout: the components in order; the numbers with 8 bytes each, and the bytes after their length (varint). */
    void write(Output output) {
        output.writeLong(moveId);
        MovePage.write(output, position.toArray());
        output.writeLong(checksum);
        MovePage.write(output, partial.toArray());
        output.writeBoolean(isComplete);
    }

    static CopyState read(Input input) {
        return new CopyState(
                input.readLong(),
                ByteString.fromArrayUnsafe(MovePage.readBytes(input)),
                input.readLong(),
                ByteString.fromArrayUnsafe(MovePage.readBytes(input)),
                input.readBoolean());
    }
}
