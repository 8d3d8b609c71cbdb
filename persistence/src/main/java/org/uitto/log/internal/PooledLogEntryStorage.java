package org.uitto.log.internal;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.uitto.log.EntryBatch;
import org.uitto.log.Payloads;

/**
 * Stores the older entries of a log contiguously in pooled arrays until they are compacted, so that a log that keeps
 * growing and being compacted creates no old-generation garbage.
 *
 * <p>A released array is reused, so entries that were {@linkplain #store stored} here must only be handed out as
 * copies. Owned by one log; not thread-safe.
 *
 * <p>Memory outside the heap would gain no more, and must be freed manually.
 */
final class PooledLogEntryStorage {
    /** Slightly less than half of G1's smallest region, the size from which arrays are humongous. */
    private static final int ARRAY_BYTES = 480 * 1024;

    /**
     * The arrays that any log of this process has released. The garbage collector may reclaim them when memory is
     * short.
     */
    private static final Queue<SoftReference<byte[]>> RELEASED = new ConcurrentLinkedQueue<>();

    /** An array in use. */
    private static final class Block {
        final byte[] bytes;
        int usedBytes;

        /** The highest index of an entry that was stored here, even if it has been truncated since. */
        long lastIndex;

        Block(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    private final int arrayBytes;
    private final Deque<Block> blocks = new ArrayDeque<>();

    PooledLogEntryStorage() {
        this(ARRAY_BYTES);
    }

    PooledLogEntryStorage(int arrayBytes) {
        this.arrayBytes = arrayBytes;
    }

    /** Returns a copy of {@code batch} in the arena, or the batch itself if it is larger than an array. */
    EntryBatch store(EntryBatch batch) {
        int lengthBytes = batch.lengthBytes();
        if (lengthBytes > arrayBytes) {
            return batch;
        }
        @Nullable Block block = blocks.peekLast();
        if (block == null || block.bytes.length - block.usedBytes < lengthBytes) {
            block = new Block(acquireArray());
            blocks.add(block);
        }
        Payloads stored = batch.payloads().copyTo(block.bytes, block.usedBytes);
        block.usedBytes += lengthBytes;
        block.lastIndex = Math.max(block.lastIndex, batch.lastIndex());
        return new EntryBatch(batch.first(), stored);
    }

    private byte[] acquireArray() {
        for (SoftReference<byte[]> next = RELEASED.poll(); next != null; next = RELEASED.poll()) {
            byte @Nullable [] bytes = next.get();
            if (bytes != null && bytes.length == arrayBytes) {
                return bytes;
            }
        }
        return new byte[arrayBytes];
    }

    /** Releases the arrays that hold only entries up to {@code index}. */
    void releaseUpTo(long index) {
        while (!blocks.isEmpty() && blocks.element().lastIndex <= index) {
            byte[] bytes = blocks.remove().bytes;
            assert poison(bytes);
            RELEASED.add(new SoftReference<>(bytes));
        }
    }

    static void dropReleased() {
        RELEASED.clear();
    }

    /** Overwrites a released array when assertions are enabled, to expose reads after release. */
    private static boolean poison(byte[] bytes) {
        Arrays.fill(bytes, (byte) 0xee);
        return true;
    }
}
