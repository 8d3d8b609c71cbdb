package org.uitto.log.store;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.apache.pekko.annotation.InternalApi;

/**
 * A number with a small one beside it, in a place where version 0.1 does not look: the number takes as many bytes more than it needs as the
 * note says. Whoever reads it as {@link Input#readVarLong} does gets the number alone.
 *
 * @param value 0 or more
 * @param note 0 or more; what there is no room for is left out
 */
@InternalApi
public record NotedNumber(long value, int note) {
    private static final int MORE_FOLLOWS = 0x80;
    private static final int BITS = 0x7F;
    private static final int BITS_PER_BYTE = 7;
    private static final int MOST_BYTES = 9;

    /** At most 9 bytes. */
    public void write(Output output) {
        long rest = value;
        int more = note;
        int taken = 1;
        while (rest > BITS || (more > 0 && taken < MOST_BYTES)) {
            boolean isNeeded = rest > BITS;
            output.writeByte((int) (rest & BITS) | MORE_FOLLOWS);
            rest >>>= BITS_PER_BYTE;
            more -= isNeeded ? 0 : 1;
            taken++;
        }
        output.writeByte((int) rest);
    }

    /** What {@link #write} wrote, or {@link Output#writeVarLong}. */
    public static NotedNumber read(Input input) {
        long value = 0;
        int needed = 1;
        int taken = 0;
        int next;
        do {
            if (taken == MOST_BYTES) {
                throw new KryoException("A number takes at most " + MOST_BYTES + " bytes");
            }
            next = input.readByte();
            value |= (long) (next & BITS) << (taken * BITS_PER_BYTE);
            taken++;
            needed = (next & BITS) != 0 ? taken : needed;
        } while ((next & MORE_FOLLOWS) != 0);
        return new NotedNumber(value, taken - needed);
    }
}
