package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;

/** A number for each slice. Immutable; an update copies one row of slices. */
final class SliceCounts {
    private static final int ROW_LENGTH = 32;

    static final SliceCounts ZERO = new SliceCounts(new int[EntityTypeKey.SLICES / ROW_LENGTH][ROW_LENGTH], 0);

    private final int[][] rows;
    private final int total;

    private SliceCounts(int[][] rows, int total) {
        this.rows = rows;
        this.total = total;
    }

    int total() {
        return total;
    }

    int of(int slice) {
        return rows[slice / ROW_LENGTH][slice % ROW_LENGTH];
    }

    SliceCounts plus(int slice, int difference) {
        if (difference == 0) {
            return this;
        }
        int[][] changed = rows.clone();
        changed[slice / ROW_LENGTH] = rows[slice / ROW_LENGTH].clone();
        changed[slice / ROW_LENGTH][slice % ROW_LENGTH] += difference;
        return new SliceCounts(changed, Math.addExact(total, difference));
    }

    SliceCounts only(SliceRange part) {
        SliceCounts kept = ZERO;
        for (int slice = part.firstSlice(); slice < part.endSlice(); slice++) {
            kept = kept.plus(slice, of(slice));
        }
        return kept;
    }

    /** Writes each number that is not 0 followed by its slice, and then 0 (varints). */
    void write(Output output) {
        for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
            if (of(slice) != 0) {
                output.writeVarInt(of(slice), true);
                output.writeVarInt(slice, true);
            }
        }
        output.writeVarInt(0, true);
    }

    static SliceCounts read(Input input) {
        SliceCounts counts = ZERO;
        for (int count = input.readVarInt(true); count != 0; count = input.readVarInt(true)) {
            counts = counts.plus(input.readVarInt(true), count);
        }
        return counts;
    }
}
