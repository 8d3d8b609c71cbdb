package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * How far the new group of a move has copied the entities.
 *
 * @param moveId 0 before the first page
 * @param position where the next {@link MovePage} starts
 * @param checksum that of the page which {@code partial} is the start of
 * @param partial the chunks so far of a page that does not fit into one log entry
 * @param restoreIds those of the type's former groups, to which its entities may not have reacted yet
 */
public record CopyState(
        long moveId,
        ByteString position,
        long checksum,
        ByteString partial,
        boolean isComplete,
        List<Integer> restoreIds) {
    public static final CopyState START =
            new CopyState(0, ByteString.emptyByteString(), 0, ByteString.emptyByteString(), false, List.of());

    /** Returns the restores of the former groups, followed by those of this one. */
    public List<Integer> restoreIdsWith(List<Integer> own) {
        return restoreIds.isEmpty()
                ? own
                : Stream.concat(restoreIds.stream(), own.stream()).distinct().toList();
    }

    /** Layout: the components in order; a long with 8 bytes, an id with 4, and the bytes and the ids after their number (varint). */
    void write(Output output) {
        output.writeLong(moveId);
        MovePage.write(output, position.toArray());
        output.writeLong(checksum);
        MovePage.write(output, partial.toArray());
        output.writeBoolean(isComplete);
        output.writeVarInt(restoreIds.size(), true);
        restoreIds.forEach(output::writeInt);
    }

    static CopyState read(Input input) {
        return new CopyState(
                input.readLong(),
                ByteString.fromArrayUnsafe(MovePage.readBytes(input)),
                input.readLong(),
                ByteString.fromArrayUnsafe(MovePage.readBytes(input)),
                input.readBoolean(),
                MovePage.readList(input, input::readInt));
    }
}
