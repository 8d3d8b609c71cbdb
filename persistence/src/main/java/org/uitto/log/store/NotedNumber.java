package org.uitto.log.store;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.apache.pekko.annotation.InternalApi;

/**
 * A varint that carries a second, small number in its padding, for compatibility with Uitto 0.1. It is written with
 * {@code note} more bytes than it needs, and {@link Input#readVarLong} reads just the value.
 *
 * @param value 0 or more
 * @param note 0 or more; reduced if the padding would exceed the maximum length
 */
@InternalApi
public record NotedNumber(long value, int note) {
    private static final int MORE_FOLLOWS = 0x80;
    private static final int BITS = 0x7F;
    private static final int BITS_PER_BYTE = 7;
    private static final int MAX_BYTES = 9;

    /** Writes at most 9 bytes. */
    public void write(Output output) {
        long rest = value;
        int more = note;
        int taken = 1;
        while (rest > BITS || (more > 0 && taken < MAX_BYTES)) {
            boolean isNeeded = rest > BITS;
            output.writeByte((int) (rest & BITS) | MORE_FOLLOWS);
            rest >>>= BITS_PER_BYTE;
            more -= isNeeded ? 0 : 1;
            taken++;
        }
        output.writeByte((int) rest);
    }

    /** Reads what {@link #write} or {@link Output#writeVarLong} wrote. */
    public static NotedNumber read(Input input) {
        long value = 0;
        int needed = 1;
        int taken = 0;
        int next;
        do {
            if (taken == MAX_BYTES) {
                throw new KryoException("Invalid variable-length number: it is longer than " + MAX_BYTES + " bytes");
            }
            next = input.readByte();
            value |= (long) (next & BITS) << (taken * BITS_PER_BYTE);
            taken++;
            needed = (next & BITS) != 0 ? taken : needed;
        } while ((next & MORE_FOLLOWS) != 0);
        return new NotedNumber(value, taken - needed);
    }
}
