package org.uitto.replicated.internal.protocol;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.apache.pekko.util.ByteString;

/**
 * The replies of one session for which its proxy may ask again, by the proxy's numbers. Bounded by what a proxy has under way
 * at a time: numbers below the first unanswered one are forgotten.
 */
public final class ReplyWindow {
    private static final int LARGE_BYTES = 256 * 1024;

    /** Stands for a reply that is forgotten. No value is so short. */
    private static final byte[] FORGOTTEN = {0};

    private long firstNumber;
    /** The reply to number {@code n} is at {@code n} modulo the length, a power of 2; null if that took no effect so far. */
    private byte[][] replies = new byte[8][];

    private long endNumber;
    private long largeBytes;

    /** A window that expects nothing below {@code firstNumber}. */
    public ReplyWindow(long firstNumber) {
        this.firstNumber = firstNumber;
        this.endNumber = firstNumber;
    }

    /** Whether {@code reply} is so large that a group keeps only a few such. */
    public static boolean isLarge(byte[] reply) {
        return reply.length > LARGE_BYTES;
    }

    /** Whether {@code reply} says that the command took effect, and that its reply is forgotten. */
    public static boolean isForgotten(ByteString reply) {
        return reply.length() == FORGOTTEN.length;
    }

    /** The lowest number for which the proxy may ask again. */
    public long firstNumber() {
        return firstNumber;
    }

    /** Returns one more than the highest number that has taken effect or was forgotten. */
    public long endNumber() {
        return endNumber;
    }

    /** Whether the command of this number has taken effect and its reply is kept. */
    public boolean contains(long number) {
        return number >= firstNumber && number < endNumber && replies[at(number)] != null;
    }

    /** The reply to {@code number}, which is contained; an empty one if it has none. */
    public byte[] reply(long number) {
        if (!contains(number)) {
            throw new IllegalArgumentException("No reply to " + number);
        }
        return replies[at(number)];
    }

    /** Keeps the reply to {@code number}, unless the proxy has it for certain; an empty one if there is none. */
    public void put(long number, byte[] reply) {
        if (number < firstNumber) {
            return;
        }
        while (number - firstNumber >= replies.length) {
            grow();
        }
        replies[at(number)] = reply;
        largeBytes += isLarge(reply) ? reply.length : 0;
        endNumber = Math.max(endNumber, number + 1);
    }

    /** Forgets what is below {@code number}. */
    public void forgetBelow(long number) {
        long end = Math.min(number, endNumber);
        for (long n = firstNumber; n < end; n++) {
            if (largeBytes > 0 && contains(n) && isLarge(reply(n))) { // Mostly none is, and none need be fetched.
                largeBytes -= reply(n).length;
            }
            replies[at(n)] = null;
        }
        firstNumber = Math.max(firstNumber, number);
        endNumber = Math.max(endNumber, firstNumber);
    }

    /** How many bytes the large replies have. */
    public long largeBytes() {
        return largeBytes;
    }

    /** Forgets large replies, the first of them first, until {@code bytes} are free or none is left. Returns how many are. */
    public long forgetLarge(long bytes) {
        long before = largeBytes;
        for (long n = firstNumber; n < endNumber && largeBytes > 0 && before - largeBytes < bytes; n++) {
            if (contains(n) && isLarge(reply(n))) {
                largeBytes -= reply(n).length;
                replies[at(n)] = FORGOTTEN;
            }
        }
        return before - largeBytes;
    }

    private int at(long number) {
        return (int) (number & (replies.length - 1));
    }

    private void grow() {
        byte[][] larger = new byte[Math.multiplyExact(replies.length, 2)][];
        for (long n = firstNumber; n < endNumber; n++) {
            larger[(int) (n & (larger.length - 1))] = replies[at(n)];
        }
        replies = larger;
    }

    public void write(Output output) {
        output.writeVarLong(firstNumber, true);
        int kept = 0;
        for (long n = firstNumber; n < endNumber; n++) {
            kept += contains(n) ? 1 : 0;
        }
        output.writeVarInt(kept, true);
        for (long n = firstNumber; n < endNumber; n++) {
            if (contains(n)) {
                output.writeVarLong(n - firstNumber, true);
                output.writeVarInt(reply(n).length, true);
                output.writeBytes(reply(n));
            }
        }
    }

    public static ReplyWindow read(Input input) {
        ReplyWindow window = new ReplyWindow(input.readVarLong(true));
        int kept = input.readVarInt(true);
        for (int i = 0; i < kept; i++) {
            long number = window.firstNumber + input.readVarLong(true);
            window.put(number, input.readBytes(input.readVarInt(true)));
        }
        return window;
    }
}
