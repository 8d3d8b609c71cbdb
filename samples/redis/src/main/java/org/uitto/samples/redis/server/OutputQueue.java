package org.uitto.samples.redis.server;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;

/**
 * The replies that a client's socket has not yet accepted. They are encoded and copied one chunk at a time. Confined to the
 * {@link RedisServer}'s thread.
 */
final class OutputQueue {
    private static final int CHUNK_BYTES = 256 * 1024;

    /** The heap that a queued reply takes besides its content. */
    private static final int OVERHEAD_BYTES = 64;

    private record Item(Reply reply, boolean isResp3, long bytes) {
        /** Returns the heap that only this item keeps in use. An unencoded reply shares its values with the keyspace. */
        long ownBytes() {
            return OVERHEAD_BYTES + (reply instanceof Reply.Encoded ? bytes : 0);
        }
    }

    private final Deque<Item> items = new ArrayDeque<>();
    private long bytes;
    private long ownBytes;

    void add(Reply reply, boolean isResp3) {
        Item item = new Item(reply, isResp3, ReplyWriter.estimateBytes(reply));
        items.add(item);
        bytes += item.bytes;
        ownBytes += item.ownBytes();
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    /** Returns the approximate encoded size of all replies. */
    long bytes() {
        return bytes;
    }

    /** Returns the heap that the replies keep in use, apart from the values that they share with the keyspace. */
    long ownBytes() {
        return ownBytes;
    }

    /** Removes and encodes at least one reply. */
    ByteBuffer takeChunk() {
        ReplyWriter writer =
                new ReplyWriter(Math.toIntExact(Math.max(items.element().bytes, Math.min(bytes, CHUNK_BYTES))));
        long taken = 0;
        while (!items.isEmpty() && (taken == 0 || taken + items.element().bytes <= CHUNK_BYTES)) {
            Item item = items.remove();
            writer.append(item.reply, item.isResp3);
            taken += item.bytes;
            bytes -= item.bytes;
            ownBytes -= item.ownBytes();
        }
        return writer.written();
    }

    void clear() {
        items.clear();
        bytes = 0;
        ownBytes = 0;
    }
}
