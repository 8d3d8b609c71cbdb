package org.uitto.kryo.internal.io;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.KryoBufferUnderflowException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An input over a slice of an array that checks every length against the remaining bytes before it allocates. Kryo's
 * own {@link Input} allocates first, and returns characters of an earlier string in place of invalid ones.
 */
public sealed class GuardedInput extends Input permits ChunkedInput {
    public static final int LARGEST_ARRAY = Integer.MAX_VALUE - 8;

    private static final byte[] EMPTY = {};
    private static final int INITIAL_CHARS = 32;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /** The bits that are clear in eight bytes of ASCII. */
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    /** The position in the buffer at which the captured bytes start; negative if nothing is captured. */
    int captureStart = -1;

    /** Remembers the bytes that are read from now on, until {@link #stopCapture}. */
    public final void startCapture() {
        captureStart = position;
    }

    /** Returns to the first captured byte; capturing continues. */
    public void rewindCapture() {
        position = captureStart;
    }

    public byte[] captured() {
        return Arrays.copyOfRange(buffer, captureStart, position);
    }

    public void stopCapture() {
        captureStart = -1;
    }

    /** Releases the slice, and the character buffer if it is larger than {@code retainedBytes}. */
    public void release(int retainedBytes) {
        setBuffer(EMPTY, 0, 0);
        if (chars.length > retainedBytes / Character.BYTES) {
            chars = new char[INITIAL_CHARS];
        }
    }

    /** Returns the size of the character buffer in bytes. */
    public int heldBytes() {
        return chars.length * Character.BYTES;
    }

    /** Returns the number of unread bytes. */
    public long remaining() {
        return (long) limit - position;
    }

    /** Returns whether the next bytes are {@code expected}, without consuming them. */
    public final boolean isNext(byte[] expected) {
        return expected.length <= remaining()
                && require(expected.length) >= expected.length
                && Arrays.equals(buffer, position, position + expected.length, expected, 0, expected.length);
    }

    @Override
    protected int require(int required) {
        if (required > limit - position) {
            throw new KryoBufferUnderflowException("The serialized data is truncated: " + required
                    + " more bytes are needed, but " + remaining() + " are left.");
        }
        return limit - position;
    }

    @Override
    protected int optional(int optional) {
        return position == limit ? -1 : Math.min(limit - position, optional);
    }

    @Override
    public byte[] readBytes(int length) {
        return super.readBytes(checkLength(length, 1));
    }

    @Override
    public void readBytes(byte[] bytes, int offset, int count) {
        checkLength(count, 1);
        System.arraycopy(buffer, position, bytes, offset, count);
        position += count;
    }

    @Override
    public void skip(int count) {
        position += checkLength(count, 1);
    }

    @Override
    public boolean[] readBooleans(int length) {
        return super.readBooleans(checkLength(length, 1));
    }

    @Override
    public char[] readChars(int length) {
        return super.readChars(checkLength(length, Character.BYTES));
    }

    @Override
    public short[] readShorts(int length) {
        return super.readShorts(checkLength(length, Short.BYTES));
    }

    @Override
    public int[] readInts(int length) {
        return super.readInts(checkLength(length, Integer.BYTES));
    }

    @Override
    public int[] readInts(int length, boolean optimizePositive) {
        return super.readInts(checkLength(length, 1), optimizePositive);
    }

    @Override
    public long[] readLongs(int length) {
        return super.readLongs(checkLength(length, Long.BYTES));
    }

    @Override
    public long[] readLongs(int length, boolean optimizePositive) {
        return super.readLongs(checkLength(length, 1), optimizePositive);
    }

    @Override
    public float[] readFloats(int length) {
        return super.readFloats(checkLength(length, Float.BYTES));
    }

    @Override
    public double[] readDoubles(int length) {
        return super.readDoubles(checkLength(length, Double.BYTES));
    }

    @Override
    public @Nullable String readString() {
        if (!readVarIntFlag()) {
            return super.readString();
        }
        int lengthPlusOne = readVarIntFlag(true);
        if (lengthPlusOne == 0) {
            return null;
        }
        int charCount = checkLength(lengthPlusOne - 1, 1);
        require(charCount);
        int asciiCount = asciiCount(charCount);
        if (asciiCount == charCount) {
            String ascii = new String(buffer, position, charCount, StandardCharsets.ISO_8859_1);
            position += charCount;
            return ascii;
        }
        return readUtf8(charCount);
    }

    /** Returns the length of the ASCII prefix of the next {@code charCount} bytes, which must be available. */
    private int asciiCount(int charCount) {
        int count = 0;
        while (count <= charCount - Long.BYTES && ((long) LONGS.get(buffer, position + count) & HIGH_BITS) == 0) {
            count += Long.BYTES;
        }
        while (count < charCount && buffer[position + count] >= 0) {
            count++;
        }
        return count;
    }

    private String readUtf8(int charCount) {
        if (chars.length < charCount) {
            chars = new char[charCount];
        }
        for (int i = 0; i < charCount; i++) {
            chars[i] = readUtf8Char();
        }
        return new String(chars, 0, charCount);
    }

    @Override
    public @Nullable StringBuilder readStringBuilder() {
        String string = readString();
        return string == null ? null : new StringBuilder(string);
    }

    /** Reads one UTF-16 unit as Kryo writes it: 1 to 3 bytes, with each surrogate encoded separately. */
    private char readUtf8Char() {
        int first = readByte();
        if (first >= 0) {
            return (char) first;
        }
        if ((first & 0xe0) == 0xc0) {
            return (char) ((first & 0x1f) << 6 | continuation());
        }
        if ((first & 0xf0) == 0xe0) {
            int high = (first & 0x0f) << 12 | continuation() << 6;
            return (char) (high | continuation());
        }
        throw new KryoException(
                "Byte 0x" + Integer.toHexString(first & 0xff) + " is not a valid first byte of a UTF-8 character.");
    }

    private int continuation() {
        int next = readByte();
        if ((next & 0xc0) != 0x80) {
            throw new KryoException("Byte 0x" + Integer.toHexString(next & 0xff)
                    + " is not a valid continuation byte of a UTF-8 character.");
        }
        return next & 0x3f;
    }

    /** Returns {@code length} if the remaining bytes can hold that many elements; otherwise throws. */
    final int checkLength(int length, int bytesEach) {
        if (length < 0 || (long) length * bytesEach > remaining()) {
            throw new KryoException("A length of " + Integer.toUnsignedString(length) + " times " + bytesEach
                    + " bytes is invalid: " + remaining() + " bytes are left.");
        }
        return length;
    }
}
